import { InvalidArgumentError } from '@raft/core';

/** Validates a timeout. Throws {@link InvalidArgumentError} with the option's name in the message. */
export function checkTimeout(timeoutMs: number, name = 'timeoutMs'): void {
  if (timeoutMs > 0 && timeoutMs < 0x8000_0000) return;
  throw new InvalidArgumentError(`invalid ${name} ${timeoutMs}: must be 1-2147483647 milliseconds`);
}
