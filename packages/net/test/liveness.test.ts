import type { Clock } from '@raft/core';
import { beforeEach, describe, expect, test } from 'vitest';
import { Liveness } from '../src/link/liveness.js';

let now: number;
let timer: { at: number; task: () => void } | undefined;
let pings: number[];
let dead: number | undefined;
const socket = { unsentBytes: 0, progress: 0, receivedBytes: 0 };

const clock: Clock = {
  now: () => now,
  setTimer(at, task) {
    const own = { at, task };
    timer = own;
    return { cancel: () => void (timer = timer === own ? undefined : timer) };
  },
  defer: (task) => task(),
};

/** Advances the clock and fires each timer exactly on time. */
function advance(ms: number, each: () => void = () => {}): void {
  const end = now + ms;
  while (timer !== undefined && timer.at <= end) {
    const { at, task } = timer;
    timer = undefined;
    now = at;
    each();
    task();
  }
  now = end;
}

function liveness(always: boolean): Liveness {
  const link = {
    get receivedBytes() {
      return socket.receivedBytes;
    },
    get blockedAt() {
      return socket.unsentBytes > 0 ? socket.progress : undefined;
    },
    ping: () => void pings.push(now),
    destroy: () => void (dead = now),
  };
  return new Liveness(link, clock, 1000, always);
}

const receive = (): void => void (socket.receivedBytes += 1);

beforeEach(() => {
  now = 0;
  timer = undefined;
  pings = [];
  dead = undefined;
  Object.assign(socket, { unsentBytes: 0, progress: 0, receivedBytes: 0 });
});

describe('a peer', () => {
  test('is pinged continuously, and disconnected within the timeout after the last data from it', () => {
    liveness(true);
    advance(10_000, receive);
    expect(pings.length).toBeGreaterThan(30);
    expect(dead).toBeUndefined();
    const diedAt = now;
    advance(1000);
    expect(dead).toBeLessThanOrEqual(diedAt + 1000);
    expect(dead).toBeGreaterThan(diedAt + 500);
  });

  test('gets a fresh timeout after this process was suspended', () => {
    liveness(true);
    advance(250);
    expect(pings).toEqual([250]);
    const { task } = timer!;
    now = 8000;
    task();
    expect(dead).toBeUndefined();
    advance(1000);
    expect(dead).toBeGreaterThanOrEqual(8750);
  });

  test('stays connected while it slowly reads a long queue, and is disconnected once it stops reading', () => {
    liveness(true);
    socket.unsentBytes = 1000;
    advance(5000, () => void (socket.progress += 1));
    expect(dead).toBeUndefined();
    advance(1250);
    expect(dead).toBeDefined();
  });
});

describe('a client', () => {
  test('is pinged only after a write, and not while idle', () => {
    const monitor = liveness(false);
    advance(5000);
    expect([pings, timer]).toEqual([[], undefined]);
    monitor.wrote();
    advance(300);
    expect(pings).toEqual([5250]);
    receive();
    advance(5000);
    expect([pings.length, timer, dead]).toEqual([1, undefined, undefined]);
    monitor.wrote();
    advance(1000);
    expect(dead).toBe(11_300);
  });
});
