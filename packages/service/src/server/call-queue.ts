import type { Call, CallHandler } from '@raft/core';
import { inNextTurn } from '../turn.js';

/** Calls that start in one event-loop iteration: about 10 ms of work, so that heartbeats are not delayed. */
const callsPerTurn = 1024;

/**
 * Calls that start in the iteration after one with rejections. Each iteration reads a limited number of bytes from each
 * connection. Shorter iterations read more per second, so excess requests are rejected instead of aging in socket buffers.
 */
const callsPerOverloadedTurn = 256;

/** Bounds on the memory of the queue, for all clients together. */
const maxQueuedCalls = 16 * callsPerTurn;
const maxQueuedBytes = 64 * 1024 * 1024;

interface Waiting {
  readonly call: Call;
  readonly since: number;
}

/**
 * Starts at most {@link callsPerTurn} calls per event-loop iteration, because one frame may hold thousands. The others
 * wait in order, and are rejected only if the queue is full. Whether a command is too late is the node's decision, for
 * which `start` gets the time that the call has waited.
 */
export function inTurns(start: (call: Call, waitedMs: number) => void, reject: (call: Call) => void): CallHandler {
  let started = 0;
  let hasRejected = false;
  let queuedBytes = 0;
  const queue: Waiting[] = [];
  const turn = (): void => {
    const now = performance.now();
    const calls = queue.splice(0, hasRejected ? callsPerOverloadedTurn : callsPerTurn);
    started = calls.length;
    hasRejected = false;
    if (started > 0) inNextTurn(turn);
    for (const { call, since } of calls) {
      queuedBytes -= call.payload.length;
      start(call, now - since);
    }
  };
  return (call) => {
    if (started === 0) inNextTurn(turn);
    if (started < callsPerTurn && queue.length === 0) {
      started++;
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
