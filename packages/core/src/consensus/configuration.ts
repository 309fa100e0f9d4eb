import type { Address, Configuration, NodeId } from '../types.js';

export const emptyConfiguration: Configuration = {
  voters: [],
  outgoing: [],
  learners: [],
  addresses: {},
  stores: {},
  returning: [],
};

export function bootstrapConfiguration(members: Readonly<Record<NodeId, Address>>): Configuration {
  return { ...emptyConfiguration, voters: Object.keys(members).sort(), addresses: sortKeys(members) };
}

export function isVoter({ voters, outgoing }: Pick<Configuration, 'voters' | 'outgoing'>, id: NodeId): boolean {
  return voters.includes(id) || outgoing.includes(id);
}

/** All nodes that the log is replicated to. */
export function membersOf(configuration: Configuration): Set<NodeId> {
  return new Set([...configuration.voters, ...configuration.outgoing, ...configuration.learners]);
}

/**
 * Gives `next` the address, store ID and command names of exactly its members. An outgoing voter keeps those that it had
 * `before`: it counts until C(new), so the others must be able to reach it, and must notice if it loses its disk.
 */
export function withMemberRecords(before: Configuration, next: Configuration): Configuration {
  const members = membersOf(next);
  const recordsOf = (field: 'addresses' | 'stores' | 'commandNames'): Record<NodeId, string> =>
    Object.fromEntries([
      ...Object.entries(before[field] ?? {}).filter(([id]) => next.outgoing.includes(id)),
      ...Object.entries(next[field] ?? {}).filter(([id]) => members.has(id)),
    ]);
  const { commandNames: _, ...rest } = next;
  const commandNames = recordsOf('commandNames');
  return {
    ...rest,
    addresses: recordsOf('addresses'),
    stores: recordsOf('stores'),
    ...(Object.keys(commandNames).length > 0 && { commandNames }),
  };
}

/** The encoding is deterministic, so nodes that bootstrap with the same configuration have identical logs. */
export function encodeConfiguration(configuration: Configuration): Uint8Array {
  const { voters, outgoing, learners, addresses, stores, returning, clusterUuid, commandVersion } = configuration;
  const { commandNames = {} } = configuration;
  const text = JSON.stringify({
    voters,
    outgoing,
    learners,
    addresses: sortKeys(addresses),
    stores: sortKeys(stores),
    returning,
    // JSON.stringify omits these if they are undefined.
    clusterUuid,
    commandVersion,
    commandNames: Object.keys(commandNames).length === 0 ? undefined : sortKeys(commandNames),
  });
  return new TextEncoder().encode(text);
}

/** Throws if the data is not a valid configuration. */
export function decodeConfiguration(data: Uint8Array): Configuration {
  const value = entryFieldsOf(data);
  const configuration = {
    voters: idsOf(value['voters']),
    outgoing: idsOf(value['outgoing']),
    learners: idsOf(value['learners']),
    addresses: textsOf(value['addresses'], 'addresses'),
    stores: textsOf(value['stores'], 'stores'),
    returning: idsOf(value['returning'] ?? []),
    ...(typeof value['clusterUuid'] === 'string' ? { clusterUuid: value['clusterUuid'] } : {}),
    ...(Number.isSafeInteger(value['commandVersion']) ? { commandVersion: value['commandVersion'] as number } : {}),
    ...(value['commandNames'] === undefined ? {} : { commandNames: textsOf(value['commandNames'], 'commandNames') }),
  };
  const reason = validateConfiguration(configuration);
  if (reason !== undefined) throw new Error(`malformed configuration: ${reason}`);
  return configuration;
}

/** Adds fields that describe one entry, and that later configurations do not inherit. */
export function withEntryFields(data: Uint8Array, fields: object): Uint8Array {
  return new TextEncoder().encode(JSON.stringify({ ...entryFieldsOf(data), ...fields }));
}

export function entryFieldsOf(data: Uint8Array): Record<string, unknown> {
  return JSON.parse(new TextDecoder().decode(data)) as Record<string, unknown>;
}

export function validateConfiguration({ learners, returning }: Configuration): string | undefined {
  const other = returning.find((id) => !learners.includes(id));
  return other === undefined ? undefined : `node ${other} is listed as a returning voter but is not a learner`;
}

function idsOf(value: unknown): NodeId[] {
  if (!Array.isArray(value) || !value.every((id) => typeof id === 'string')) {
    throw new Error('malformed configuration: expected a list of node ids');
  }
  return [...new Set(value)].sort();
}

function textsOf(value: unknown, what: string): Record<NodeId, string> {
  if (typeof value !== 'object' || value === null || !Object.values(value).every((text) => typeof text === 'string')) {
    throw new Error(`malformed configuration: ${what} must map node ids to strings`);
  }
  return sortKeys(value as Record<NodeId, string>);
}

function sortKeys<T>(record: Readonly<Record<string, T>>): Record<string, T> {
  return Object.fromEntries(Object.entries(record).sort(([a], [b]) => (a < b ? -1 : 1)));
}
