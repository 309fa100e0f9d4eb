import { setTimeout as sleep } from 'node:timers/promises';
import { AbortedError, ChannelError, RaftError } from '@raft/core';
import { unreadyMembers } from '@raft/core/internal';
import type { ReadinessBaseline, UnreadyMember } from '@raft/core/internal';
import type { KvClient, KvStatus } from '@raft/kv';
import { oneLine } from '@raft/cli/internal';
import { shortReason } from '../connection/transports.js';
import type { CommonOptions } from '../flags/options.js';
import { exitCodes } from '../output/exit-codes.js';
import { result } from '../output/result.js';
import type { Result } from '../output/result.js';

const pollIntervalMs = 200;
/** Bounds for the timeout of one request. The lower one lets the last poll report real reasons instead of timeouts. */
const requestTimeoutMs = { min: 1000, max: 5000 };

type AddressedStatus = KvStatus & { readonly address: string };

/** Runs `members wait`. */
export async function waitForMembers(
  client: Pick<KvClient, 'status'>,
  options: Pick<CommonOptions, 'addresses' | 'output'>,
  timeoutMs: number,
): Promise<Result> {
  const deadline = performance.now() + timeoutMs;
  const poller = new Poller(client, options.addresses, deadline);
  let earlier: ReadinessBaseline | undefined;
  for (;;) {
    const statuses = await poller.poll();
    const { unready, baseline } = unreadyMembers(statuses, earlier);
    const leader = leaderOf(statuses);
    if (unready.length === 0 && leader !== undefined) return ready(leader, options);
    // Waiting does not upgrade a member.
    const tooOld = poller.tooOld(leader);
    if (tooOld.length > 0) return notReady(tooOld, 'not ready', options);
    const leftMs = deadline - performance.now();
    if (leftMs <= 0)
      return notReady(
        unready.map((one) => poller.explain(one)),
        `not ready after ${timeoutMs / 1000} s`,
        options,
      );
    earlier = baseline;
    await sleep(Math.min(pollIntervalMs, leftMs));
  }
}

function ready({ id, membership }: KvStatus, options: Pick<CommonOptions, 'output'>): Result {
  const voters = membership.voters.length;
  const faultTolerance = Math.floor((voters - 1) / 2);
  const text =
    faultTolerance > 0
      ? `${faultTolerance} of the ${voters} voters may be down`
      : `stopping ${voters === 1 ? 'the only voter' : 'one of the 2 voters'} pauses the cluster`;
  const json = { ready: true, leaderId: id, voters, faultTolerance, unready: [] };
  return result(options, `all members are ready; ${text}\n`, json);
}

function notReady(unready: readonly UnreadyMember[], heading: string, options: Pick<CommonOptions, 'output'>): Result {
  const lines = [`${heading}:`, ...unready.map(({ message }) => `  ${oneLine(message)}`)];
  const json = { ready: false, unready: unready.map((one) => ({ id: null, ...one })) };
  return result(options, `${lines.join('\n')}\n`, json, exitCodes.failed);
}

function leaderOf(statuses: readonly AddressedStatus[]): AddressedStatus | undefined {
  return statuses
    .filter(({ role }) => role === 'leader')
    .toSorted((a, b) => a.term - b.term)
    .at(-1);
}

/** Fetches the statuses of the servers in `--peers`, and of the members that they name. */
class Poller {
  readonly #client: Pick<KvClient, 'status'>;
  readonly #given: readonly string[];
  readonly #deadline: number;
  /** The latest membership seen. It is kept between polls, because the only working entry of `--peers` may restart. */
  #membership: KvStatus['membership'] | undefined;
  /** The failures of the latest poll, by address. */
  readonly #errors = new Map<string, RaftError>();

  constructor(client: Pick<KvClient, 'status'>, given: readonly string[], deadline: number) {
    this.#client = client;
    this.#given = given;
    this.#deadline = deadline;
  }

  /** Returns the statuses in the order that `unreadyMembers` needs. Throws if more polls cannot help. */
  async poll(): Promise<AddressedStatus[]> {
    this.#errors.clear();
    const statuses = await this.#askAll();
    const errors = [...this.#errors.values()];
    if (statuses.length === 0 && errors.every(({ code }) => code === 'RAFT_UNAUTHENTICATED')) throw errors[0]!;
    const leader = leaderOf(statuses);
    if (leader === undefined) return statuses;
    const latest = await this.#ask(leader.address);
    // Only the status that was read last may count as the leader's.
    return latest?.id === leader.id ? [...statuses, latest] : statuses.filter(({ id }) => id !== leader.id);
  }

  /** Lists the members whose release the handshake has refused. Without a leader, any server may be a member. */
  tooOld(leader: KvStatus | undefined): UnreadyMember[] {
    return [...this.#errors]
      .filter(([, error]) => error instanceof ChannelError && error.failure === 'tooOld')
      .filter(([address]) => leader === undefined || Object.values(leader.membership.addresses).includes(address))
      .map(([address]) => ({
        reason: 'too_old',
        message: `${address} is too old for a rolling upgrade; stop all members, and upgrade them together`,
      }));
  }

  /** Adds the error of the request to the message about an unreachable member. */
  explain(member: UnreadyMember): UnreadyMember {
    const address = member.reason === 'unreachable' ? this.#membership?.addresses[member.id ?? ''] : undefined;
    if (address === undefined) return member;
    const error = this.#errors.get(address);
    const cause = error === undefined ? 'another node responds there' : shortReason(error, address);
    return { ...member, message: `${member.message} at ${address}: ${cause}` };
  }

  /** Once all members have responded, waits only briefly for other addresses, because a stale one may never respond. */
  async #askAll(): Promise<AddressedStatus[]> {
    const statuses: AddressedStatus[] = [];
    const asked = new Set<string>();
    const done = new AbortController();
    let grace: NodeJS.Timeout | undefined;
    const askNew = async (): Promise<void> => {
      const known = new Set([...this.#given, ...Object.values(this.#membership?.addresses ?? {})]);
      const addresses = [...known].filter((address) => !asked.has(address));
      for (const address of addresses) asked.add(address);
      await Promise.all(addresses.map(askOne));
    };
    const askOne = async (address: string): Promise<void> => {
      const status = await this.#ask(address, done.signal);
      if (status === undefined) return;
      statuses.push(status);
      if (hasAllMembers(statuses)) grace ??= setTimeout(() => done.abort(), pollIntervalMs);
      await askNew();
    };
    try {
      await askNew();
    } finally {
      clearTimeout(grace);
      done.abort();
    }
    return statuses;
  }

  async #ask(address: string, signal?: AbortSignal): Promise<AddressedStatus | undefined> {
    const leftMs = Math.ceil(this.#deadline - performance.now());
    const timeoutMs = Math.min(requestTimeoutMs.max, Math.max(requestTimeoutMs.min, leftMs));
    try {
      const status = await this.#client.status(address, { timeoutMs, signal });
      // A leader's membership replaces one with a higher index, which may never have been committed.
      if (status.role === 'leader' || status.membership.index > (this.#membership?.index ?? 0))
        this.#membership = status.membership;
      return { ...status, address };
    } catch (error) {
      if (signal?.aborted === true) return undefined;
      // An aborted request means that the client was closed, as by Ctrl-C at the prompt.
      if (!(error instanceof RaftError) || error instanceof AbortedError) throw error;
      this.#errors.set(address, error);
      return undefined;
    }
  }
}

function hasAllMembers(statuses: readonly AddressedStatus[]): boolean {
  const leader = leaderOf(statuses);
  if (leader === undefined) return false;
  const { voters, outgoing, learners } = leader.membership;
  return [...voters, ...outgoing, ...learners].every((id) => statuses.some((status) => status.id === id));
}
