// One timer or connection serves many callers, so it has the async context of whichever caller started it. A callback
// that inherited that context would see another request's `AsyncLocalStorage` values, such as its tenant.

/** Calls `task` in a captured async context. */
export type InContext = <Result>(task: () => Result) => Result;

const { process } = globalThis as Partial<typeof globalThis>;
/** Undefined in a browser, which has no async context. */
const hooks = process?.getBuiltinModule?.('node:async_hooks');

export function captureContext(): InContext {
  const resource = hooks && new hooks.AsyncResource('Raft');
  return (task) => (resource === undefined ? task() : resource.runInAsyncScope(task));
}

/** Makes `callback` run in the current async context, wherever it is called from. */
export function bindContext<Args extends unknown[], Result>(
  callback: (...args: Args) => Result,
): (...args: Args) => Result {
  const inContext = captureContext();
  return (...args) => inContext(() => callback(...args));
}
