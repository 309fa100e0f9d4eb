import { InvalidArgumentError } from '@raft/core';

/** Validates a timeout. Throws {@link InvalidArgumentError} with the option's name in the message. */
export function checkTimeout(timeoutMs: number, name = 'timeoutMs'): void {
  if (timeoutMs > 0 && timeoutMs < 0x8000_0000) return;
  throw new InvalidArgumentError(`${name} is ${timeoutMs}: give milliseconds from 1 to 2147483647`);
}
