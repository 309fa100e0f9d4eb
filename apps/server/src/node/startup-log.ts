import type { Logger } from '@raft/core';
import type { MonitoredNode } from '@raft/monitor';
import { Readiness } from '@raft/monitor/internal';

const checkIntervalMs = 200;
/** Milliseconds between two log lines about the progress of the replay. */
const progressIntervalMs = 5000;
/** The server counts as up after at most this many milliseconds without a leader. */
const maxLeaderlessMs = 10_000;

/**
 * Logs the progress of log replay, and one more line when reads succeed. Calls `up` exactly once: after the first
 * successful read or, if the node depends on other nodes, with what it is waiting for. Otherwise a script that waits for
 * `up` before it adds this node or starts the next one would hang. Returns a function that stops the checks.
 */
export function logStartup(
  node: Pick<MonitoredNode, 'status' | 'barrier'>,
  logger: Logger,
  electionTimeoutMs: number,
  up: (waitsFor: string | undefined) => void,
): () => void {
  const readiness = new Readiness(node);
  const start = performance.now();
  const leaderlessMs = Math.min(3 * electionTimeoutMs, maxLeaderlessMs);
  let [loggedAt, busyAt, isUp] = [start, start, false];
  let isStopped = false;
  const upOnce = (waitsFor?: string): void => {
    if (!isUp) up(waitsFor);
    isUp = true;
  };
  const check = async (): Promise<void> => {
    const reason = await readiness.check();
    if (isStopped) return;
    const now = performance.now();
    if (reason === undefined) {
      upOnce();
      /** @event ready The server serves reads. */
      return logger('info', 'ready: serving reads', { event: 'ready', afterMs: Math.round(now - start) });
    }
    const { appliedIndex, commitIndex, leaderId, membership, autopilot } = node.status();
    const isReplaying = appliedIndex < commitIndex;
    if (isReplaying) busyAt = now;
    else if (leaderId !== undefined) {
      if (now >= busyAt + maxLeaderlessMs) upOnce('a leader that confirms reads in time');
    } else if (membership.voters.length === 0) upOnce(autopilot ? 'a cluster to form or join' : 'a cluster to add it');
    else if (now >= busyAt + leaderlessMs) upOnce('a leader');
    if (isReplaying && now >= loggedAt + progressIntervalMs) {
      loggedAt = now;
      /** @event replaying The server is not ready yet, because it is replaying its log. */
      logger('info', `not ready yet: applied the log up to index ${appliedIndex} of ${commitIndex}`, {
        event: 'replaying',
        appliedIndex,
        commitIndex,
      });
    }
    timer.refresh();
  };
  const timer = setTimeout(() => void check(), checkIntervalMs).unref();
  return () => {
    isStopped = true;
    clearTimeout(timer);
  };
}
