import { childrenOf, withContents } from '../../../serializer/objects.js';
import type { SchemaIssue } from '../../../standard-schema.js';
import { isInstance } from '../../../util/realms.js';
import { isRecord } from '../../definition.js';

// A rejection reaches the Raft log, the archive and the server's log. The row that caused it may hold a password or a card number,
// and validators quote values in their messages.

export const HIDDEN: string = '…';
/** A longer message is mostly data, and searching it for each value of a large row would be slow. */
const MAX_MESSAGE_LENGTH = 1000;
/** Shorter values say little, and would often match the message's own words and limits, as in "must be >0". */
const MIN_VALUE_LENGTH = 3;
const WORD = /[a-z\d]/i;

/** Returns the issue's message without the row's values, or undefined if it is too long. */
export function redact(issue: SchemaIssue, path: readonly string[], row: object): string | undefined {
  let { message } = issue;
  // valibot, zod 3 and arktype report what they quote. It may differ from the row's value, as after `trim`.
  const { actual, received } = issue as { actual?: unknown; received?: unknown };
  if (!isMissing(path, row))
    for (const text of [received, actual]) if (typeof text === 'string' && text !== '') message = hide(message, text);
  if (message.length > MAX_MESSAGE_LENGTH) return undefined;
  // An application's own message can quote any field. A short value may be part of a long one, so the long ones go first.
  const quoted = new Set<string>();
  for (const object of withContents([row]))
    for (const text of childrenOf(object).flatMap(textsOf))
      if (text.length >= MIN_VALUE_LENGTH && message.includes(text)) quoted.add(text);
  return [...quoted].toSorted((a, b) => b.length - a.length).reduce(hide, message);
}

function isMissing(path: readonly string[], row: object): boolean {
  const parent = path.slice(0, -1).reduce<unknown>((value, key) => Object(value)[key], row);
  return path.length > 0 && isRecord(parent) && !Object.hasOwn(parent, path.at(-1)!);
}

function textsOf(value: unknown): string[] {
  if (typeof value === 'string') return [value, JSON.stringify(value).slice(1, -1)];
  if (isInstance(value, Date)) return [String(value), JSON.stringify(value).slice(1, -1)];
  return typeof value === 'number' || typeof value === 'bigint' ? [String(value)] : [];
}

/** Leaves `text` where it is only part of a word or a number. */
function hide(message: string, text: string): string {
  const isJoined = (left: string = '', right: string = ''): boolean => WORD.test(left) && WORD.test(right);
  return message.replaceAll(text, (match, at: number) =>
    isJoined(message[at - 1], text[0]) || isJoined(text.at(-1), message[at + text.length]) ? match : HIDDEN,
  );
}
