import { InvalidArgumentError } from '@raft/core';
import { escapeControls } from '@raft/core/internal';
import { rangeOfKey } from '@raft/service/internal';
import type { RowsQuery } from '@raft/service/internal';

const PAGE_ROWS = 50;
const names = ['table', 'key', 'from', 'index', 'match', 'after'] as const;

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
export function queryOf({ table, key, from, index, match, after }: Search): RowsQuery {
  if (table === undefined && (key ?? from ?? index ?? match ?? after) !== undefined)
    throw new InvalidArgumentError('a search needs a table');
  if ([key, from, index].filter((given) => given !== undefined).length > 1)
    throw new InvalidArgumentError('use only one of key, from and index');
  return {
    table,
    index,
    after,
    limit: PAGE_ROWS,
    ...(key !== undefined && rangeOfKey(parseKey(key))),
    ...(from !== undefined && { from: parseKey(from) }),
    ...(match !== undefined && { match: parseJson(match, 'match', 'a JSON array, such as ["paris"]') as unknown[] }),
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

function parseKey(text: string): string {
  return text.startsWith('"') ? (parseJson(text, 'key', 'a JSON string if it starts with a quote') as string) : text;
}

function parseJson(text: string, name: string, expected: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    throw new InvalidArgumentError(`invalid ${name}: must be ${expected}`);
  }
}
