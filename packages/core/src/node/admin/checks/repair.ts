import { AbortedError, InvalidArgumentError, TimeoutError } from '../../../errors.js';
import type { NodeId } from '../../../types.js';
import { describeThrown } from '../../../util/thrown.js';
import type { CallOptions, CheckResult } from '../../api.js';
import { runTask } from '../../calls/task.js';
import type { Task } from '../../calls/task.js';
import type { Checks, ChecksHost } from './check.js';
import { listNodes } from './findings.js';

/** Covers two checks, and a snapshot transfer for each member that differs. */
const DEFAULT_TIMEOUT_MS = 300_000;

type RepairHost = Pick<ChecksHost, 'options' | 'raft' | 'calls' | 'members'> & { readonly checks: Checks };

/**
 * Runs a check, has each member that differs from the leader load the leader's state, and checks again. Those members keep their
 * logs and votes. Calls through a member wait while it is loading.
 */
export function repair(
  host: RepairHost,
  { timeoutMs = DEFAULT_TIMEOUT_MS, signal }: CallOptions,
): Promise<CheckResult> {
  const { options, raft, calls, members, checks } = host;
  let maybeDone = false;

  const work = async (task: Task): Promise<CheckResult> => {
    const check = (): Promise<CheckResult> =>
      checks.run({ timeoutMs: (task.deadline - options.clock.now()) / 2, signal: task.signal });
    // The operator may have chosen the leader for its state, so a successor must not take its place.
    const chosen = raft.leaderId;
    const before = await check();
    if (!before.members.some(({ status }) => status === 'differs')) return { ...before, repaired: [] };
    const { leaderId, term } = raft;
    if (leaderId === undefined || leaderId !== (chosen ?? leaderId))
      throw new AbortedError('cannot repair: the leader changed during the check; try again');
    const repaired = membersToRepair(before, leaderId);
    maybeDone = true;
    task.markStarted();
    for (const id of repaired) {
      const outcome = await members.call(id, { type: 'reload', term, index: before.index }, task);
      if (outcome.kind === 'result') continue;
      const reason = outcome.kind === 'error' ? outcome.error.message : 'it does not respond';
      const Failure =
        outcome.kind === 'error' && !(outcome.error instanceof TimeoutError) ? AbortedError : TimeoutError;
      throw new Failure(`cannot repair node ${id}: ${reason}`, { maybeDone });
    }
    const after = await check().catch((cause: unknown) => {
      const message = `repaired ${listNodes(repaired)}, but the check afterward failed: ${describeThrown(cause)}`;
      throw new AbortedError(message, { cause, maybeDone });
    });
    return { ...after, repaired };
  };
  const expired = (why: string): AbortedError | TimeoutError =>
    why === 'abort'
      ? new AbortedError('the repair was aborted', { maybeDone })
      : new TimeoutError('the repair did not finish in time', { maybeDone });
  return runTask(calls, { timeoutMs, signal }, expired, work);
}

/** Throws if the leader's state may be the wrong one to keep, because a repair discards all others. */
function membersToRepair({ members }: CheckResult, leaderId: NodeId): NodeId[] {
  const having = (digest: string | undefined): NodeId[] =>
    members.filter((member) => member.digest === digest).map(({ id }) => id);
  const leader = members.find(({ id }) => id === leaderId);
  if (leader?.digest === undefined) {
    throw new InvalidArgumentError(
      `cannot repair: the leader, node ${leaderId}, was not checked (${leader?.reason ?? 'it is being removed'})`,
    );
  }
  const others = members.filter(({ digest }) => digest !== undefined && digest !== leader.digest);
  const [rivals = []] = others.map(({ digest }) => having(digest)).toSorted((a, b) => b.length - a.length);
  if (rivals.length > having(leader.digest).length) {
    throw new InvalidArgumentError(
      `cannot repair: ${listNodes(rivals)} agree with each other, but not with the leader, node ${leaderId}; if their state is the right one, make one of them the leader with "raft-client transfer-leader" or transferLeadership(), and repair again, which discards the writes that only the other members have; if the leader has the right state, replace their storage one at a time; see docs/operations/backups.md#check-and-repair-replicas`,
    );
  }
  const unchecked = having(undefined);
  if (rivals.length + unchecked.length > members.length / 2) {
    throw new InvalidArgumentError(
      `cannot repair: ${listNodes(unchecked)} could not be checked, so most members may disagree with the leader, node ${leaderId}; start or remove the missing members, and repair again`,
    );
  }
  return others.map(({ id }) => id);
}
