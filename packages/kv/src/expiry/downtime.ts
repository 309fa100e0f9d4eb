import type { AttachContext, NodeStatus } from '@raft/core';
import { firstVersion, internalsOf } from '@raft/core/internal';
import { afterRestart, deadlineVersion, type Expirations } from '../state-machine/expirations.js';
import { encodeTick } from './commands.js';
import type { Deadlines } from './deadlines.js';

/** Covers the replay of a long log. */
const TIMEOUT_MS = 3_600_000;

/**
 * If this node is the only voter, reports its start in the log, so that keys age by its downtime (`Expirations.restart`).
 * Call it from `attach`, before any other command is proposed. The promise never rejects.
 *
 * Several voters never do this. A clock that is ahead looks exactly like downtime, and the ticks before and after a stop
 * could come from different clocks.
 */
export function recordDowntime(
  expirations: Expirations,
  deadlines: Deadlines,
  { node, clock, logger }: AttachContext,
  detached: AbortSignal,
): Promise<void> | undefined {
  if (clock.wallNow === undefined) return undefined;
  const { appliedIndex, commandVersion = 0, lastIndex, membership } = node.status() as Partial<NodeStatus>;
  if (membership === undefined || firstVersion(commandVersion) < deadlineVersion) return undefined;
  const { voters, outgoing } = membership;
  if (!voters.includes(node.id) || [...voters, ...outgoing].some((id) => id !== node.id)) return undefined;
  if (appliedIndex === lastIndex && expirations.size === 0) return undefined;

  // Learners may have founded a successor cluster, which has not been down.
  const replaced = new AbortController();
  const unsubscribe = node.on('role', () => {
    const { leaderId = node.id } = node.status() as NodeStatus;
    if (leaderId === node.id) return;
    deadlines.started = undefined;
    replaced.abort();
  });
  const signal = AbortSignal.any([detached, replaced.signal]);
  const internals = internalsOf(node);
  // The time of the replay counts too, but only the hold ensures that no renewal gets into the log meanwhile.
  if (internals !== undefined) deadlines.started = { lastIndex: lastIndex!, at: clock.now() };
  const recorded = node
    .propose(encodeTick(afterRestart, 0, clock), { signal, timeoutMs: TIMEOUT_MS, shed: false, retry: false })
    .then(
      () => {},
      (error: unknown) => {
        if (signal.aborted) return;
        const message = `failed to record the downtime, so keys may outlast their TTLs by that time: ${String(error)}`;
        /**
         * @event downtime_not_recorded The only voter could not write to its log when it started, so its keys outlast
         * their TTLs by [its downtime](docs/coordination/key-value-store.md#while-the-cluster-is-down).
         */
        logger('warn', message, { event: 'downtime_not_recorded', error });
      },
    )
    .finally(() => {
      unsubscribe();
      deadlines.started = undefined;
    });
  internals?.holdCalls(recorded);
  return recorded;
}
