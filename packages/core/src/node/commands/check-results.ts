import { isThenable, onRejection } from '../../util/callbacks.js';

/** Throws unless `apply` has finished every command. Waiting would not help, because the commands have already overlapped. */
export function checkResults(results: readonly unknown[], commands: number): void {
  if (results.length !== commands)
    throw new Error(`the state machine returned ${results.length} results for ${commands} commands`);
  for (const result of results) {
    if (!isThenable(result)) continue;
    // This error replaces their rejections, which would otherwise end the process.
    for (const each of results) onRejection(each, () => {});
    throw new Error(
      'apply returned a promise as the result of a command; make apply async, and await each command in a for loop (with Promise.all, the commands would still overlap)',
    );
  }
}
