import { Lexer } from 'yaml';
import { UsageError } from '../usage-error.js';

/** Text that is copied from a web page has characters that look like spaces, but that YAML treats like letters. */
const space = String.raw`[\u00A0\u2000-\u200B\u202F\u205F\u3000]`;
const anySpace = new RegExp(space);
/** Here, the space turns the syntax of a map, a list or a comment into part of a value, and the file may still parse. */
const spaceInSyntax = new RegExp(`(?<=:|^-)${space}|${space}(?=#)`);

/** Returns the result of `parse`, which parses `text`. If it fails, names a Unicode space that may be the cause. */
export function checkingSpaces<Result>(text: string, parse: () => Result): Result {
  try {
    return parse();
  } catch (error) {
    const found = error instanceof UsageError ? describeSpace(text, anySpace) : undefined;
    throw found === undefined ? error : new UsageError(`${(error as UsageError).message}; ${found}`);
  }
}

/** Returns a warning if a file that parses has a Unicode space where a regular one would change its meaning. */
export function spaceWarning(text: string, source: string): string | undefined {
  const found = describeSpace(text, spaceInSyntax);
  return found && `${source}: ${found}, or quote the value if the space is part of it`;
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
