import type { NodeId } from '../../../types.js';
import type { Candidate, Leader, RaftState } from '../../state.js';
import { isApplySlow } from './apply-health.js';
import { isDiskSlow } from './disk-health.js';
import { hasCaughtUp } from '../../followers.js';

// Priorities let operators prefer some nodes as leaders, on a best-effort basis. A leader transfers leadership to a
// higher-priority voter that has caught up, and a node with priority 0 leads only if no other voter can. A leader that
// stops or is removed names such a node as its successor only if the other voters are too far behind to win.

/** How many times a node with priority 0 asks for a leader before it campaigns. This takes four election timeouts. */
const LEADER_QUERIES = 2;

/** A node whose state machine is stalled or rebuilding behaves as if its priority were 0. */
export function leavesCampaignToOthers({ apply, attempts, options }: RaftState): boolean {
  return (options.priority === 0 || apply.isStalled || apply.isRebuilding) && attempts.leaderQueries < LEADER_QUERIES;
}

/**
 * The priority that this node reports to its leader; 0 while it could not take over. A slow node uses priority 0
 * instead of a dedicated flag, because leaders of every release understand priorities.
 */
export function reportedPriority(state: RaftState, canCampaign: boolean): number {
  const isSlow = isDiskSlow(state) || state.disk.lag.declinesToLead(state.now) || isApplySlow(state);
  return canCampaign && !isSlow ? state.options.priority : 0;
}

export function victoryReason({ candidate, options }: Candidate): string {
  return options.priority > 0 || candidate.isTransfer
    ? 'won the election'
    : 'won the election despite priority 0, because no other voter was elected';
}

/** Backs off exponentially after each failed transfer, because proposals are blocked during a transfer. */
export function schedulePriorityTransfer({ attempts, leader, now, options }: Leader): void {
  leader.priorityCheckAt = now + 4 * 2 ** Math.min(attempts.priorityTransfers, 5) * options.electionTimeoutMs.max;
}

export function preferredLeader(state: Leader): NodeId | undefined {
  if (state.transfer !== undefined || state.now < state.leader.priorityCheckAt) return undefined;
  let best: { readonly id: NodeId; readonly priority: number } | undefined;
  for (const id of state.configuration.voters) {
    const priority = state.leader.progress.get(id)?.priority ?? 0;
    if (priority > (best?.priority ?? state.options.priority) && hasCaughtUp(state, id)) best = { id, priority };
  }
  if (best === undefined) return undefined;
  state.attempts.priorityTransfers++;
  schedulePriorityTransfer(state);
  return best.id;
}
