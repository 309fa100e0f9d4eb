import type { Logger } from '../logger.js';
import { escapeControls } from './escape-controls.js';
import { forLog } from './for-log.js';
import { isError } from './realms.js';
import { attempt, describeThrown, messageOf } from './thrown.js';

/** An untrusted client can cause warnings at any rate, and a write to the console can block the event loop. */
const MAX_RECORDS_PER_MINUTE = 20;
const MAX_CHARS = 8192;
/** Causes can form a cycle. */
const MAX_ERRORS = 8;

type Print = (text: string) => void;

interface Minute {
  readonly start: number;
  /** The number of records for each level and event, so that a flood of one cannot hide another. */
  readonly counts: Map<string, number>;
}

/** All nodes and clients share the limit. It belongs to the destination, which an application's test may replace. */
const minutes = new WeakMap<Print, Minute>();

/** The default logger of every package. It prints warnings and errors. */
export const consoleLogger: Logger = (level, message, fields) => {
  if (level !== 'warn' && level !== 'error') return;
  const { console } = globalThis as unknown as { console: { error: Print } };
  const { event, error, transient } = fields ?? {};
  // Such a problem is part of an ordinary restart. If it lasts, it is logged again without this field.
  if (transient === true) return;
  // Users can look up the event in docs/reference/log-events.md.
  const tag = typeof event === 'string' ? ` [${escapeControls(event)}]` : '';
  const count = countRecord(console.error, level + tag);
  if (count > MAX_RECORDS_PER_MINUTE + 1) return;
  const text =
    count > MAX_RECORDS_PER_MINUTE
      ? `omitting further records of this event for up to a minute; set the logger option to get all of them${tag}`
      : // Messages can contain text from the network. Indenting the error keeps its lines from passing for records.
        escapeControls(shorten(message)) +
        tag +
        (error === undefined ? '' : ` ${indent(formatError(forLog(error), []))}`);
  // With a second argument, a `%` in the text would be a format specifier.
  attempt(() => console.error(`raft ${level}: ${text}`));
};

function countRecord(print: Print, key: string): number {
  const now = Date.now();
  let minute = minutes.get(print);
  if (minute === undefined || Math.abs(now - minute.start) >= 60_000) {
    minute = { start: now, counts: new Map() };
    minutes.set(print, minute);
  }
  const count = (minute.counts.get(key) ?? 0) + 1;
  minute.counts.set(key, count);
  return count;
}

/** Omits all properties except `code` and the causes, because an HTTP client's error has the request with its credentials. */
function formatError(error: unknown, seen: unknown[]): string {
  seen.push(error);
  const format = (): string => {
    if (!isError(error)) {
      const text = messageOf(error) as string | number | undefined;
      return text === undefined ? '[an object that is not an Error]' : shorten(String(text));
    }
    const { name, stack = '', code, cause, errors } = error as Error & { code?: unknown; errors?: unknown };
    const message = describeThrown(error);
    // Some engines leave the message out of the stack, and it may have been changed since.
    const lines = [shorten(stack.includes(message) ? stack : `${name}: ${message}\n${stack}`.trimEnd())];
    if (typeof code === 'string' || typeof code === 'number') lines.push(`code: ${shorten(String(code))}`);
    for (const inner of [cause, ...(Array.isArray(errors) ? (errors as unknown[]) : [])]) {
      if (inner !== undefined && seen.length < MAX_ERRORS && !seen.includes(inner))
        lines.push(`caused by: ${formatError(inner, seen)}`);
    }
    return lines.join('\n');
  };
  return attempt(format) ?? '[an error that cannot be printed]';
}

const shorten = (text: string): string => (text.length > MAX_CHARS ? `${text.slice(0, MAX_CHARS)}...` : text);
const indent = (text: string): string => escapeControls(text, '\n').replaceAll('\n', '\n  ');
