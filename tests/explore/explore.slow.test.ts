import { Raft } from '@raft/core/consensus';
import { expect, test } from 'vitest';
import { Rng } from '../../packages/testkit/src/simulator/shared/rng.js';
import { seed } from '../support/seed.js';
import { isExhaustive, isLong } from '../support/tier.js';
import { bugs } from './bugs.js';
import { explore } from './command.js';
import { loadCore } from './core.js';
import { clockStep, eventsOf } from './events.js';
import { propertyNames } from './properties.js';
import { scenarios } from './scenarios.js';
import { Server } from './server.js';
import type { Operation } from './server.js';
import { copy, fingerprint } from './values.js';

/** Scenarios whose area and property another scenario also covers. */
const longOnly = new Set([
  'late-votes',
  'late-acknowledgment',
  'joint-incoming-disk',
  'joint-leader-disk',
  'joint-staying-disk',
  'founding',
  'founding-disk',
  'founding-majority',
  'founding-on-disk',
  'founding-clock',
  'founding-restore',
  'founding-alone',
  'founding-alone-again',
  'founding-recovered',
  'first-leader-deposed',
]);
const inGate = Object.keys(scenarios).filter((name) => !longOnly.has(name));
const selected = isExhaustive ? Object.keys(scenarios) : isLong ? [...longOnly] : inGate;

test('every scenario holds within its bounds, and finds its planted bug', async () => {
  const { code, output } = await explore(isExhaustive ? '--deep' : selected.join(' '));
  expect(output).toContain(`${selected.length} passed, 0 failed`);
  expect(code).toBe(0);
});

test('every property is violated by the planted bug of some scenario', () => {
  const violated = inGate.map((name) => bugs[scenarios[name]!.bug].violates);
  expect(new Set(violated)).toEqual(new Set(propertyNames));
});

test(`a core that is copied before every step behaves like the unmodified class (seed ${seed})`, async () => {
  const bounds = { clockSteps: 1, timeouts: 1, heartbeats: 1, writes: 1, changes: 1, transfers: 1, snapshots: 1 };
  const scenario = { ...scenarios['joint']!, bounds };
  const Core = await loadCore();
  const ids = ['1', '2', '3', '4'];
  const originals = ids.map((id) => new Server(id, { Core: Raft, scenario }));
  const copies = ids.map((id) => new Server(id, { Core, scenario }));
  const events = [clockStep, ...eventsOf(scenario)];
  const rng = new Rng(seed);
  const queue: [number, Operation][] = [];
  for (let steps = 0; steps < 3000; steps++) {
    const [target, operation] = queue.shift() ?? [rng.pick([0, 1, 2, 3])];
    const event = rng.pick(events.filter(({ isPossible }) => isPossible?.(originals[target]!) ?? true));
    const before = copies[target]!;
    const unchanged = fingerprint(before);
    const [expected, actual] = [originals[target]!, (copies[target] = copy(before))].map((server) => {
      if (operation === undefined) event.run(server);
      else server.complete(operation);
      return server.flush();
    });
    expect(actual).toEqual(expected);
    expect(fingerprint(before)).toBe(unchanged);
    for (const next of expected!.started) queue.push([typeof next === 'string' ? target : Number(next.to) - 1, next]);
  }
  // With another seed, the random events may never let a leader commit this far.
  if (seed === 1) expect(Math.max(...originals.map(({ raft }) => raft.commitIndex))).toBeGreaterThan(3);
});
