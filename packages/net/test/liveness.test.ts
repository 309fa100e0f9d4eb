import { beforeEach, describe, expect, test } from 'vitest';
import { type VirtualClock, virtualClock } from '../../../tests/support/virtual-clock.js';
import { Liveness } from '../src/link/liveness.js';

let clock: VirtualClock;
let pings: number[];
let dead: number | undefined;
const socket = { unsentBytes: 0, progress: 0, receivedBytes: 0 };

/** Advances the clock, and calls `activity` every millisecond. */
function advanceWith(ms: number, activity: () => void): void {
  for (let passed = 0; passed < ms; passed++) {
    activity();
    clock.advanceSync(1);
  }
}

function liveness(always: boolean): Liveness {
  const link = {
    get receivedBytes() {
      return socket.receivedBytes;
    },
    get blockedAt() {
      return socket.unsentBytes > 0 ? socket.progress : undefined;
    },
    ping: () => void pings.push(clock.now()),
    destroy: () => void (dead = clock.now()),
  };
  return new Liveness(link, clock, 1000, always);
}

const receive = (): void => void (socket.receivedBytes += 1);

beforeEach(() => {
  clock = virtualClock();
  pings = [];
  dead = undefined;
  Object.assign(socket, { unsentBytes: 0, progress: 0, receivedBytes: 0 });
});

describe('a peer', () => {
  test('is pinged continuously, and disconnected within the timeout after the last data from it', () => {
    liveness(true);
    advanceWith(10_000, receive);
    expect(pings.length).toBeGreaterThan(30);
    expect(dead).toBeUndefined();
    const diedAt = clock.now();
    clock.advanceSync(1000);
    expect(dead).toBeLessThanOrEqual(diedAt + 1000);
    expect(dead).toBeGreaterThan(diedAt + 500);
  });

  test('gets a fresh timeout after this process was suspended', () => {
    liveness(true);
    clock.advanceSync(250);
    expect(pings).toEqual([250]);
    clock.stall(7750);
    expect(dead).toBeUndefined();
    clock.advanceSync(1000);
    expect(dead).toBeGreaterThanOrEqual(8750);
  });

  test('stays connected while it slowly reads a long queue, and is disconnected once it stops reading', () => {
    liveness(true);
    socket.unsentBytes = 1000;
    advanceWith(5000, () => void (socket.progress += 1));
    expect(dead).toBeUndefined();
    clock.advanceSync(1250);
    expect(dead).toBeDefined();
  });
});

describe('a client', () => {
  test('is pinged only after a write, and not while idle', () => {
    const monitor = liveness(false);
    clock.advanceSync(5000);
    expect([pings, clock.timers]).toEqual([[], 0]);
    monitor.wrote();
    clock.advanceSync(300);
    expect(pings).toEqual([5250]);
    receive();
    clock.advanceSync(5000);
    expect([pings.length, clock.timers, dead]).toEqual([1, 0, undefined]);
    monitor.wrote();
    clock.advanceSync(1000);
    expect(dead).toBe(11_300);
  });
});
