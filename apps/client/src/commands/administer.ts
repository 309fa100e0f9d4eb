import type { Membership, MembershipChange, MembershipPreview } from '@raft/core';
import type { KvClient } from '@raft/kv';
import { shellQuote, UsageError } from '@raft/cli/internal';
import { exitCodeOfServers, exitCodes, serverFailure } from '../output/exit-codes.js';
import type { CommonOptions } from '../flags/options.js';
import { table } from '../output/print.js';
import type { Request } from '../flags/request.js';
import { result } from '../output/result.js';
import type { Result } from '../output/result.js';
import { waitForMembers } from './members-wait.js';
import { fetchStatuses, statusJson, statusTable } from './status.js';

export type AdministeredCluster = Pick<
  KvClient,
  'status' | 'members' | 'previewMembers' | 'changeMembers' | 'transferLeadership' | 'snapshot' | 'configure'
>;

/** Default timeout for a membership change, which waits for new voters to catch up, and for `members wait`. */
const changeTimeoutMs = 60_000;
const snapshotTimeoutMs = 600_000;

export async function members(
  request: Extract<Request, { command: 'members' }>,
  client: AdministeredCluster,
  options: CommonOptions,
  note: (text: string) => void,
): Promise<Result> {
  const { expected, failIfBehind, allowUnreachable } = request;
  if (request.action === 'list') return membershipResult(await client.members(), options);
  const timeoutMs = options.isTimeoutGiven ? options.timeoutMs : changeTimeoutMs;
  if (request.action === 'wait') return waitForMembers(client, options, timeoutMs);
  const change = await adaptChange(request.change, client, note);
  if (request.dryRun) {
    const preview = await client.previewMembers(change, { expected });
    return result(options, describePreview(preview), previewJson(preview));
  }
  const changed = await client.changeMembers(change, { expected, failIfBehind, allowUnreachable, timeoutMs });
  return membershipResult(changed, options);
}

/**
 * Adapts a change to the current members: adding a voter at another address moves it. Throws {@link UsageError} for a
 * new node without an address, which nobody could reach.
 */
async function adaptChange(
  change: MembershipChange,
  client: AdministeredCluster,
  note: (text: string) => void,
): Promise<MembershipChange> {
  const { add = [], learners = [], addresses = {} } = change;
  // Fetched for every change: without a leader this fails sooner than the change, whose timeout is longer.
  const now = await client.members();
  if (add.length === 0 && Object.keys(addresses).length === 0) return change;
  const isMember = (id: string): boolean => [...now.voters, ...now.outgoing, ...now.learners].includes(id);
  const isNew = (id: string): boolean => addresses[id] !== undefined && (add.includes(id) || learners.includes(id));
  const unknown = [...add, ...Object.keys(addresses)].find((id) => !isMember(id) && !isNew(id));
  if (unknown !== undefined) {
    const address = addresses[unknown] ?? 'HOST:PORT';
    throw new UsageError(
      `node ${unknown} is not a member; add it with: members add ${shellQuote(`${unknown}=${address}`)}`,
    );
  }
  for (const [id, address] of Object.entries(addresses)) {
    const before = now.addresses[id];
    if (isNew(id) && isMember(id) && before !== undefined && before !== address) {
      note(`node ${id} is already a member at ${before}; moving it to ${address}`);
    }
  }
  return { ...change, add: add.filter((id) => !now.voters.includes(id)) };
}

function membershipResult(membership: Membership, options: CommonOptions): Result {
  const { index, voters, learners, outgoing, addresses } = membership;
  const role = (id: string): string => {
    if (learners.includes(id)) return 'learner';
    if (!voters.includes(id)) return 'voter, leaving';
    return outgoing.length > 0 && !outgoing.includes(id) ? 'voter, joining' : 'voter';
  };
  const ids = [...new Set([...voters, ...outgoing, ...learners])];
  const rows = ids.map((id) => [id, role(id), addresses[id] ?? '-']);
  const text = [
    ...table([['ID', 'ROLE', 'ADDRESS'], ...rows]),
    `index ${index} (pass as --expected in the next change)`,
  ];
  return result(options, `${text.join('\n')}\n`, { membership });
}

function describePreview({ before, after, joint, behind }: MembershipPreview): string {
  const side = (name: string, { voters, learners, quorum }: MembershipPreview['before']): string[] => [
    ...[name, String(quorum), `${voters.length}: ${voters.join(', ')}`, learners.join(', ') || '-'],
  ];
  const lines = table([['', 'QUORUM', 'VOTERS', 'LEARNERS'], side('before', before), side('after', after)]);
  lines.push(joint ? 'uses joint consensus, which requires both majorities' : 'applied in one step');
  for (const { id, lag } of behind) {
    lines.push(
      `node ${id} ${lag === undefined ? 'has never responded' : `is ${lag} entries behind`} and must catch up first`,
    );
  }
  return `${lines.join('\n')}\nnothing was changed\n`;
}

function previewJson(preview: MembershipPreview): unknown {
  return { ...preview, behind: preview.behind.map(({ id, lag }) => ({ id, lag: lag ?? null })) };
}

export async function transferLeader(
  target: string | undefined,
  client: AdministeredCluster,
  options: CommonOptions,
): Promise<Result> {
  await client.transferLeadership(target);
  return result(options, 'ok\n', { done: true });
}

/** Takes a snapshot on one server, or on all members. */
export async function snapshot(
  server: string | undefined,
  client: AdministeredCluster,
  options: CommonOptions,
): Promise<Result> {
  const timeoutMs = options.isTimeoutGiven ? options.timeoutMs : snapshotTimeoutMs;
  const asked = await addressesOf(server, client, options);
  const taken = await Promise.all(
    asked.map(async (address) => {
      try {
        return { address, ...(await client.snapshot(address, { timeoutMs })) };
      } catch (error) {
        return { address, ...serverFailure(error) };
      }
    }),
  );
  const rows = taken.map((one) =>
    'error' in one ? [one.address, '-', one.error] : [one.address, String(one.index), 'ok'],
  );
  const text = `${table([['ADDRESS', 'INDEX', 'OUTCOME'], ...rows]).join('\n')}\n`;
  return result(options, text, { snapshots: taken }, exitCodeOfServers(taken));
}

/**
 * Resolves a node ID or an address to a server address, or returns all addresses if `server` is undefined. Throws
 * {@link UsageError} for an unknown node.
 */
export async function addressesOf(
  server: string | undefined,
  client: AdministeredCluster,
  options: CommonOptions,
): Promise<readonly string[]> {
  if (server !== undefined && options.addresses.includes(server)) return [server];
  const responses = await fetchStatuses(options.addresses, client, server);
  if (server === undefined) return responses.map(({ address }) => address);
  const responded = responses.flatMap((response) => ('status' in response ? [response] : []));
  const itself = responded.find((response) => response.status.id === server)?.address;
  const inMembership = responded
    .map((response) => response.status.membership.addresses)
    .find((addresses) => Object.hasOwn(addresses, server))?.[server];
  // An ID such as web:1 looks like an address, so the members take precedence.
  const address = itself ?? inMembership ?? (server.includes(':') ? server : undefined);
  if (address === undefined) {
    throw new UsageError(
      `no reachable server knows the address of node ${server}; use an ID from "members list", or a host:port`,
    );
  }
  return [address];
}

export async function status(client: AdministeredCluster, options: CommonOptions): Promise<Result> {
  const responses = await fetchStatuses(options.addresses, client);
  const anyone = responses.some((response) => 'status' in response);
  return result(
    options,
    `${statusTable(responses)}\n`,
    statusJson(responses),
    anyone ? exitCodes.done : exitCodes.failed,
  );
}
