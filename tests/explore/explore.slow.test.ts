import { execFile } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Raft } from '@raft/core/consensus';
import { expect, test } from 'vitest';
import { Rng } from '../../packages/testkit/src/simulator/shared/rng.js';
import { root } from '../repo/files.js';
import { temporaryDirectory } from '../support/cleanup.js';
import { seed } from '../support/seed.js';
import { isLong } from '../support/tier.js';
import { bugs } from './bugs.js';
import { loadCore } from './core.js';
import { clockStep, eventsOf } from './events.js';
import { propertyNames } from './properties.js';
import { scenarios } from './scenarios.js';
import { Server } from './server.js';
import type { Operation } from './server.js';
import { copy, fingerprint } from './values.js';

function explore(args: string, cwd = root): Promise<{ code: unknown; output: string }> {
  const command = [join(root, 'scripts/explore.mjs'), ...args.split(' ').filter(Boolean)];
  return new Promise((resolve) => {
    execFile(process.execPath, command, { cwd }, (error, stdout, stderr) =>
      resolve({ code: error === null ? 0 : error.code, output: stdout + stderr }),
    );
  });
}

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
const selected = Object.keys(scenarios).filter((name) => isLong || !longOnly.has(name));

test('every scenario holds within its bounds, and finds its planted bug', async () => {
  const { code, output } = await explore(isLong ? '--deep' : selected.join(' '));
  expect(output).toContain(`${selected.length} passed, 0 failed`);
  expect(code).toBe(0);
});

test('every property is violated by the planted bug of some scenario', () => {
  const violated = selected.map((name) => bugs[scenarios[name]!.bug].violates);
  expect(new Set(violated)).toEqual(new Set(propertyNames));
});

test.for([
  ['a search that is cut short', 'lease --max-states 100', 1, 'CUT SHORT'],
  ['a bound that hides the planted bug', 'lease --bound timeouts=0', 1, 'NOT FOUND'],
  ['an unknown bound', 'lease --bound timeout=1', 2, 'invalid bound "timeout=1"'],
] as const)('%s does not pass', async ([, args, code, text]) => {
  expect(await explore(args)).toEqual({ code, output: expect.stringContaining(text) });
});

test('a violation prints steps that reproduce it only while the bug is there', async () => {
  const directory = temporaryDirectory();
  const { output } = await explore('lease-transfer --bug', directory);
  const [, violation, args] = /(VIOLATION of one lease holder.*)\nTo replay: pnpm explore (.*)/.exec(output)!;
  expect(output).toContain('node 1 transfers leadership to 2');
  expect(await explore(args!, directory)).toEqual({ code: 1, output: expect.stringContaining(violation!) });
  expect(await explore(args!.replace('--bug', ''), directory)).toMatchObject({ code: 0 });
  const file = join(directory, args!.split(' ').at(-1)!);
  writeFileSync(file, readFileSync(file, 'utf8').replace('timeoutNow', 'typo'));
  expect(await explore(args!, directory)).toEqual({ code: 2, output: expect.stringContaining('cannot replay line') });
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
  expect(Math.max(...originals.map(({ raft }) => raft.commitIndex))).toBeGreaterThan(3);
});
