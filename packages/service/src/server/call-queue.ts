import type { Call, CallHandler } from '@raft/core';
import { inNextIteration } from '../event-loop.js';

/** Calls that start in one event-loop iteration: about 10 ms of work, so that heartbeats are not delayed. */
const callsPerIteration = 1024;

/**
 * The call limit for an iteration that follows rejections. Each iteration reads a limited number of bytes per
 * connection, so shorter iterations drain sockets faster. Excess requests are then rejected promptly instead of waiting
 * in socket buffers.
 */
const callsPerOverloadedIteration = 256;

/** Urgent calls that may bypass the queue in one iteration. Further ones wait like any other call. */
const urgentCallsPerIteration = 256;

/** Limits on the queue's memory use, shared by all clients. */
const maxQueuedCalls = 16 * callsPerIteration;
const maxQueuedBytes = 64 * 1024 * 1024;

interface Waiting {
  readonly call: Call;
  readonly since: number;
}

/**
 * Starts at most {@link callsPerIteration} calls per event-loop iteration, because one frame may contain thousands. The
 * rest wait in FIFO order and are rejected only if the queue is full. `start` receives the time spent in the queue, so
 * that the node can decide whether to shed the command. Calls for which `isUrgent` is true start without waiting.
 */
export function queueCalls(
  start: (call: Call, waitedMs: number) => void,
  reject: (call: Call) => void,
  isUrgent?: (call: Call) => boolean,
): CallHandler {
  let started = 0;
  let bypassed = 0;
  let hasRejected = false;
  let queuedBytes = 0;
  const queue: Waiting[] = [];
  const drain = (): void => {
    const now = performance.now();
    const calls = queue.splice(0, hasRejected ? callsPerOverloadedIteration : callsPerIteration);
    started = calls.length;
    bypassed = 0;
    hasRejected = false;
    if (started > 0) inNextIteration(drain);
    for (const { call, since } of calls) {
      queuedBytes -= call.payload.length;
      start(call, now - since);
    }
  };
  return (call) => {
    if (started === 0) inNextIteration(drain);
    if (started < callsPerIteration && queue.length === 0) {
      started++;
      start(call, 0);
    } else if (bypassed < urgentCallsPerIteration && isUrgent?.(call) === true) {
      bypassed++;
      start(call, 0);
    } else if (queue.length >= maxQueuedCalls || queuedBytes >= maxQueuedBytes) {
      hasRejected = true;
      reject(call);
    } else {
      queuedBytes += call.payload.length;
      queue.push({ call, since: performance.now() });
    }
  };
}
