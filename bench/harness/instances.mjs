// Application processes that embed a member and run commands for the benchmark.
import { on } from 'node:events';
import { start, workerProgram } from './processes.mjs';

/**
 * @template {Record<string, (argument: never) => unknown>} Commands
 * @typedef {<Name extends keyof Commands>(name: Name, ...args: Parameters<Commands[Name]>) => Promise<Awaited<ReturnType<Commands[Name]>>>} Call
 */

/**
 * Starts a worker that calls {@link serve}, and passes it `options` as JSON.
 * @template {Record<string, (argument: never) => unknown>} Commands
 * @param {string} worker
 * @param {object} options
 */
export async function startWorker(worker, options) {
  const args = ['--expose-gc', workerProgram(worker), JSON.stringify(options)];
  const child = start(process.execPath, args, ['ignore', 'ignore', 'inherit', 'ipc']);
  let lastId = 0;
  const response = async (/** @type {number} */ id) => {
    for await (const [message] of on(child, 'message', { close: ['exit'] }))
      if (message.id === id) return message.result;
    throw new Error('an instance has exited');
  };
  await response(0);
  /** @type {Call<Commands>} */
  const call = (name, ...[argument]) => {
    child.send({ id: ++lastId, name, argument });
    return response(lastId);
  };
  return { child, options, call };
}

/**
 * Runs the commands that the parent sends, until the parent goes away.
 * @param {Record<string, (argument: never) => unknown>} commands
 */
export function serve(commands) {
  process.on('disconnect', () => process.exit());
  process.on('message', (/** @type {{ id: number, name: string, argument: never }} */ { id, name, argument }) => {
    void Promise.resolve(commands[name](argument)).then((result) => process.send?.({ id, result }));
  });
  process.send?.({ id: 0 });
}
