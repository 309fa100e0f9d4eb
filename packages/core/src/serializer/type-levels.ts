import { hasTemporal } from './temporal.js';

/**
 * What a member needs to read a value of the default codec, or to index it. Each level includes the lower ones.
 *
 * - `json`: what every release supports
 * - `builtIn`: bigint, Date, Map, Set and bytes, and index parts other than strings and numbers
 * - `temporal`: Temporal values, which some runtimes lack
 */
export const TypeLevel = { json: 0, builtIn: 1, temporal: 2 } as const;

/** Not a constant, because an application may install a polyfill after it has imported this package. */
export const ownTypeLevel = (): number => (hasTemporal() ? TypeLevel.temporal : TypeLevel.builtIn);

/** Only a tag matches, because a quote in a string is escaped, and a string that starts with a mark gets a second one. */
export const hasTag = (text: string, start: 'Temporal.' | 'Buffer'): boolean => text.includes(`["\\u0000${start}`);

/** `text` is a document whose prefix says that it has more than JSON. */
export const levelOfText = (text: string): number =>
  hasTag(text, 'Temporal.') ? TypeLevel.temporal : TypeLevel.builtIn;
