import { RaftError } from '@raft/core';
import type { KvClient, KvStatus } from '@raft/kv';
import { table } from '../output/print.js';

/** The status of one server, or the error of the request. */
export type Answer =
  | { readonly address: string; readonly status: KvStatus }
  | { readonly address: string; readonly error: string; readonly isRejection?: boolean };

/** Fetches the status of the named servers, and then of the other members that they report. */
export async function askAll(addresses: readonly string[], client: Pick<KvClient, 'status'>): Promise<Answer[]> {
  const named = await Promise.all(addresses.map(async (address) => ask(address, client)));
  // A server may have another address in the membership than the one in `--peers`.
  const known = new Set(named.map((answer) => ('status' in answer ? answer.status.id : undefined)));
  // A server that was removed, or lags, may remember members that have left since.
  const memberships = named.flatMap((answer) => ('status' in answer ? [answer.status.membership] : []));
  const latestIndex = Math.max(...memberships.map(({ index }) => index));
  const reported = memberships
    .flatMap(({ index, addresses: members }) => (index === latestIndex ? Object.entries(members) : []))
    .flatMap(([id, address]) => (known.has(id) ? [] : [address]));
  const others = [...new Set(reported)].filter((address) => !addresses.includes(address));
  const more = await Promise.all(others.map(async (address) => ask(address, client)));
  return [...named, ...more.filter((answer) => !('status' in answer) || !known.has(answer.status.id))];
}

/** Milliseconds for the status that explains a failure. */
const lastAnswerMs = 500;

/**
 * Uses the status of the reachable servers to explain a failure: they have no leader, or were removed. Returns
 * undefined if neither applies.
 */
export async function explainNoLeader(
  addresses: readonly string[],
  client: Pick<KvClient, 'status'>,
): Promise<string | undefined> {
  const answers = await Promise.all(addresses.map(async (address) => ask(address, client, lastAnswerMs)));
  const statuses = answers.flatMap((answer) => ('status' in answer ? [answer.status] : []));
  const members = statuses.filter(({ removed }) => !removed);
  if (members.some(({ leaderId }) => leaderId !== undefined) || statuses.length === 0) return undefined;
  const ids = statuses.map(({ id }) => id).join(', ');
  if (members.length > 0 && members.every(({ membership }) => membership.voters.length === 0)) {
    return `${statuses.length > 1 ? `nodes ${ids} take` : `node ${ids} takes`} part in no cluster yet: the log there says why, and how to add it to one`;
  }
  if (members.length > 0) return "no leader is known: the servers' logs say whose vote is missing";
  return `${statuses.length > 1 ? `nodes ${ids} were` : `node ${ids} was`} removed from the cluster: name its members with --peers`;
}

async function ask(address: string, client: Pick<KvClient, 'status'>, timeoutMs?: number): Promise<Answer> {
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
export function statusTable(answers: readonly Answer[]): string {
  const head = ['ADDRESS', 'ID', 'ROLE', 'TERM', 'LEADER', 'COMMIT', 'APPLIED', 'LOG', 'SNAPSHOT', 'LAG', 'VERSION'];
  const lags = lagsOf(answers);
  const [first = '', ...rows] = table([head, ...answers.map((answer) => row(answer, lags))]);
  const remarks = answers.map((answer) => {
    if ('error' in answer) return `  ${answer.error}`;
    const { writeMs = 0 } = answer.status;
    return writeMs < slowWriteMs ? '' : `  slow disk: a write takes ${Math.round(writeMs)} ms`;
  });
  return [first, ...rows.map((line, at) => `${line}${remarks[at]}`)].join('\n');
}

/** Returns each follower's lag in entries, as reported by the leader with the highest term. */
function lagsOf(answers: readonly Answer[]): ReadonlyMap<string, number> {
  const leaders = answers.flatMap((answer) =>
    'status' in answer && answer.status.role === 'leader' ? [answer.status] : [],
  );
  const [leader] = leaders.toSorted((a, b) => b.term - a.term);
  return new Map(leader?.peers.map(({ id, matchIndex }) => [id, leader.lastIndex - matchIndex]));
}

function row(answer: Answer, lags: ReadonlyMap<string, number>): string[] {
  if ('error' in answer) return [answer.address, '-', answer.isRejection === true ? 'refused' : 'unreachable'];
  const { address, status } = answer;
  return [
    ...[address, status.id, status.role, String(status.term), status.leaderId ?? '-'],
    ...[String(status.commitIndex), String(status.appliedIndex), `${status.firstIndex}-${status.lastIndex}`],
    ...[String(status.snapshotIndex), String(lags.get(status.id) ?? '-'), status.version],
  ];
}

export function statusJson(answers: readonly Answer[]): unknown {
  return {
    nodes: answers.map((answer) => {
      if ('error' in answer) return { address: answer.address, error: answer.error };
      return { address: answer.address, ...answer.status, leaderId: answer.status.leaderId ?? null };
    }),
  };
}
