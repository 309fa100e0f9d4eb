import { RaftError } from '@raft/core';
import type { KvClient, KvStatus } from '@raft/kv';
import { oneLine } from '@raft/cli/internal';
import { table } from '../output/print.js';

/** The status of one server, or the error of the request. */
export type StatusResponse =
  | { readonly address: string; readonly status: KvStatus }
  | { readonly address: string; readonly error: string; readonly isRejection?: boolean };

/** Fetches the status of the named servers, and then of the other members that they report. */
export async function fetchStatuses(
  addresses: readonly string[],
  client: Pick<KvClient, 'status'>,
): Promise<StatusResponse[]> {
  const named = await Promise.all(addresses.map(async (address) => ask(address, client)));
  // A server may have another address in the membership than the one in `--peers`.
  const known = new Set(named.map((response) => ('status' in response ? response.status.id : undefined)));
  // A server that was removed, or lags, may remember members that have left since.
  const memberships = named.flatMap((response) => ('status' in response ? [response.status.membership] : []));
  const latestIndex = Math.max(...memberships.map(({ index }) => index));
  const reported = memberships
    .flatMap(({ index, addresses: members }) => (index === latestIndex ? Object.entries(members) : []))
    .flatMap(([id, address]) => (known.has(id) ? [] : [address]));
  const others = [...new Set(reported)].filter((address) => !addresses.includes(address));
  const more = await Promise.all(others.map(async (address) => ask(address, client)));
  return [...named, ...more.filter((response) => !('status' in response) || !known.has(response.status.id))];
}

/** Timeout for the status requests that diagnose a failure. */
const diagnosisTimeoutMs = 500;

/**
 * Uses the status of the reachable servers to explain a failure: they have no leader, or were removed. Returns
 * undefined if neither applies.
 */
export async function explainNoLeader(
  addresses: readonly string[],
  client: Pick<KvClient, 'status'>,
): Promise<string | undefined> {
  const responses = await Promise.all(addresses.map(async (address) => ask(address, client, diagnosisTimeoutMs)));
  const statuses = responses.flatMap((response) => ('status' in response ? [response.status] : []));
  const members = statuses.filter(({ removed }) => !removed);
  if (members.some(({ leaderId }) => leaderId !== undefined) || statuses.length === 0) return undefined;
  const ids = statuses.map(({ id }) => id).join(', ');
  if (members.length > 0 && members.every(({ membership }) => membership.voters.length === 0)) {
    return `${statuses.length > 1 ? `nodes ${ids} are` : `node ${ids} is`} not part of a cluster yet; see the server log for the reason and the fix`;
  }
  if (members.length > 0) return 'no known leader; see the server logs for which votes are missing';
  return `${statuses.length > 1 ? `nodes ${ids} were` : `node ${ids} was`} removed from the cluster; pass the current members in --peers`;
}

async function ask(address: string, client: Pick<KvClient, 'status'>, timeoutMs?: number): Promise<StatusResponse> {
  try {
    return { address, status: await client.status(address, { timeoutMs }) };
  } catch (error) {
    const isRejection = error instanceof RaftError && error.code === 'RAFT_UNAUTHENTICATED';
    return { address, error: error instanceof Error ? error.message : String(error), isRejection };
  }
}

/** Synced writes that take longer than this are reported, in milliseconds. */
const slowWriteMs = 100;

/** Formats one row per server, in order. Errors and slow-disk warnings follow the row without widening columns. */
export function statusTable(responses: readonly StatusResponse[]): string {
  const head = ['ADDRESS', 'ID', 'ROLE', 'TERM', 'LEADER', 'COMMIT', 'APPLIED', 'LOG', 'SNAPSHOT', 'LAG', 'VERSION'];
  const lags = lagsOf(responses);
  const [first = '', ...rows] = table([head, ...responses.map((response) => row(response, lags))]);
  const remarks = responses.map((response) => {
    if ('error' in response) return `  ${oneLine(response.error)}`;
    const { writeMs = 0 } = response.status;
    return writeMs < slowWriteMs ? '' : `  slow disk: a write takes ${Math.round(writeMs)} ms`;
  });
  return [first, ...rows.map((line, at) => `${line}${remarks[at]}`)].join('\n');
}

/** Returns each follower's lag in entries, as reported by the leader with the highest term. */
function lagsOf(responses: readonly StatusResponse[]): ReadonlyMap<string, number> {
  const leaders = responses.flatMap((response) =>
    'status' in response && response.status.role === 'leader' ? [response.status] : [],
  );
  const [leader] = leaders.toSorted((a, b) => b.term - a.term);
  return new Map(leader?.peers.map(({ id, matchIndex }) => [id, leader.lastIndex - matchIndex]));
}

function row(response: StatusResponse, lags: ReadonlyMap<string, number>): string[] {
  if ('error' in response) return [response.address, '-', response.isRejection === true ? 'refused' : 'unreachable'];
  const { address, status } = response;
  return [
    ...[address, status.id, status.role, String(status.term), status.leaderId ?? '-'],
    ...[String(status.commitIndex), String(status.appliedIndex), `${status.firstIndex}-${status.lastIndex}`],
    ...[String(status.snapshotIndex), String(lags.get(status.id) ?? '-'), status.version],
  ];
}

export function statusJson(responses: readonly StatusResponse[]): unknown {
  return {
    nodes: responses.map((response) => {
      if ('error' in response) return { address: response.address, error: response.error };
      return { address: response.address, ...response.status, leaderId: response.status.leaderId ?? null };
    }),
  };
}
