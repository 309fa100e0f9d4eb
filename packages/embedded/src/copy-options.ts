import { prototypeOf } from '@raft/core/internal';

/** Copies a plain object, so the caller can reuse it while the library loads. Other values are validated later. */
export function copyOptions<Options>(options: Options): Options {
  return options && prototypeOf(options) === Object.prototype ? { ...options } : options;
}
