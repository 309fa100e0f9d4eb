import { expect, test } from 'vitest';
import type { Message } from '../../src/index.js';
import { RoundTrips } from '../../src/node/instruments/round-trips.js';

test('times a round from its first message to its first response, and ignores outages', () => {
  const times: number[] = [];
  const trips = new RoundTrips((_, ms) => times.push(ms));
  const send = (round: number, now: number, term = 1): void =>
    trips.sent([{ type: 'appendEntries', to: '2', term, round } as Message], now);
  const respond = (round: number, now: number, term = 1): void =>
    trips.received([{ type: 'appendEntriesResponse', from: '2', term, round } as Message], now);
  send(1, 0);
  send(1, 2);
  respond(1, 5);
  send(1, 6);
  respond(1, 7);
  // The second round is lost.
  send(2, 100);
  send(3, 200);
  respond(3, 205);
  send(4, 300);
  send(1, 400, 2);
  respond(4, 401);
  respond(1, 403, 2);
  expect(times).toEqual([5, 3]);
});
