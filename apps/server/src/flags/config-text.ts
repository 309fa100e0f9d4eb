import { nearest } from '@raft/cli';
import { Lexer, parse, Parser } from 'yaml';
import { UsageError } from '../usage-error.js';

/** Limits on the number of YAML tokens (about seven per flag) and on nesting depth. */
const maxTokens = 5000;
const maxDepth = 16;

/** Parses a `--config` file, which may set the flags in `names`. Throws {@link UsageError}. */
export function parseConfig(text: string, source: string, names: readonly string[]): ReadonlyMap<string, string> {
  checkSize(text, source);
  let content: unknown;
  try {
    // Parse every scalar as a string, to preserve values such as 007 and 1.10. JSON is also valid YAML. Parser warnings
    // are disabled because they would copy lines of the file to stderr.
    content = parse(text, { schema: 'failsafe', prettyErrors: true, logLevel: 'error' });
  } catch (error) {
    const [reason] = (error as Error).message.split('\n');
    throw new UsageError(`${source} is not valid YAML: ${reason}`);
  }
  if (content === null || content === '') return new Map();
  if (typeof content !== 'object' || Array.isArray(content)) {
    throw new UsageError(`${source} must map flag names to values, such as "id: 1"`);
  }
  return new Map(
    Object.entries(content).map(([name, value]) => {
      if (!names.includes(name)) {
        const meant = nearest(name, names);
        const advice = meant === undefined ? 'remove it' : `did you mean ${meant}?`;
        throw new UsageError(`${source}: unknown option ${name}; ${advice}`);
      }
      return [name, textOf(value, `${source}: ${name}`)];
    }),
  );
}

/** Checks the size without recursion. `parse` recurses per nesting level, and a stack overflow can abort V8. */
function checkSize(text: string, source: string): void {
  const parser = new Parser();
  let tokens = 0;
  for (const token of new Lexer().lex(text)) {
    // The parser advances only while its output is consumed.
    Array.from(parser.next(token));
    if (parser.stack.length > maxDepth)
      throw new UsageError(`${source} is nested too deeply; use lines such as "id: 1"`);
    if (++tokens > maxTokens)
      throw new UsageError(`${source} is too long; write long lists as one comma-separated string`);
  }
}

function textOf(value: unknown, name: string): string {
  if (typeof value === 'string') return value;
  const parts = Object.entries(value ?? {}).map(([key, part]): string => {
    if (typeof part !== 'string')
      throw new UsageError(`${name} is nested too deeply: must be a string, or a list or map of strings`);
    return Array.isArray(value) ? part : `${key}=${part}`;
  });
  return parts.join(',');
}
