import { InvalidArgumentError } from '../../errors.js';
import type { Codec } from '../../state-machine.js';

/**
 * Encodes a command for the log. Throws {@link InvalidArgumentError} if the result is not a `Uint8Array` or exceeds
 * `maxEntryBytes`.
 */
export function encodeCommand<Command>(
  command: Command,
  codec: Codec<Command> | undefined,
  maxEntryBytes: number,
): Uint8Array {
  const data: unknown = codec === undefined ? command : codec.encode(command);
  if (!(data instanceof Uint8Array)) {
    throw new InvalidArgumentError(
      `a command must be a Uint8Array, not ${typeof data}; encode it, or give the state machine a codec`,
    );
  }
  if (data.length <= maxEntryBytes) return data;
  throw new InvalidArgumentError(`the command is too large: ${data.length} bytes (maxEntryBytes is ${maxEntryBytes})`);
}
