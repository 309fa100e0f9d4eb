import { ForksPoolWorker } from 'vitest/node';

/**
 * Calls `listener` when a worker exits, once for each test file that it was given. Vitest has no such event, and reports
 * a crashed worker only at the end of a run, which an interrupted run never reaches.
 * @param {(moduleId: string, cause: string) => void} listener `cause` is a signal or an exit code.
 */
export function watchWorkerExits(listener) {
  /** @type {WeakMap<ForksPoolWorker, string[]>} */
  const filesOf = new WeakMap();
  const { send } = ForksPoolWorker.prototype;
  ForksPoolWorker.prototype.send = function (message) {
    if (!filesOf.has(this)) {
      filesOf.set(this, []);
      this.on('exit', (/** @type {unknown[]} */ ...[code, signal]) => {
        for (const file of filesOf.get(this) ?? []) listener(file, String(signal ?? code));
      });
    }
    if (message.type === 'run') filesOf.get(this)?.push(...message.context.files.map(({ filepath }) => filepath));
    send.call(this, message);
  };
}
