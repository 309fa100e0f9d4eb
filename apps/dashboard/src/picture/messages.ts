import type { UiWords } from '../words/ui.en.js';
import type { Message } from './layout.js';

/** Returns the short symbol that represents a message in the diagram. */
export function glyphOf({ kind, message }: Message): string {
  switch (message.type) {
    case 'requestVote':
      return kind === 'preVote' ? '??' : '?';
    case 'requestVoteResponse':
      return message.granted ? '✓' : '✕';
    case 'appendEntries':
      return message.entries.length === 0 ? '♥' : `+${message.entries.length}`;
    case 'appendEntriesResponse':
      return message.rejection === undefined ? '✓' : '✕';
    case 'installSnapshot':
      return '▤';
    case 'installSnapshotResponse':
      return '✓';
    case 'timeoutNow':
      return '!';
    case 'readIndex':
    case 'readIndexResponse':
      return 'R';
    case 'propose':
    case 'proposeResponse':
      return '>';
  }
}

/** Describes a message in words, such as "entries 5–7, from 1 to 2". */
export function describeMessage(envelope: Message, words: UiWords): string {
  const { kind, message } = envelope;
  return words.message(contentOf(kind, message, words), message.from, message.to);
}

function contentOf(kind: string, message: Message['message'], words: UiWords): string {
  const what = words.kinds[kind] ?? kind;
  switch (message.type) {
    case 'requestVote':
      return `${what} ${words.term(message.term)}`;
    case 'requestVoteResponse':
      return message.granted ? what : words.no;
    case 'appendEntries': {
      const [first, last] = [message.entries[0]?.index, message.entries.at(-1)?.index];
      return first === undefined || last === undefined ? words.heartbeat : words.entries(first, last);
    }
    case 'appendEntriesResponse':
      return message.rejection === undefined ? words.has(message.matchIndex) : words.no;
    default:
      return what;
  }
}
