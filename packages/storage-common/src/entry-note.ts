import type { Entry } from '@raft/core';
import { commandOf, escapeControls, isReceipt, timeOf } from '@raft/core/internal';

/** Only the start of a command is decoded, because its arguments can be large. */
const MAX_HEAD_BYTES = 256;
const decoder = new TextDecoder();

/** Describes the data of an entry for `StorageRecord.note`: the leader's time, a receipt, or the name of an application's command. */
export function entryNote(entry: Entry): string | undefined {
  const timeMs = timeOf(entry);
  // Unlike `toISOString`, `toJSON` does not throw for a time that is out of range.
  if (timeMs !== undefined) return `time ${new Date(timeMs).toJSON() ?? timeMs}`;
  if (isReceipt(entry)) return 'receipt';
  const name = commandNameOf(entry);
  return name === undefined ? undefined : `command ${escapeControls(name)}`;
}

/**
 * The built-in codecs write `["name", ...arguments]`, after a byte 0 or 1 if plain JSON cannot hold the arguments. Next
 * to the key-value store, the bytes 0 and 1 come first. No command of the store starts in any of these ways.
 */
function commandNameOf(entry: Entry): string | undefined {
  try {
    const command = commandOf(entry);
    const start = command?.subarray(0, 4).findIndex((byte) => byte > 1) ?? -1;
    if (command?.[start] !== '['.charCodeAt(0)) return undefined;
    const quoted = /^\[("(?:[^"\\]|\\.)*")[,\]]/.exec(decoder.decode(command.subarray(start, MAX_HEAD_BYTES)))?.[1];
    return quoted === undefined ? undefined : (JSON.parse(quoted) as string);
  } catch {
    // The offline tools must also list entries that are malformed.
    return undefined;
  }
}
