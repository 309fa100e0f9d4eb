import { InvalidArgumentError } from '@raft/core';
import { escapeControls } from '@raft/core/internal';
import { rangeOfKey } from '@raft/service/internal';
import type { RowsQuery } from '@raft/service/internal';

const PAGE_ROWS = 50;
const names = ['table', 'key', 'from', 'index', 'match', 'after', 'before'] as const;

/** The parameters of the page's URL, as text. */
export type Search = { readonly [Name in (typeof names)[number]]?: string | undefined };

/** Throws {@link InvalidArgumentError}. */
export function readSearch(url: string): Search {
  const parameters = [...new URLSearchParams(url.replace(/^[^?]*/, ''))];
  // Ignoring a misspelled filter would show rows that do not match it.
  const unknown = parameters.find(([name]) => !names.includes(name as never));
  if (unknown !== undefined)
    throw new InvalidArgumentError(`unknown parameter ${JSON.stringify(unknown[0])}: expected ${names.join(', ')}`);
  // A form also sends its empty fields.
  return Object.fromEntries(parameters.filter(([, value]) => value !== ''));
}

/** The URL is relative, so that it works under any mount path. */
export function urlOf(search: Search): string {
  const parameters = Object.entries(search).filter((entry): entry is [string, string] => entry[1] !== undefined);
  return `?${String(new URLSearchParams(parameters))}`;
}

/** Throws {@link InvalidArgumentError}. */
export function queryOf({ table, key, from, index, match, after, before }: Search): RowsQuery {
  if (table === undefined && (key ?? from ?? index ?? match ?? after ?? before) !== undefined)
    throw new InvalidArgumentError('a search needs a table');
  if ([key, from, index].filter((given) => given !== undefined).length > 1)
    throw new InvalidArgumentError('use only one of key, from and index');
  if (after !== undefined && before !== undefined) throw new InvalidArgumentError('use only one of after and before');
  return {
    table,
    index,
    after: after ?? before,
    reverse: before !== undefined,
    limit: PAGE_ROWS,
    ...(key !== undefined && rangeOfKey(parseKey(key))),
    ...(from !== undefined && { from: parseKey(from) }),
    ...(match !== undefined && { match: parseMatch(match) }),
  };
}

/**
 * Returns a key as the page shows it, links to it and reads it from a form. That is a JSON string if the key would otherwise be
 * invisible or ambiguous, or if a URL cannot hold it, as with half a surrogate pair.
 */
export function formatKey(key: string): string {
  const isPlain = escapeControls(key) === key && !/^$|^["\s]|\s$|\p{Cs}/u.test(key);
  return isPlain ? key : escapeControls(JSON.stringify(key));
}

export const isNumeric = (text: string): boolean => /^-?(?:0|[1-9]\d*)(?:\.\d+)?(?:e[+-]?\d+)?$/i.test(text);

/** Text that is not an array is the first part of the index value. */
function parseMatch(text: string): unknown[] {
  if (!text.startsWith('[')) return [parseKey(text, 'match')];
  return parseJson(text, 'match', 'a JSON array if it starts with a bracket, such as ["paris", 30]') as unknown[];
}

function parseKey(text: string, name: string = 'key'): string {
  return text.startsWith('"') ? (parseJson(text, name, 'a JSON string if it starts with a quote') as string) : text;
}

function parseJson(text: string, name: string, expected: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    throw new InvalidArgumentError(`invalid ${name}: must be ${expected}`);
  }
}
