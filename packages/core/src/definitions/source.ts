// What the source of an application's function shows. These checks do not see the helpers that it calls.

/** Marks a result of `checked`, which may come from another copy of this package. */
export const CHECKED: unique symbol = Symbol.for('raft.checked');

export interface Checked {
  readonly run: object;
  readonly maxArguments: number;
}

export const checkedOf = (code: unknown): Checked | undefined => Reflect.get(Object(code), CHECKED);

const COMMENTS_AND_STRINGS = /\/\*.*?\*\/|\/\/[^\n]*|`[^`]*`|(['"])(?:\\.|(?!\1)[^\\\n])*\1/gs;
const READS_CLOCK = /\bDate\.now\(|\bTemporal\.Now\.(?!timeZoneId)|\bnew Date\b(?!\(\s*[^\s)]|\.|.*\.setTime\()/s;
const USES_LOCAL_TIME =
  /(?<=\.)(?:[gs]et(?:FullYear|Month|Date|Day|Hours|Minutes)|to(?:Date|Time)String|toLocale(?:Date|Time)String(?!.*\btimeZone\b))(?=\()/s;

/** A string leaves a placeholder, or `new Date('2027-01-01')` would look like `new Date()`. */
const sourceOf = (code: unknown): string =>
  String(checkedOf(code)?.run ?? code).replaceAll(COMMENTS_AND_STRINGS, (text) => (text.startsWith('/') ? '' : '0'));

export const readsClock = (code: unknown): boolean => READS_CLOCK.test(sourceOf(code));

/** Returns the name of a method of `Date` whose result depends on the time zone of the process. */
export const localTimeMethodIn = (code: unknown): string | undefined => USES_LOCAL_TIME.exec(sourceOf(code))?.[0];
