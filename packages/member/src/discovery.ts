import { hostname } from 'node:os';
import { InvalidArgumentError } from '@raft/core';
import type { Address, Connector, NodeId } from '@raft/core';
import { createDiscovery, defaultListen, findOwnAddress, isConstant, tlsForDiscovery } from '@raft/net/internal';
import { storedNodeId } from '@raft/storage-common/internal';
import { generateNodeId } from './autopilot/shared/api.js';
import type { Autopilot } from './autopilot/shared/api.js';
import { startAutopilot } from './autopilot/autopilot.js';
import type { DiscoveredMembers, Identity, MemberNode, MemberOptions } from './options.js';

export interface Discovery {
  readonly identity: Identity;
  /** Call this once the node has started. `signal` cancels the lookups in progress. */
  start(node: MemberNode, connector: Connector, signal: AbortSignal): Autopilot;
}

/** Determines the node's id and address. Creates the storage if it is new, and leaves it closed. */
export async function prepareDiscovery(options: MemberOptions, members: DiscoveredMembers): Promise<Discovery> {
  const { discover: source, listen = defaultListen(source), settings } = members;
  const { resolver = { createDiscovery, findOwnAddress } } = members;
  const id = await readId(options, members.id);
  const own = await resolver.findOwnAddress(source, members.advertise ?? listen, options.logger);
  return {
    identity: { id, listen, advertise: () => own.address, adaptTls: (tls) => tlsForDiscovery(tls, source) },
    start(node, connector, signal) {
      const lookUp = resolver.createDiscovery(source, { listen, signal });
      return startAutopilot({
        ...settings,
        completeDiscovery: settings.completeDiscovery === true || isConstant(source),
        node,
        connector,
        random: options.tuning.random,
        label: options.label ?? hostname(),
        ephemeral: options.directory === undefined || options.scratch !== undefined,
        scratch: options.scratch,
        get address(): Address {
          return own.address;
        },
        async discover() {
          const found = await lookUp();
          await own.correct(found);
          return found;
        },
      });
    },
  };
}

/** Returns the stored id, or generates one. `given` may be left over from fixed peers, and must match the stored id. */
async function readId(options: MemberOptions, given?: NodeId): Promise<NodeId> {
  const { storage, clusterId, directory, names, tuning } = options;
  if (directory === undefined) return generateNodeId(tuning.random);
  const stored = await storedNodeId(storage, clusterId, generateNodeId(tuning.random));
  if (given === undefined || given === stored) return stored;
  throw new InvalidArgumentError(
    `${names.directory} ${directory} belongs to node ${stored}, not to node ${given}; ` +
      `with discovery, ids are generated and stored with the data, so remove ${names.id}`,
  );
}
