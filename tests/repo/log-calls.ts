import { parseSync } from 'oxc-parser';
import { read, repositoryFiles } from './files.js';
import { type SyntaxNode, visit } from './sources.js';

export interface LogCall {
  /** `path:line` */
  readonly place: string;
  readonly event: string | undefined;
  /** The levels that the call can use, or `warn` if its caller chooses the level. */
  readonly levels: readonly string[];
  /** Whether the level can be `warn` or `error`. */
  readonly isSerious: boolean;
  /** Why the call is not a complete warning or error. */
  readonly problem: 'no event' | 'no error field' | undefined;
}

/** Returns the product's source files that may contain a log call. */
export function loggingSources(): { path: string; text: string }[] {
  return repositoryFiles()
    .filter((path) => /^(packages\/(?!testkit)[^/]+|apps\/(server|client))\/src\/.*\.ts$/.test(path))
    .map((path) => ({ path, text: read(path) }))
    .filter(({ text }) => /\b(log|logger|warn)\b/i.test(text));
}

/** Finds the calls of `logger(level, message, fields)` and of its wrappers, which are all named `log`, and of two helpers. */
export function logCalls(path: string, text: string): LogCall[] {
  const source = (node: unknown): string => text.slice(...spanOf(node));
  const calls: LogCall[] = [];
  visit(parseSync(path, text).program as unknown as SyntaxNode, (node) => {
    if (node.type !== 'CallExpression') return;
    const callee = source(node['callee']);
    const args = (node['arguments'] as unknown[]).map(source);
    const place = (): string => `${path}:${text.slice(0, spanOf(node)[0]).split('\n').length}`;
    // `errorReporter(onError, logger, summary, event)` and `registration.warn(event, message)` log warnings.
    // `flag.warn` only returns a message.
    const named =
      callee === 'errorReporter' ? args[3] : /(?<!flag)\.warn$/.test(callee) && args.length === 2 && args[0];
    if (typeof named === 'string') {
      const event = /^'(\w+)'$/.exec(named)?.[1];
      calls.push({ place: place(), event, levels: ['warn'], isSerious: true, problem: event ? undefined : 'no event' });
    }
    if (!/(^|[.#])(log|logger)$|^guardLogger\(/.test(callee)) return;
    const at = args.findIndex((arg) => /^(level|at)$|'(debug|info|warn|error)'/.test(arg));
    if (at < 0) return;
    const [level = '', ...rest] = args.slice(at);
    const last = rest.at(-1) ?? '';
    // Some wrappers take the event name right after the level, and the error or further fields last.
    const isWrapper = !last.startsWith('{') || rest.length > 2;
    const event = (isWrapper ? /^'(\w+)',/.exec(rest.join()) : /\bevent: '(\w+)'/.exec(last))?.[1];
    const isForwarded = /\bfields\b|\{ event[ ,]/.test(last);
    const expression = level === 'level' ? /const level = (.*);/.exec(text)?.[1] : level;
    const levels = expression?.match(/(?<=')(debug|info|warn|error)(?=')/g) ?? ['warn'];
    const isSerious = levels.includes('warn') || levels.includes('error');
    const quotesError = /\berror\.message|\(error\)/.test(rest.join());
    const hasError = /^error$|[{,]\s+error\b/.test(last);
    const problem = event === undefined ? 'no event' : quotesError && !hasError ? 'no error field' : undefined;
    calls.push({ place: place(), event, levels, isSerious, problem: isSerious && !isForwarded ? problem : undefined });
  });
  return calls;
}

function spanOf(node: unknown): [start: number, end: number] {
  const { start, end } = node as { start: number; end: number };
  return [start, end];
}
