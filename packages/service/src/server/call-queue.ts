import { inNextIteration } from '../event-loop.js';

// These limits count requests, and a batch counts once for each of its commands.

/** Requests that start in one event-loop iteration: about 10 ms of work, so that heartbeats are not delayed. */
const requestsPerIteration = 1024;

/**
 * The limit for an iteration that follows rejections. Each iteration reads a limited number of bytes per connection, so
 * shorter iterations drain sockets faster. Excess requests are then rejected promptly instead of waiting in socket
 * buffers.
 */
const requestsPerOverloadedIteration = 256;

/**
 * The count of started requests is reset only once it reaches this number. A reset needs a callback in the next
 * iteration, which would otherwise be a large part of the cost of a lone request.
 */
const minRequestsToReset = 64;

/** Urgent requests that may bypass the queue in one iteration. Further ones wait like any other request. */
const urgentRequestsPerIteration = 256;

/** Limits on the queue's memory use, shared by all clients. */
const maxQueuedRequests = 16 * requestsPerIteration;
const maxQueuedBytes = 64 * 1024 * 1024;

export interface QueuedCall {
  /** The number of commands in a batch, and otherwise 1. */
  readonly requests: number;
  readonly bytes: number;
  /** The call starts without waiting. */
  readonly isUrgent: boolean;
}

/**
 * Stops starting calls in an event-loop iteration after {@link requestsPerIteration} requests, because one frame may
 * contain thousands. The rest wait in FIFO order and are rejected only if the queue is full. `start` receives the time
 * spent in the queue, so that the node can decide whether to shed the command.
 */
export function queueCalls<Call extends QueuedCall>(
  start: (call: Call, waitedMs: number) => void,
  reject: (call: Call) => void,
  now: () => number,
): (call: Call) => void {
  let started = 0;
  let bypassed = 0;
  let hasRejected = false;
  let isScheduled = false;
  let queuedRequests = 0;
  let queuedBytes = 0;
  const queue: { readonly call: Call; readonly since: number }[] = [];

  const count = (requests: number): void => {
    started += requests;
    if (isScheduled || started < minRequestsToReset) return;
    isScheduled = true;
    inNextIteration(drain);
  };
  const drain = (): void => {
    const limit = hasRejected ? requestsPerOverloadedIteration : requestsPerIteration;
    started = 0;
    bypassed = 0;
    hasRejected = false;
    isScheduled = false;
    if (queue.length === 0) return;
    let taken = 0;
    while (taken < queue.length && started < limit) count(queue[taken++]!.call.requests);
    const startedAt = now();
    for (const { call, since } of queue.splice(0, taken)) {
      queuedRequests -= call.requests;
      queuedBytes -= call.bytes;
      start(call, startedAt - since);
    }
  };
  return (call) => {
    if (started < requestsPerIteration && queue.length === 0) {
      count(call.requests);
      start(call, 0);
    } else if (call.isUrgent && bypassed < urgentRequestsPerIteration) {
      bypassed++;
      start(call, 0);
    } else if (queuedRequests + call.requests > maxQueuedRequests || queuedBytes >= maxQueuedBytes) {
      hasRejected = true;
      reject(call);
    } else {
      queuedRequests += call.requests;
      queuedBytes += call.bytes;
      queue.push({ call, since: now() });
    }
  };
}
