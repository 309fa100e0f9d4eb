import type { Message } from './messages.js';

/** Bytes of a message, an entry or a command beside its data: a round figure for limits. */
const headerBytes = 64;

/** Returns roughly how many bytes a message takes in memory and on a wire. Queues and windows count these. */
export function messageBytes(message: Message): number {
  switch (message.type) {
    case 'appendEntries':
      return headerBytes + sum(message.entries);
    case 'propose':
      return headerBytes + sum(message.commands);
    case 'installSnapshot':
      return headerBytes + message.data.length;
    case 'readIndex':
    case 'readIndexResponse':
      return headerBytes + (message.admin?.length ?? 0);
    default:
      return headerBytes;
  }
}

function sum(items: readonly { readonly data: Uint8Array }[]): number {
  let bytes = items.length * headerBytes;
  for (const { data } of items) bytes += data.length;
  return bytes;
}

/**
 * Whether a message may be large, as entries, commands and snapshots are, or must not overtake those. The others are
 * small and keep the leader in office, so a transport should send them where no large message is before them.
 */
export function isBulk(message: Message): boolean {
  if (message.type === 'appendEntries') return message.entries.length > 0 || message.inOrder === true;
  return message.type === 'propose' || message.type === 'installSnapshot';
}
