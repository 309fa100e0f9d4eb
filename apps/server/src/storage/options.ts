import { resolve } from 'node:path';
import { checkName, choice, custom, listOf, text, toggle } from '@raft/cli/internal';
import type { CommandLine, Program } from '@raft/cli/internal';
import { parsePeers } from '../flags/addresses.js';
import { directory } from '../flags/directory.js';
import { inspectableNames, storageNames } from '../storages.js';
import type { StorageName } from '../storages.js';
import { UsageError } from '../usage-error.js';

const flags = {
  data: directory('data', 'Data directory; must not be in use by a server'),
  storage: { ...choice('storage', 'Storage backend; detected by default', storageNames), choices: inspectableNames },
  group: text('group', 'The Raft group, if the directory has several', {
    defaultDescription: 'all, for dump and verify',
  }),
  output: choice('output', 'Output format', ['text', 'json'], { default: 'text' }),
};
const other = directory('other', 'Data directory of the other node');
const apply = toggle('apply', 'Make the changes instead of only describing them');
const copyTo = text('copy-to', 'New directory for a backup of what is changed or removed', {
  defaultDescription: '--data with a suffix',
});
const newClusterId = custom('new-cluster-id', 'ID of the new cluster, which must differ from the old one', checkName);
const peers = custom('peers', 'Members of the new cluster, including this node: "1=host:port"', parsePeers, {
  defaultDescription: 'this node alone',
});

export type StorageCommand = 'dump' | 'verify' | 'diff' | 'repair' | 'recover';

const commands = {
  dump: { usage: '--data DIR', describe: 'Print every record with its position' },
  verify: { usage: '--data DIR', describe: 'Check all checksums and the consistency of the records' },
  diff: {
    usage: '--data DIR --other DIR',
    describe: 'Find the first difference between the logs of two nodes',
    flags: [other],
  },
  repair: { usage: '--data DIR', describe: 'Truncate the log at the first corrupt record', flags: [apply, copyTo] },
  recover: {
    usage: '--data DIR --new-cluster-id ID',
    describe: 'Start a new cluster from this node after the majority is permanently lost',
    flags: [apply, copyTo, newClusterId, peers],
  },
};

export const program: Program = {
  name: 'raft-server storage',
  usage: 'COMMAND --data DIR',
  describe: 'Inspect and repair the storage of a stopped node',
  groups: { Storage: flags },
  commands,
  envPrefix: 'RAFT_',
  epilogue: 'Exit codes: 0 healthy or done, 1 corrupt, different or failed, 2 usage error or directory in use.',
};

/** Prints a line. Resolves when the next one can be printed. */
export type Print = (line: string) => Promise<void> | void;

export interface StorageOptions {
  readonly command: StorageCommand;
  readonly directory: string;
  /** The storage backend that the directories must use. Undefined accepts any backend. */
  readonly storage: { readonly name: StorageName; readonly flag: string } | undefined;
  readonly groupId: string | undefined;
  /** The second directory of a diff. */
  readonly other: string;
  readonly asJson: boolean;
  readonly apply: boolean;
  readonly copyTo: string;
  readonly newClusterId: string | undefined;
  readonly peers: ReadonlyMap<string, string> | undefined;
}

/** `suffix` makes the default name of the copy unique. Throws {@link UsageError}. */
export function readStorageOptions(line: CommandLine, suffix: string): StorageOptions {
  const command = line.command as StorageCommand | undefined;
  if (command === undefined)
    throw new UsageError(`missing command: expected one of ${Object.keys(commands).join(', ')}`);
  const data = resolve(line.require(flags.data, 'the data directory'));
  const { storage: name, group, output } = line.read(flags);
  const flag = line.source(flags.storage);
  if (name !== undefined && !inspectableNames.includes(name)) {
    throw new UsageError(
      `${flag} ${name} cannot be inspected because it does not store data on disk; use ${listOf(inspectableNames)}`,
    );
  }
  return {
    command,
    directory: data,
    storage: name && { name, flag },
    groupId: group,
    other: command === 'diff' ? resolve(line.require(other, "the other node's data directory")) : '',
    asJson: output === 'json',
    copyTo: resolve(line.get(copyTo) ?? `${data}.before-${command}-${suffix}`),
    // RAFT_PEERS is set for other programs, and must not become the membership of a new cluster.
    peers: line.hasArgument(peers) ? line.get(peers) : undefined,
    ...line.read({ apply, newClusterId }),
  };
}
