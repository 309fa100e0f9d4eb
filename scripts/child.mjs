// Starts a Node.js program and calls its commands over IPC, for the tests and the benchmarks. The parent uses
// `startChild`, and the program uses `serve` and `emit`. Arguments, results and events are sent as JSON.
import { fork } from 'node:child_process';

/** @typedef {Record<string, (argument: never) => unknown>} AnyCommands */
/** @typedef {{ id: number, result?: unknown, error?: { code?: string, message: string } }} CallResponse */

/**
 * @template {AnyCommands} [Commands=Record<string, (argument?: unknown) => unknown>]
 * @typedef {object} Child
 * @property {import('node:child_process').ChildProcess} child
 * @property {() => Promise<void>} ready Resolves once the program has called `serve`. Calls wait for this too.
 * @property {<Name extends keyof Commands & string>(name: Name, ...argument: Parameters<Commands[Name]>) => Promise<Awaited<ReturnType<Commands[Name]>>>} call
 *   Rejects if the command fails or the process exits. Each command is responsible for its own timeout.
 * @property {(signal?: NodeJS.Signals) => Promise<number | string>} kill Sends SIGKILL by default. Resolves to the exit
 *   code, or to the signal that ended the process.
 */

/** Has the code of the command's error, or `LOST` if the process exited before it responded. */
export class CallError extends Error {
  /**
   * @param {string} code
   * @param {string} message
   */
  constructor(code, message) {
    super(message);
    this.code = code;
  }
}

const readyId = 0;

/**
 * With `silent`, the program's stderr is added to the errors of calls instead of being printed.
 * @template {AnyCommands} [Commands=Record<string, (argument?: unknown) => unknown>]
 * @param {string | URL} program
 * @param {readonly string[]} args
 * @param {{ execArgv?: string[], env?: NodeJS.ProcessEnv, silent?: boolean, onEvent?: (event: never) => void }} options
 * @returns {Child<Commands>}
 */
export function startChild(program, args, { execArgv = [], env, silent, onEvent } = {}) {
  const child = fork(program, args, { execArgv, env, stdio: ['ignore', 'ignore', silent ? 'pipe' : 'inherit', 'ipc'] });
  /** @type {Map<number, (response: CallResponse) => void>} */
  const pending = new Map();
  let lastId = readyId;
  let log = '';
  child.stderr?.setEncoding('utf8').on('data', (text) => (log += text));

  /** @param {CallResponse} response */
  function settle(response) {
    pending.get(response.id)?.(response);
    pending.delete(response.id);
  }
  /** @type {(id: number, reason: string) => void} */
  const lose = (id, reason) => settle({ id, error: { code: 'LOST', message: `${String(program)}: ${reason}` } });
  /** @type {(id: number) => Promise<CallResponse>} */
  const responseTo = (id) => new Promise((resolve) => pending.set(id, resolve));
  /** @type {(name: string, response: CallResponse) => never} */
  const resultOf = (name, { result, error }) => {
    if (error) throw new CallError(error.code ?? 'FAILED', `${name} failed: ${error.message}\n${log}`.trimEnd());
    return /** @type {never} */ (result);
  };

  child.on('message', (/** @type {CallResponse | { event: never }} */ message) =>
    'id' in message ? settle(message) : onEvent?.(message.event),
  );
  /** Unlike `exit`, `close` follows the last message. @type {Promise<number | string>} */
  const closed = new Promise((resolve) => child.once('close', (code, signal) => resolve(code ?? String(signal))));
  void closed.then((status) => pending.forEach((_, id) => lose(id, `exited with ${status}`)));
  const started = responseTo(readyId);
  const ready = async () => resultOf('startup', await started);

  return {
    child,
    ready,
    async call(name, ...[argument]) {
      await ready();
      const id = ++lastId;
      const response = responseTo(id);
      child.send({ id, name, argument }, (error) => error && lose(id, error.message));
      return resultOf(name, await response);
    },
    kill(signal = 'SIGKILL') {
      child.kill(signal);
      return closed;
    },
  };
}

/** @param {CallResponse | { event: unknown }} message */
const send = (message) => void (process.connected && process.send?.(message));
const exit = () => process.exit();

/**
 * Passes an event to the parent's `onEvent`.
 * @param {unknown} event
 */
export const emit = (event) => send({ event });

/**
 * Runs the commands that the parent calls, and exits when the parent does. Returns a function that closes the channel
 * without exiting.
 * @param {AnyCommands} commands
 */
export function serve(commands) {
  if (!process.connected) exit();
  process.on('disconnect', exit);
  process.on('message', (/** @type {{ id: number, name: string, argument: never }} */ { id, name, argument }) => {
    new Promise((resolve) => resolve(commands[name](argument))).then(
      (result) => send({ id, result }),
      (error) => send({ id, error: { code: error?.code, message: String(error) } }),
    );
  });
  send({ id: readyId });
  return () => process.off('disconnect', exit).disconnect?.();
}
