import { InvalidArgumentError } from '@raft/core';
import type { AppStateMachine } from '../app/types.js';

/** Returns the default export of the module at `url`. Throws {@link InvalidArgumentError}. */
export async function loadStateMachine(url: string): Promise<AppStateMachine> {
  let loaded: { readonly default?: AppStateMachine & { readonly default?: AppStateMachine } };
  try {
    loaded = (await import(/* webpackIgnore: true */ /* @vite-ignore */ url)) as typeof loaded;
  } catch (cause) {
    const reason = cause instanceof Error ? cause.message : String(cause);
    const advice = 'it must be a file that Node.js can import, so keep it out of any bundle';
    const message = `cannot load the stateMachine module ${url}: ${reason}; ${advice}`;
    throw Object.assign(new InvalidArgumentError(message), { cause });
  }
  // A module that was compiled to CommonJS has its default export one level down.
  const machine = loaded.default?.default ?? loaded.default;
  if (machine === undefined) throw new InvalidArgumentError(`invalid stateMachine: ${url} has no default export`);
  return machine;
}
