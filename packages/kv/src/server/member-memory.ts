import { systemClock } from '@raft/core';
import type { Address, Clock, Connector, Timer } from '@raft/core';
import { checkType, instrumentsOf, realTime } from '@raft/core/internal';
import { protoRequest } from '@raft/service/internal';
import type { KvMemory } from '../state-machine/memory.js';
import { decodeResponse } from '../wire/response.js';
import type { KvNode } from './node.js';

/** Polling interval in milliseconds. A member may restart with a different limit. */
const refreshMs = 30_000;
const timeoutMs = 2000;

/** Poll early when the store has grown by `growthBytes`, but at most once every `minPauseMs`. */
const growthBytes = 4 * 1024 * 1024;
const minPauseMs = 100;

/**
 * Keeps `memory` updated with the other members' memory limits. Polls them periodically, as the store grows, and on
 * membership changes. Returns a function that stops polling.
 */
export function learnMemory(node: KvNode, connector: Connector, memory: KvMemory): () => void {
  checkType('node.status', node?.status, 'function');
  checkType('connector.connect', connector?.connect, 'function');
  checkType('memory.others', memory?.others, 'function');
  const clock = instrumentsOf(node)?.host.clock ?? systemClock();
  const limits = new Map<string, number>();
  /** Addresses with a request in flight. */
  const inFlight = new Set<Address>();
  const stopped = new AbortController();
  let last = { at: 0, usedBytes: 0 };
  const learn = async (other: string, address: Address): Promise<void> => {
    inFlight.add(address);
    const limit = await fetchLimit(connector, address, stopped.signal);
    inFlight.delete(address);
    // Keep the last known limit of an unreachable member, because it usually restarts with the same limit.
    if (limit === undefined || !Object.hasOwn(node.status().membership.addresses, other)) return;
    memory.others(limits.set(other, limit));
  };
  const refresh = (): void => {
    last = { at: clock.now(), usedBytes: memory.usedBytes };
    const { id, membership } = node.status();
    for (const known of limits.keys()) if (!Object.hasOwn(membership.addresses, known)) limits.delete(known);
    memory.others(limits);
    for (const [other, address] of Object.entries(membership.addresses)) {
      if (other !== id && !inFlight.has(address)) void learn(other, address);
    }
  };
  const timer = repeat(clock, refresh);
  const stops = [
    node.on('membership', refresh),
    node.on('applied', () => {
      if (memory.usedBytes > last.usedBytes + growthBytes && clock.now() - last.at >= minPauseMs) refresh();
    }),
  ];
  refresh();
  return () => {
    timer.cancel();
    stopped.abort();
    for (const stop of stops) stop();
  };
}

function repeat(clock: Clock, task: () => void): Timer {
  // A timer of the system clock would keep the process alive.
  if (clock === systemClock()) return realTime.setInterval(task, refreshMs, { ref: false });
  let timer = clock.setTimer(clock.now() + refreshMs, () => {
    timer = repeat(clock, task);
    task();
  });
  return { cancel: () => timer.cancel() };
}

/** Resolves with undefined if the server does not respond or reports no limit. */
async function fetchLimit(connector: Connector, address: Address, signal: AbortSignal): Promise<number | undefined> {
  const channel = connector.connect(address);
  try {
    const response = decodeResponse(
      await channel.request(protoRequest({ status: {} })({ timeoutMs }), { timeoutMs, signal }),
    );
    return response.type === 'status' ? response.status.memoryLimitBytes : undefined;
  } catch {
    return undefined;
  } finally {
    channel.close();
  }
}
