import { duration, integer, parseAddress, splitList, text, toggle } from '@raft/cli/internal';
import type { CommandLine, Flag } from '@raft/cli/internal';
import { UsageError } from '../usage-error.js';

const discover = text(
  'discover',
  'Form and resize the cluster automatically, among these DNS names or addresses: host:port',
);

const settings = {
  voters: integer('voters', 'With --discover: number of voters; further nodes are learners', {
    min: 1,
    max: 9,
    defaultDescription: '3',
  }),
  bootstrapExpect: integer(
    'bootstrap-expect',
    'With --discover: nodes needed to form a new cluster; 0 never forms one',
    {
      min: 0,
      max: 256,
      defaultDescription: '3',
    },
  ),
  removeAfterMs: duration('remove-after', 'With --discover: silence after which a member is removed', {
    min: 1000,
    max: 31_536_000_000,
    defaultDescription: '1m',
  }),
  completeDiscovery: toggle('complete-discovery', 'With --discover: a node stays listed until it can never run again'),
  ephemeral: toggle('ephemeral', 'With --discover: treat --data as a scratch directory, which can be lost'),
  leaveOnStop: toggle('leave-on-stop', 'With --discover: give up the membership when stopping, even with --data'),
};

export const discoveryFlags: Readonly<Record<string, Flag>> & { readonly discover: Flag<string | undefined> } = {
  discover,
  ...settings,
};

/** Settings that are undefined have the same defaults as in `joinCluster`. */
export interface DiscoveryOptions {
  /** `host:port`, where a host name stands for all of its addresses. */
  readonly addresses: readonly string[];
  readonly voters: number | undefined;
  readonly bootstrapExpect: number | undefined;
  readonly removeAfterMs: number | undefined;
  readonly completeDiscovery: boolean;
  readonly ephemeral: boolean;
  readonly leaveOnStop: boolean;
}

/** Returns undefined without `--discover`. Throws {@link UsageError}. */
export function readDiscovery(line: CommandLine): DiscoveryOptions | undefined {
  const given = line.get(discover);
  if (given === undefined) {
    const stray = Object.values(settings).find((flag) => line.raw(flag) !== undefined);
    if (stray === undefined) return undefined;
    throw new UsageError(`${line.source(stray)} requires --discover; without it, change the members with raft-client`);
  }
  const source = line.source(discover);
  const addresses = splitList(given);
  if (addresses.length === 0) throw new UsageError(`${source} is empty; use a DNS name and a port, such as raft:7001`);
  for (const address of addresses) {
    if (address.includes('=')) throw new UsageError(`${source} takes addresses without IDs: "host:port,host:port"`);
    parseAddress(address, source);
  }
  return { addresses, ...line.read(settings) };
}
