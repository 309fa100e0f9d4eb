import { Lexer } from 'yaml';
import { UsageError } from '../usage-error.js';

/** Text that is copied from a web page has characters that look like spaces, but that YAML treats like letters. */
const space = String.raw`[\u00A0\u2000-\u200B\u202F\u205F\u3000]`;
const anySpace = new RegExp(space);
/** Here, the space turns the syntax of a map, a list or a comment into part of a value, and the file may still parse. */
const spaceInSyntax = new RegExp(`(?<=:|^-)${space}|${space}(?=#)`);

/** Returns the result of `parse`, which parses `text`. Names a Unicode space that may have made it fail or misread. */
export function checkingSpaces<Result>(text: string, source: string, parse: () => Result): Result {
  let result: Result;
  try {
    result = parse();
  } catch (error) {
    const found = error instanceof UsageError ? describeSpace(text, anySpace) : undefined;
    throw found === undefined ? error : new UsageError(`${(error as UsageError).message}; ${found}`);
  }
  const found = describeSpace(text, spaceInSyntax);
  if (found !== undefined) throw new UsageError(`${source}: ${found}, or quote the value if the space is part of it`);
  return result;
}

/** Describes the first match outside comments and quotes. */
function describeSpace(text: string, pattern: RegExp): string | undefined {
  if (!anySpace.test(text)) return undefined;
  let line = 1;
  for (const token of new Lexer().lex(text)) {
    const match = /^["'#]/.test(token) ? null : pattern.exec(token);
    line += token.slice(0, match?.index).split('\n').length - 1;
    if (match === null) continue;
    const code = match[0].charCodeAt(0).toString(16).toUpperCase().padStart(4, '0');
    const name = code === '00A0' ? 'a no-break space' : 'a Unicode space';
    return `line ${line} has ${name} (U+${code}); replace it with a regular space`;
  }
  return undefined;
}
