// Turns docs/reference/join-cluster.md into TypeScript that compiles only if the page has every method, parameter and option.
import { read } from '../repo/files.js';

const prelude = `
import type { CallOptions } from '@raft/core';
import type * as embedded from '@raft/embedded';
import type * as store from '@raft/kv';
import type { ServiceOptions } from '@raft/service';
declare const joinCluster: typeof embedded.joinCluster;
declare const connectCluster: typeof embedded.connectCluster;
declare const newKvClient: (...args: ConstructorParameters<typeof store.KvClient>) => void;
declare const cluster: embedded.Cluster & { app: unknown };
declare const kv: store.KvClient;
type Keys<T> = T extends unknown ? keyof T & string : never;
type Arguments<F extends (...args: never) => unknown> = Required<Parameters<F>>;
// The compiler's error names the offenders.
type None<Names extends never> = Names;
`;

/** `Parameters` sees only the last overload, which lacks the conditions. `revoke` only forbids passing a lease. */
const overloadedOptions: Readonly<Record<string, string>> = {
  'kv.set': "Exclude<Keys<store.SetOptions | store.SetCondition>, 'revoke'>",
  'kv.delete': 'Keys<CallOptions | store.DeleteCondition>',
};

/** The section of a method must mention every member of the object that the method returns. */
const results: Readonly<Record<string, string>> = {
  connectCluster: 'embedded.ClusterConnection',
  'cluster.cron': 'embedded.CronJob',
  'kv.json': 'store.JsonStore<unknown>',
  'kv.watch': 'store.KvWatch',
  'kv.mirror': 'store.KvMirror',
  'kv.lock': 'store.LockHandle',
  'kv.lease': 'store.Lease',
};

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

function sameNames(actual: string, documented: readonly string[], implied: readonly string[] = []): string {
  return `export type Undocumented = None<Exclude<${actual}, ${union([...documented, ...implied])}>>;
export type Nonexistent = None<Exclude<${union(documented)}, ${actual}>>;\n`;
}

/** Returns the source of each check by its file name. */
export function referenceChecks(): [name: string, source: string][] {
  const sections = sectionsOf('docs/reference/join-cluster.md');
  const common = listed(sections.get('Common options and errors') ?? '');
  const optionsOf = (name: string): string[] => {
    const text = sections.get(name) ?? '';
    const inherited = /options\s+of\s+\[`([\w.]+)`\]/.exec(text)?.[1];
    return [...listed(text), ...(inherited === undefined ? [] : optionsOf(inherited))];
  };

  function checkMember(name: string): string {
    const text = sections.get(name) ?? '';
    const member = `typeof ${name.replace(' ', '')}`;
    const signature = new RegExp(`^\`${name}\\((.*?)\\)`, 'm').exec(text);
    if (signature === null) return `export type NeedsSignature = None<Extract<${member}, Function>>;\n`;
    if (!text.includes('```ts\n')) throw new Error(`the reference has no example for ${name}`);
    const parameters: string[] = signature[1]?.match(/\w+/g) ?? [];
    const at = parameters.indexOf('options');
    const options = overloadedOptions[name] ?? (at < 0 ? 'never' : `Keys<Arguments<${member}>[${at}]>`);
    const mentioned = [...text.matchAll(/`([^`\n]+)`/g)].flatMap(([, code = '']) => code.match(/\w+/g) ?? []);
    return `export const parameterCount: Arguments<${member}>['length'] = ${parameters.length};
export type Unmentioned = None<Exclude<Keys<${results[name] ?? 'never'}>, ${union(mentioned)}>>;
${sameNames(options, optionsOf(name), common)}`;
  }

  const membersOf = (object: string): string[] => [...sections.keys()].filter((name) => name.startsWith(`${object}.`));
  const members = ['joinCluster', 'connectCluster', 'new KvClient', ...membersOf('cluster'), ...membersOf('kv')];
  const readme = sectionsOf('packages/kv/README.md');
  const serverOptions = 'Exclude<keyof store.KvServiceOptions, keyof ServiceOptions>';
  const checks: [string, string][] = [
    ['common-options', sameNames('keyof CallOptions', common)],
    ['cluster', sameNames('`cluster.${Keys<typeof cluster>}`', membersOf('cluster'))],
    ['kv', sameNames('`kv.${Keys<typeof kv>}`', membersOf('kv'))],
    ...members.map((name): [string, string] => [name, checkMember(name)]),
    ['kvService', sameNames(serverOptions, listed(readme.get('The server') ?? ''))],
    ['KvMemory', sameNames('keyof store.KvMemoryOptions', listed(readme.get('Memory') ?? ''))],
  ];
  return checks.map(([name, source]) => [name, prelude + source]);
}
