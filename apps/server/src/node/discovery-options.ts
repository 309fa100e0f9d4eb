import { duration, integer, parseAddress, plainValue, splitList, text, toggle } from '@raft/cli/internal';
import type { CommandLine, Flag } from '@raft/cli/internal';
import { validateZone } from '@raft/core/internal';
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
  ephemeral: toggle('ephemeral', 'With --discover: the data can be lost; keep it in memory, or in a scratch --data'),
  leaveOnStop: toggle('leave-on-stop', 'With --discover: give up the membership when stopping, even with --data'),
};

const zone = text('zone', 'With --discover: availability zone, rack or host; voters are spread across zones');

export const discoveryFlags: Readonly<Record<string, Flag>> & { readonly discover: Flag<string | undefined> } = {
  discover,
  ...settings,
  zone,
};

/** Settings that are undefined have the same defaults as in `joinCluster`. */
export interface DiscoveryOptions {
  /** `host:port`, where a host name stands for all of its addresses. */
  readonly addresses: readonly string[];
  readonly voters: number | undefined;
  readonly bootstrapExpect: number | undefined;
  readonly removeAfterMs: number | undefined;
  readonly completeDiscovery: boolean;
  readonly zone: string | undefined;
  readonly ephemeral: boolean;
  readonly leaveOnStop: boolean;
}

/**
 * Returns the zone, or a warning that says why it is ignored. A platform that does not know the zone supplies an empty
 * value, and RAFT_ZONE may be meant for another program, so neither keeps the server from starting. Throws {@link UsageError}.
 */
export function readZone(line: CommandLine): { readonly name?: string; readonly warning?: string } {
  const [given, source] = [line.raw(zone), line.source(zone)];
  if (given === undefined) return {};
  const name = plainValue(given);
  if (name === '') return { warning: `ignoring ${source}: it is empty` };
  const problem = line.raw(discover) === undefined ? 'requires --discover' : validateZone(name);
  if (problem === undefined) return { name };
  if (line.origin(zone) === 'environment') return { warning: `ignoring ${source}: it ${problem}` };
  throw new UsageError(`${source} ${problem}`);
}

/** Returns undefined without `--discover`. Throws {@link UsageError}. */
export function readDiscovery(line: CommandLine): DiscoveryOptions | undefined {
  const given = line.get(discover);
  const { name } = readZone(line);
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
  return { addresses, zone: name, ...line.read(settings) };
}
