import { IdleClients } from '@raft/net/internal';
import { systemClock } from '@raft/core';
import { expect, test } from 'vitest';

const clientsOf = (idleMs: readonly number[], looked: () => void = () => {}) =>
  new Set(
    idleMs.map((ms) => ({
      get idleMs() {
        looked();
        return ms;
      },
    })),
  );

test('returns each idle client once, longest idle first, and skips busy and disconnected clients', () => {
  const clients = clientsOf([50, 1000, 0, 3000, 2000, 999]);
  const [, second, , fourth, fifth] = clients;
  const idle = new IdleClients(1000, { ...systemClock(), now: () => 7 });
  expect(idle.next(clients)).toBe(fourth);
  clients.delete(fifth!);
  expect(idle.next(clients)).toBe(second);
  expect(idle.next(clients)).toBeUndefined();
});

test('scans the clients only once for a burst of new connections, whether or not any are idle', () => {
  const clock = { ...systemClock(), now: () => 7 };
  for (const idleMs of [0, 5000]) {
    let looks = 0;
    const clients = clientsOf(Array.from({ length: 1000 }).fill(idleMs) as number[], () => looks++);
    const idle = new IdleClients(1000, clock);
    const found = Array.from({ length: 900 }, () => idle.next(clients));
    expect(found.filter(Boolean)).toHaveLength(idleMs === 0 ? 0 : 900);
    // Sorting reads each client's idle time about ten times.
    expect(looks).toBeLessThan(30_000);
  }
});
