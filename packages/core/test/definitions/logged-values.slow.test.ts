import { types } from 'node:util';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { copyPlainState } from '../../src/definitions/values/plain-state.js';
import { applyPatch, patchOf } from '../../src/definitions/values/text-patch.js';
import { defineObjects, defineStateMachine } from '../../src/index.js';
import { crc32 } from '../../src/internal.js';
import { jsonOf } from '../../src/serializer/json.js';
import { startRows } from '../tables/rows/support.js';
import type { Release } from '../tables/rows/support.js';
import { edited, edits, objectsOf, trees } from './random-values.js';
import type { State } from './support.js';

type Code = (state: State) => unknown;

const ids = ['1', '2', '3'];
const page = (length: number): string => 'x'.repeat(length);
/** No part of it repeats, so a patch has only one way to copy it. */
const list = Array.from({ length: 50 }, (_, at) => at);
const visit: Code = (state) => (state['visits'] = (state['visits'] ?? 0) + 1);
const visits: Code = (state) => state['visits'];
const scripts: Code[] = [];
const call = (code: Code): [string, string, number] => ['run', 'key', scripts.push(code) - 1];
const run = (state: State, ...args: unknown[]): unknown => scripts[args.at(-1) as number]!(state);

async function start(...args: Parameters<typeof startRows>) {
  const t = await startRows(...args);
  const send = (code: Code) => t.node(t.leader()).propose(call(code));
  return {
    ...t,
    send,
    change: (code: Code) => t.run(send(code)),
    look: (code: Code, members = ids) => t.run(Promise.all(members.map((id) => t.node(id).read(call(code))))),
    lastWrite: () => t.entries().at(-1).slice(4),
  };
}

/** Its encoding begins with a part that differs each time, as with encryption. */
function saltedCodec() {
  let salt = '';
  return {
    encode: (value: unknown) => Buffer.from(JSON.stringify([(salt += 'é'), value])),
    decode: (bytes: Uint8Array) => JSON.parse(Buffer.from(bytes).toString())[1],
  };
}

describe.each([
  { name: 'defineStateMachine', define: defineStateMachine, key: '' },
  { name: 'defineObjects', define: defineObjects, key: 'key' },
])('$name', ({ define, key }) => {
  const release = (own: object = {}): Release =>
    (define as (definition: object) => Release)({ initial: {}, commands: { run }, queries: { run }, ...own });

  test('a command gets a plain copy, whose shared references and cycles reach every member', async () => {
    const t = await start(release());
    await t.change((state) => void Object.assign(state, { list: [{ n: 1 }] }));
    await t.change((state) => void Object.assign(state, { first: state['list'][0], self: state }));
    expect(await t.change((state) => [...objectsOf(state)].some(types.isProxy))).toBe(false);
    await t.lead('2');
    await t.change((state) => state['self'].first.n++);
    expect(await t.look((state) => [state['list'], state['self'] === state])).toEqual(
      ids.map(() => [[{ n: 2 }], true]),
    );
  });

  test('a command that throws, or stores what the codec cannot hold, changes nothing', async () => {
    const t = await start(release());
    const failing: Code[] = [
      () => JSON.parse('{'),
      (state) => void (state['at'] = new URL('a:b')),
      (state) => void Object.defineProperty(state, 'sum', { get: () => 1, enumerable: true, configurable: true }),
    ];
    const calls = failing.flatMap((fail) => [t.send(visit), t.send((state) => (visit(state), fail(state)))]);
    const outcomes = await t.run(Promise.all(calls.map((each) => each.catch(({ code }) => code))));
    expect(outcomes).toEqual([1, 2, 3].flatMap((count) => [count, 'RAFT_COMMAND_REJECTED']));
    expect(await t.look((state) => state)).toEqual(ids.map(() => ({ visits: 3 })));
  });

  test('the state shares no object with the application', async () => {
    const t = await start(release());
    const defaults = { limit: 1 };
    const result = await t.change((state) => (state['settings'] = defaults));
    result.limit = defaults.limit = 2;
    expect(await t.change((state) => (state['settings'].limit *= 10))).toBe(10);
    expect(defaults).toEqual({ limit: 2 });
  });

  test('uncommitted commands share one copy, which reads do not see', async () => {
    setFlagsFromString('--expose-gc');
    const collect = runInNewContext('gc');
    const heapBytes = (): number => (collect(), process.memoryUsage().heapUsed);
    const t = await start(release());
    await t.change((state) => void Object.assign(state, { visits: 0, page: page(1e6) }));
    const before = heapBytes();
    const resume = t.holdEntries(t.leader());
    const calls = Array.from({ length: 60 }, () => t.send(visit));
    await t.clock.advance(100);
    expect(t.entries()).toHaveLength(61);
    expect(heapBytes() - before).toBeLessThan(30e6);
    expect(await t.run(t.node(t.leader()).read(call(visits), { level: 'local' }))).toBe(0);
    resume();
    await t.run(Promise.all(calls));
    expect(await t.look(visits)).toEqual([60, 60, 60]);
  });

  test('the log holds a value whole at first, even if it is unchanged, and then only its changes', async () => {
    const initial = { visits: 0, list };
    const t = await start(release({ initial }));
    await t.change(() => {});
    expect(t.lastWrite()).toEqual([key, [0, JSON.stringify(initial)]]);
    await t.change(() => {});
    expect(t.lastWrite()).toEqual([]);
    await t.change(visit);
    expect(t.lastWrite()).toEqual([key, [0, '{"visits":1', [11, 150]]]);
  });

  test.each(['a migration', 'a snapshot'])('the first write makes values from %s equal', async (source) => {
    let runs = 0;
    const previous = release({ version: 1, replicate: 'commands' });
    const next = release({ version: 2, previous });
    const t = await start(previous, ids, { autoCheck: false });
    await t.change((state) => void Object.assign(state, { id: runs++, page: page(100) }));
    await t.deploy(next);
    if (source === 'a snapshot') await t.deploy(next);
    expect(new Set(await t.look((state) => state['id'])).size).toBe(3);
    await t.change(visit);
    expect(new Set(await t.look((state) => JSON.stringify(state))).size).toBe(1);
    await t.expectHealthy();
  });

  test('a value that is too large to log whole has a checksum, which stops a member with another value', async () => {
    let runs = 0;
    const previous = release({ version: 1, replicate: 'commands' });
    const t = await start(previous, ids, { autoCheck: false, maxEntryBytes: 2000 });
    await t.change((state) => void Object.assign(state, { page: page(3000), isOdd: ++runs === 3 }));
    await t.deploy(release({ version: 2, previous }));
    const odd = ids[(await t.look((state) => state['isOdd'])).indexOf(true)]!;
    const others = ids.filter((id) => id !== odd);
    t.node(odd).on('fatal', () => {});
    await t.lead(others[0]!);
    await t.change(visit);
    const checksum = crc32(Buffer.from(JSON.stringify({ page: page(3000), isOdd: false })));
    expect(t.lastWrite()).toEqual([key, [checksum + 1, [0, 3024], ',"visits":1}']]);
    expect(await t.look(visits, others)).toEqual([1, 1]);
    await t.clock.advance(500);
    expect(t.node(odd).status().state).not.toBe('running');
    expect(t.errors()).toEqual([expect.stringContaining('the leader has changed another state')]);
  });

  test("a snapshot holds the leader's encoding, so later patches fit", async () => {
    const salted = release({ codec: saltedCodec() });
    const t = await start(salted);
    await t.change((state) => void (state['list'] = list));
    const [follower] = t.followers();
    await t.run(t.node(follower).barrier());
    await t.run(t.node(follower).snapshot());
    await t.restart(follower, salted);
    await t.change(visit);
    expect(await t.look((state) => state)).toEqual(ids.map(() => ({ list, visits: 1 })));
    await t.expectHealthy();
  });

  test.each([
    { from: 'logged commands', old: { replicate: 'commands' }, next: {}, isRefused: true },
    { from: 'a custom codec', old: { codec: saltedCodec() }, next: { codec: saltedCodec() }, isRefused: true },
    { from: 'rows', old: {}, next: {}, isRefused: false },
  ])('a value above 1 MiB from $from: the rehearsal refuses it: $isRefused', async ({ old, next, isRefused }) => {
    const previous = release({ version: 1, ...old });
    const t = await start(previous, ['1']);
    await t.change((state) => void (state['page'] = page(1024 * 1024)));
    const outcome = await t.restart('1', release({ version: 2, previous, ...next })).then(
      () => t.node('1').status().stateMachineVersion?.active,
      (error: Error) => error.message,
    );
    expect(outcome).toEqual(isRefused ? expect.stringContaining('at most 1048576 can move') : 2);
  });

  test('a value above 256 KiB causes one warning', async () => {
    const t = await start(release(), ['1']);
    await t.change((state) => void (state['page'] = page(255 * 1024)));
    expect(t.logged('state_too_large')).toEqual([]);
    await t.change((state) => void (state['page'] = page(300 * 1024)));
    await t.change(visit);
    expect(t.logged('state_too_large')).toMatchObject([
      { level: 'warn', message: expect.stringMatching(/grown to 300 KiB.*in the next version, split it/) },
    ]);
  });

  test.each([
    { version: undefined, commands: 20, snapshots: 0 },
    { version: undefined, commands: 50, snapshots: 1 },
    { version: 1, commands: 50, snapshots: 1 },
  ])('$commands patches of 2 MB cause $snapshots early snapshots (version $version)', async (given) => {
    const t = await start(release({ version: given.version }), ['1']);
    await t.change((state) => void (state['page'] = page(2e6)));
    await t.run(Promise.all(Array.from({ length: given.commands }, () => t.send(visit))));
    await t.clock.advance(30_000);
    expect(t.logged('snapshot').filter(({ message }) => message.includes('early'))).toHaveLength(given.snapshots);
  });
});

test('a deletion removes an object that logged commands have left on other members only', async () => {
  let runs = 0;
  const common = { initial: {}, commands: { run }, queries: {} };
  const previous = defineObjects({ ...common, version: 1, replicate: 'commands' });
  const t = await start(previous, ids, { autoCheck: false });
  // The leader applies a command first.
  const first = t.leader();
  await expect(t.change(() => runs++ === 0 && JSON.parse('{'))).rejects.toThrow('JSON');
  await t.deploy(defineObjects({ ...common, version: 2, previous }));
  await t.lead(first);
  expect(await t.run(t.node(first).propose(['$delete', 'key']))).toBe(false);
  for (const id of ids) expect(await t.run(t.node(id).read(['$keys']))).toEqual({ keys: [] });
});

test('the fast copy of a state agrees with the codec, or leaves the state to it', async () => {
  const filler = Array.from({ length: 70 }, (_, at) => [`k${at}`, at]);
  const dictionary = fc
    .jsonValue({ maxDepth: 1 })
    .map((value) => Object.fromEntries([...filler, ['__proto__', value]]));
  const anyTree = fc.oneof(trees, fc.jsonValue({ maxDepth: 3 }), dictionary);
  let copies = 0;
  await fc.assert(
    fc.property(anyTree, edits, (tree, changes) => {
      const state = edited(tree, changes);
      const copy = copyPlainState(state);
      if (copy === undefined) return;
      copies++;
      expect(JSON.stringify(copy)).toBe(jsonOf(state, 'state', 'state', false));
      const originals = objectsOf(state);
      expect([...objectsOf(copy)].filter((each) => originals.has(each))).toEqual([]);
    }),
    { numRuns: 1500 },
  );
  expect(copies).toBeGreaterThan(150);
});

test('a patch rebuilds any rearrangement of a text', async () => {
  const block = fc.tuple(fc.constantFrom('a', 'ab', '😀', '😁', 'c"'), fc.nat(80));
  const text = fc.array(block).map((blocks) => blocks.map(([unit, count]) => unit.repeat(count)).join(''));
  await fc.assert(
    fc.property(text, fc.array(fc.oneof(text, fc.tuple(fc.nat(500), fc.nat(500)))), (old, parts) => {
      const next = parts.map((part) => (typeof part === 'string' ? part : old.slice(...part))).join('');
      expect(applyPatch(old, patchOf(old, next))).toBe(next);
    }),
  );
});
