import { InvalidArgumentError } from '@raft/core';

/** Throws {@link InvalidArgumentError}, which names the option. */
export function checkTimeout(timeoutMs: number, name = 'timeoutMs'): void {
  if (timeoutMs > 0 && timeoutMs < 0x8000_0000) return;
  throw new InvalidArgumentError(`${name} is ${timeoutMs}: give milliseconds from 1 to 2147483647`);
}
