// Text that looks like syntax, but that YAML reads as part of a key or value. The file may still parse.
import { Lexer } from 'yaml';
import { UsageError } from '../usage-error.js';

/** Text that is copied from a web page has characters that look like spaces, but that YAML treats like letters. */
const space = String.raw`[\u00A0\u2000-\u200B\u202F\u205F\u3000]`;
const anySpace = new RegExp(space);
/** Here, the space turns the syntax of a map, a list or a comment into part of a value. */
const spaceInSyntax = new RegExp(`(?<=:|^-)${space}|${space}(?=#)`);
/** The start of a JavaScript comment, but not the slashes of a URL or of a path such as `//server/share`. */
const comment = /(?<=\s|^(?:\d+|true|false|null)?)(?:\/\*|\/\/(?![\w.?-]+\/))/;

/** Returns the result of `parse`, which parses `text`. If it fails, names a comment or space that may be the cause. */
export function checkingPitfalls<Result>(text: string, source: string, parse: () => Result): Result {
  try {
    return parse();
  } catch (error) {
    if (!(error instanceof UsageError)) throw error;
    // The parser's error would be about the comment's text, and could quote a secret from it.
    const cause = describeComment(text);
    if (cause !== undefined) throw new UsageError(`${source}: ${cause}`);
    const found = describeSpace(text, anySpace);
    throw found === undefined ? error : new UsageError(`${error.message}; ${found}`);
  }
}

/** Returns warnings about comments and Unicode spaces that have become part of a value in a file that parses. */
export function pitfallWarnings(text: string, source: string): string[] {
  return Object.entries({ comment: describeComment(text), space: describeSpace(text, spaceInSyntax) }).flatMap(
    ([name, found]) =>
      found === undefined ? [] : `${source}: ${found}, or quote the value if the ${name} is part of it`,
  );
}

function describeComment(text: string): string | undefined {
  const found = /\/[/*]/.test(text) ? findUnquoted(text, comment) : undefined;
  return found && `line ${found.line} has a ${found.match} comment, which JSON and YAML do not allow; use a # comment`;
}

function describeSpace(text: string, pattern: RegExp): string | undefined {
  const found = anySpace.test(text) ? findUnquoted(text, pattern) : undefined;
  if (found === undefined) return undefined;
  const code = found.match.charCodeAt(0).toString(16).toUpperCase().padStart(4, '0');
  const name = code === '00A0' ? 'a no-break space' : 'a Unicode space';
  return `line ${found.line} has ${name} (U+${code}); replace it with a regular space`;
}

/** Finds the first match outside YAML comments and quotes. */
function findUnquoted(text: string, pattern: RegExp): { readonly line: number; readonly match: string } | undefined {
  let line = 1;
  for (const token of new Lexer().lex(text)) {
    const match = /^["'#]/.test(token) ? null : pattern.exec(token);
    line += token.slice(0, match?.index).split('\n').length - 1;
    if (match !== null) return { line, match: match[0] };
  }
  return undefined;
}
