// What the source of an application's function shows. These checks do not see the helpers that it calls.

/** Marks a result of `checked`, which may come from another copy of this package. */
export const CHECKED: unique symbol = Symbol.for('raft.checked');

export interface Checked {
  readonly run: object;
  readonly maxArguments: number;
}

export const checkedOf = (code: unknown): Checked | undefined => Reflect.get(Object(code), CHECKED);

const TOKEN = /^(?:(?<comment>\/\*.*?\*\/|\/\/[^\n]*)|(?<quote>['"])(?:\\.|(?!\k<quote>)[^\\\n])*\k<quote>|[\w\s]+|.)/s;
/** From the start of a template literal or the end of a `${…}` to the next `${`, or to the end of the literal. */
const TEMPLATE_TEXT = /^.(?:\\.|[^\\])*?(?:`|\$\{|\\?$)/s;
const READS_CLOCK = /\bDate\.now\(|\bTemporal\.Now\.(?!timeZoneId)|\bnew Date\b(?!\(\s*[^\s)]|\.|.*\.setTime\()/s;
const LOCAL_METHOD = /(?<=\.)(?:[gs]et(?:FullYear|Month|Date|Day|Hours|Minutes)|to(?:Date|Time)String)(?=\()/;
/** Options can name a time zone, unless they are written out without one. */
const LOCAL_FORMAT =
  /(?<=\.)toLocale(?:Date|Time)String(?=\([\w\s]*(?:,\s*\{(?:\s*(?!timeZone:)[a-z]\w*:\s*0\s*,?)*\s*\}\s*)?\))/;

/** Removes comments and text. Text leaves a placeholder, or `new Date('2027-01-01')` would look like `new Date()`. */
function sourceOf(code: unknown): string {
  let rest = String(checkedOf(code)?.run ?? code);
  let source = '';
  /** For each open brace, whether it belongs to a `${`. */
  const braces: boolean[] = [];
  while (rest !== '') {
    const isTemplate = rest[0] === '`' || (rest[0] === '}' && braces.pop() === true);
    const { 0: token, groups } = (isTemplate ? TEMPLATE_TEXT : TOKEN).exec(rest)!;
    rest = rest.slice(token.length);
    if (groups?.['comment'] !== undefined) continue;
    if (token.endsWith('{')) braces.push(isTemplate);
    source += isTemplate || groups?.['quote'] !== undefined ? ' 0 ' : token;
  }
  return source;
}

export const readsClock = (code: unknown): boolean => READS_CLOCK.test(sourceOf(code));

/** Returns the name of a method of `Date` whose result depends on the time zone of the process. */
export function localTimeMethodIn(code: unknown): string | undefined {
  const source = sourceOf(code);
  return (LOCAL_METHOD.exec(source) ?? LOCAL_FORMAT.exec(source))?.[0];
}
