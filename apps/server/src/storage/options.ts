import { resolve } from 'node:path';
import { plainValue } from '@raft/cli';
import { checkName, parsePeers } from '../flags/addresses.js';
import { chooseStorage, inspectableNames } from '../storages.js';
import type { Environment, Flag, FlagValues, Program } from '../flags/flags.js';
import { readDirectory } from '../flags/directory.js';
import { UsageError } from '../usage-error.js';

const flags = {
  data: { describe: 'Directory of the storage; no server may have it open' },
  storage: { describe: `What kind of storage it is: ${inspectableNames}`, default: 'what the directory holds' },
  group: { describe: 'The group to look at, where the storage has several', default: 'dump, verify: all' },
  other: { describe: 'diff: the directory of the other node' },
  output: { describe: 'text or json', default: 'text' },
  apply: { describe: 'repair, recover: makes the changes; without it they are only described', switch: true },
  'copy-to': {
    describe: 'repair, recover: new directory for a copy of what is changed or removed',
    default: '--data with a suffix',
  },
  'new-cluster-id': { describe: 'recover: the id of the new cluster, another than the old one' },
  peers: {
    describe: 'recover: the members of the new cluster, this node among them: "1=host:port"',
    default: 'this node alone',
  },
} satisfies Record<string, Flag>;

const commands = ['dump', 'verify', 'diff', 'repair', 'recover'] as const;
export type StorageCommand = (typeof commands)[number];

export const program: Program = {
  name: 'raft-server storage',
  usage:
    'dump|verify|diff|repair|recover --data DIR [options]\n\n' +
    'Inspects and repairs the storage of a stopped node.\n' +
    '  dump     prints every record in its place\n' +
    '  verify   checks all checksums, and that the records are consistent\n' +
    '  diff     finds the first difference between the logs of two nodes\n' +
    '  repair   cuts the log at the first damage\n' +
    '  recover  starts a new cluster from this node, when the majority of the old one is lost for ever',
  flags,
  prefix: 'RAFT_',
  commands,
  epilogue:
    'Exit codes: 0 all is well or done, 1 damaged, different or failed, 2 cannot be done as asked (in use, a wrong flag).',
};

/** Prints a line. Resolves when the next one can be printed. */
export type Print = (line: string) => Promise<void> | void;

export interface StorageOptions {
  readonly command: StorageCommand;
  readonly directory: string;
  /** The kind of storage that the directories must have; undefined for any. */
  readonly storage: { readonly name: string; readonly flag: string } | undefined;
  readonly groupId: string | undefined;
  /** The second directory of a diff. */
  readonly other: string;
  readonly asJson: boolean;
  readonly apply: boolean;
  readonly copyTo: string;
  readonly newClusterId: string | undefined;
  readonly peers: ReadonlyMap<string, string> | undefined;
}

/** Flags that only some commands have. */
const ownFlags: readonly (readonly [flag: string, commands: readonly StorageCommand[]])[] = [
  ['other', ['diff']],
  ['apply', ['repair', 'recover']],
  ['copy-to', ['repair', 'recover']],
  ['new-cluster-id', ['recover']],
  ['peers', ['recover']],
];

/** `suffix` makes the default name of the copy unique. Throws {@link UsageError}. */
export function readStorageOptions(values: FlagValues, suffix: string): StorageOptions {
  const command = commands.find((name) => name === values.command);
  if (command === undefined) throw new UsageError(`say what to do: one of ${commands.join(', ')}`);
  for (const [flag, owners] of ownFlags) {
    const isFlagValues = values.text(flag) !== undefined && values.nameOf(flag) === `--${flag}`;
    if (isFlagValues && !owners.includes(command))
      throw new UsageError(`${command} has no flag --${flag}: leave it out`);
  }
  const directory = resolve(directoryOf(values, 'data', 'of the storage'));
  const newClusterId = values.text('new-cluster-id');
  // RAFT_PEERS is set for other programs, and must not become the members of a new cluster.
  const peers = values.nameOf('peers') === '--peers' ? values.text('peers') : undefined;
  return {
    command,
    directory,
    storage: readStorage(values),
    groupId: values.text('group'),
    other: command === 'diff' ? resolve(directoryOf(values, 'other', "of the other node's storage")) : '',
    asJson: readOutput(values) === 'json',
    apply: values.isSet('apply'),
    copyTo: resolve(values.text('copy-to') ?? `${directory}.before-${command}-${suffix}`),
    newClusterId: newClusterId && checkName(newClusterId, values.nameOf('new-cluster-id')),
    peers: peers === undefined ? undefined : parsePeers(peers, values.nameOf('peers')),
  };
}

function readStorage(values: FlagValues): StorageOptions['storage'] {
  const name = values.text('storage');
  if (name === undefined) return undefined;
  const flag = values.nameOf('storage');
  if (chooseStorage(name, flag).inspect !== undefined) return { name, flag };
  throw new UsageError(`${flag} ${name} leaves nothing to look into: use ${inspectableNames}`);
}

function directoryOf(values: FlagValues, flag: 'data' | 'other', whose: string): string {
  const found = readDirectory(values, flag);
  if (found === undefined) throw new UsageError(`--${flag} is missing: give the directory ${whose}`);
  return found.directory;
}

/** Works for an invalid command line too. */
export function wantsJson(args: readonly string[], env: Environment): boolean {
  const asked = args.flatMap((arg, at) =>
    /^--?output$/.test(arg) ? [args[at + 1]] : (/^--?output=(.*)/s.exec(arg)?.[1] ?? []),
  );
  return plainValue((asked.length > 0 ? asked[0] : env['RAFT_OUTPUT']) ?? '') === 'json';
}

function readOutput(values: FlagValues): 'text' | 'json' {
  const text = values.text('output') ?? 'text';
  if (text === 'text' || text === 'json') return text;
  throw new UsageError(`${values.nameOf('output')} ${JSON.stringify(text)} is unknown: use text or json`);
}
