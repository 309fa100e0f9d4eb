import { InvalidArgumentError } from '../../../errors.js';

export interface Hash {
  update(data: Uint8Array | string): void;
  digest(encoding: 'hex'): string;
}

/** False in a browser. */
export const canHash = (): boolean => globalThis.process?.getBuiltinModule !== undefined;

/** Loads the module at run time, so that this package still loads in a browser. */
export function createHash(): Hash {
  const hash = globalThis.process?.getBuiltinModule?.('crypto')?.createHash('sha256');
  if (hash === undefined)
    throw new InvalidArgumentError('cannot compute a digest: the node:crypto module is not available');
  return hash;
}
