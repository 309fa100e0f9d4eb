import { type CallOptions, ChannelError, type CheckResult, RaftError, TimeoutError } from '@raft/core';
import { calleeTimeoutMs, checkTimeout } from '@raft/core/internal';
import { protoRequest } from '../wire/request.js';
import type { Dispatcher } from './dispatcher.js';
import { statusRequest } from './request.js';

const defaultTimeoutMs = 60_000;
const checkRequest = { type: 'check', encode: protoRequest({ check: {} }), kind: 'read' } as const;

/** After these errors another server may succeed. A server that predates checks refuses the request. */
const serverErrors: ReadonlySet<string> = new Set([
  'RAFT_CHANNEL_LOST',
  'RAFT_CHANNEL_REFUSED',
  'RAFT_NODE_STOPPED',
  'RAFT_NOT_LEADER',
  'RAFT_TIMEOUT',
]);

/**
 * Asks one member to run the check. Each member gets one attempt, starting with the leader. The usual retry policy
 * would restart a long check halfway through its timeout, and retry servers that do not support checks until the
 * deadline.
 */
export async function runCheck(
  dispatcher: Dispatcher<never>,
  { timeoutMs = defaultTimeoutMs, signal }: CallOptions,
): Promise<CheckResult> {
  checkTimeout(timeoutMs);
  const { clock } = dispatcher.options;
  const deadline = clock.now() + timeoutMs;
  const serverDeadline = clock.now() + calleeTimeoutMs(timeoutMs);
  const reasons: string[] = [];
  const skip = (address: string, error: unknown): undefined => {
    if (!(error instanceof RaftError) || !serverErrors.has(error.code)) throw error;
    reasons.push(`${address}: ${error.message}`);
    return undefined;
  };

  const statusOptions = { timeoutMs: Math.min(dispatcher.options.timeoutMs, timeoutMs / 4), signal };
  const members = await findMembers(dispatcher, statusOptions, skip);
  for (const address of members) {
    const options = { timeoutMs: Math.max(1, deadline - clock.now()), signal };
    const answer = await dispatcher.callServer(address, checkRequest, options).catch((error) => skip(address, error));
    if (answer !== undefined) return answer.result;
    if (clock.now() >= serverDeadline) break;
  }
  const details = reasons.join('; ') || 'no server is a member of a cluster';
  if (members.length === 0 || clock.now() >= serverDeadline)
    throw new TimeoutError(`the check was not run: ${details}`);
  throw new ChannelError(
    'RAFT_CHANNEL_REFUSED',
    `no server ran the consistency check (the servers may need an upgrade): ${details}`,
    'no',
  );
}

/** Returns the addresses of the members that respond, including those that the configured servers name. */
async function findMembers(
  dispatcher: Dispatcher<never>,
  options: CallOptions,
  skip: (address: string, error: unknown) => undefined,
): Promise<readonly string[]> {
  const asked = new Set<string>();
  const found: string[] = [];
  const ask = async (address: string): Promise<void> => {
    if (asked.has(address)) return;
    asked.add(address);
    const answer = await dispatcher.callServer(address, statusRequest, options).catch((error) => skip(address, error));
    if (answer === undefined) return;
    const { id, role, removed, membership } = answer.status;
    const { voters, learners, outgoing } = membership;
    dispatcher.servers.learn(membership);
    if (role === 'leader') found.unshift(address);
    else if (!removed && [...voters, ...learners, ...outgoing].includes(id)) found.push(address);
  };
  for (let round = 0; round < 2; round++) await Promise.all(dispatcher.servers.addresses.map(ask));
  return found;
}
