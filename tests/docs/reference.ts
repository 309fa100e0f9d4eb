// Turns docs/reference/join-cluster.md into TypeScript that compiles only if the page has every option.
// hover.slow.test.ts checks that the methods have doc comments.
import { read } from '../repo/files.js';

const prelude = `
import type * as embedded from '@raft/embedded';
import type * as store from '@raft/kv';
import type { ServiceOptions } from '@raft/service';
// The compiler's error names the offenders.
type None<Names extends never> = Names;
`;

/** Maps each heading, without backticks, to the text up to the next heading of any level. */
function sectionsOf(path: string): Map<string, string> {
  const sections = read(path).matchAll(/^#+ (.*)\n([^]*?)(?=^#+ |(?![^]))/gm);
  return new Map([...sections].map(([, heading = '', text = '']) => [heading.replaceAll('`', ''), text]));
}

const union = (names: readonly string[]): string => names.map((name) => `'${name}'`).join(' | ') || 'never';

/** Returns the names that start the items of a list. */
function listed(text: string): string[] {
  return [...text.matchAll(/^- ((?:`\w+`(?:, )?)+)/gm)].flatMap(([, names = '']) => names.match(/\w+/g) ?? []);
}

function sameNames(actual: string, documented: readonly string[]): string {
  return `export type Undocumented = None<Exclude<${actual}, ${union(documented)}>>;
export type Nonexistent = None<Exclude<${union(documented)}, ${actual}>>;\n`;
}

/** Returns the source of each check by its file name. */
export function referenceChecks(): [name: string, source: string][] {
  const sections = sectionsOf('docs/reference/join-cluster.md');
  const readme = sectionsOf('packages/kv/README.md');
  const serverOptions = 'Exclude<keyof store.KvServiceOptions, keyof ServiceOptions>';
  const checks: [string, string][] = [
    ['joinCluster', sameNames('keyof embedded.JoinOptions', listed(sections.get('Options') ?? ''))],
    ['connectCluster', sameNames('keyof embedded.ConnectOptions', listed(sections.get('connectCluster') ?? ''))],
    ['kvService', sameNames(serverOptions, listed(readme.get('The server') ?? ''))],
    ['KvMemory', sameNames('keyof store.KvMemoryOptions', listed(readme.get('Memory') ?? ''))],
  ];
  return checks.map(([name, source]) => [name, prelude + source]);
}
