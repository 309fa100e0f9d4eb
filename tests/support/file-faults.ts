import promises from 'node:fs/promises';
import { syncBuiltinESMExports } from 'node:module';
import { onTestFinished } from 'vitest';

type Calls = typeof promises;

/** Replaces a function of `node:fs/promises` for all modules, until the test ends. */
export function replaceCall<Name extends keyof Calls>(name: Name, wrap: (real: Calls[Name]) => Calls[Name]): void {
  const real = promises[name];
  const install = (call: Calls[Name]): void => {
    promises[name] = call;
    syncBuiltinESMExports();
  };
  install(wrap(real));
  onTestFinished(() => install(real));
}

export const failWith = (code: string): Promise<never> => Promise.reject(Object.assign(new Error(code), { code }));
