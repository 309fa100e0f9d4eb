import { text } from 'node:stream/consumers';
import { deserialize, serialize } from 'node:v8';
import { describe, expect, test, vi } from 'vitest';
import {
  defineObjects,
  defineStateMachine,
  EntryType,
  StorageError,
  structuredCodec,
  systemClock,
} from '../../src/index.js';
import type { StateMachine } from '../../src/index.js';
import { traitsOf } from '../../src/internal.js';
import { isHeld } from '../../src/node/commands/pause.js';

const base = { initial: {}, commands: {}, queries: {} };
const single = defineStateMachine(base);
const objects = defineObjects(base);
const v8Codec = () => ({ encode: serialize, decode: deserialize });
const jsonCodec = {
  encode: (value: unknown) => Buffer.from(JSON.stringify(value)),
  decode: (bytes: Uint8Array) => JSON.parse(Buffer.from(bytes).toString()),
};
const alarm = { at: (): number => 0, run() {} };

test.each([
  [{ previous: single }, 'previous requires a version'],
  [{ alarm }, 'alarm requires a version'],
  [{ version: 0 }, 'version'],
  [{ version: '1' }, 'version'],
  [{ version: 1, migrate: () => ({}) }, 'migrate requires previous'],
  [{ version: 1, automatic: false }, 'automatic requires previous'],
  [{ version: 1, previous: single, automatic: 0 }, 'automatic'],
  [{ version: 1, previous: single() }, 'previous must be the result of defineStateMachine'],
  [{ version: 1, previous: () => single() }, 'previous must be the result of defineStateMachine'],
  [{ version: 1, previous: defineStateMachine({ ...base, version: 1 }) }, 'greater than 1'],
  [
    { version: 2, previous: defineStateMachine({ ...base, commandVersions: { latest: 2, of: () => 0 } }) },
    'greater than 2',
  ],
  [{ version: 1, commandVersions: { latest: 1, of: () => 0 } }, 'cannot combine version with commandVersions'],
  [{ version: 1, previous: objects }, 'cannot return from defineObjects'],
  [{ version: 1, previous: single, split: () => [] }, 'split only moves'],
  [{ version: 1, previous: single, migrate: async () => ({}) }, 'migrate is async'],
  [{ version: 1, previous: single, migrate: {} }, 'migrate'],
  [{ version: 1, alarm: { at: (): number => 0 } }, 'alarm.run'],
  // oxlint-disable-next-line typescript/no-misused-promises -- this is the mistake under test
  [{ version: 1, alarm: { ...alarm, async run() {} } }, 'alarm.run is async'],
  [{ version: 1, commands: { $alarm() {} } }, 'reserved'],
  [{ version: 1, previous: single, codec: v8Codec() }, 'cannot change the codec'],
  [{ version: 1, previous: single, codec: jsonCodec }, 'cannot change the codec'],
  [
    { version: 1, previous: defineStateMachine({ ...base, codec: jsonCodec }), codec: v8Codec() },
    'cannot change the codec',
  ],
])('rejects the definition %o', (fields, message) => {
  expect(() => defineStateMachine({ ...base, ...fields } as never)).toThrow(
    expect.objectContaining({ code: 'RAFT_INVALID_ARGUMENT', message: expect.stringContaining(message) }),
  );
});

test.each([{}, { migrate: () => ({}) }])('requires split after defineStateMachine (%o)', (fields) => {
  expect(() => defineObjects({ ...base, version: 1, previous: single, ...fields } as never)).toThrow('use split');
});

test.each([
  [undefined, structuredCodec()],
  [v8Codec(), v8Codec()],
])('accepts a codec that reads the same bytes', (before, codec) => {
  const previous = defineStateMachine({ ...base, ...(before && { codec: before }) });
  expect(defineStateMachine({ ...base, version: 1, previous, codec })().commandVersions?.latest).toBe(1);
});

test.each([
  ['1.2.0', 1],
  [null, 0],
])("ignores an application's own field version: %s", (version, warnings) => {
  using warn = vi.spyOn(console, 'error').mockImplementation(() => {});
  expect(defineStateMachine({ ...base, version } as never)().commandVersions).toBeUndefined();
  expect(warn).toHaveBeenCalledTimes(warnings);
});

async function* streamOf(content: string, error?: Error) {
  for (const byte of Buffer.from(content)) yield Uint8Array.of(byte);
  if (error) throw error;
}

const counter = defineStateMachine({
  version: 2,
  replicate: 'commands',
  initial: { n: 0 },
  commands: {},
  queries: { n: (state) => state.n },
});
const recorded = '\0["\\u0000versioned snapshot, format 1",2,1800000000000]\n{"n":7}';

test('reads and writes versioned snapshot format 1', async () => {
  const machine = counter();
  await machine.restore(streamOf(recorded));
  expect(machine.query(['n'])).toBe(7);
  const chunks: Uint8Array[] = [];
  for await (const chunk of machine.snapshot()) chunks.push(chunk);
  expect(Buffer.concat(chunks).toString()).toBe(recorded);
});

test.each([
  [recorded.replace('format 1', 'format 2'), 'unknown versioned format'],
  [recorded.replace(',2,', ',1,'), 'the snapshot has version 1 of the definition'],
])('refuses a snapshot that it cannot read, but reports corruption first', async (content, message) => {
  const long = content + ' '.repeat(200);
  await expect(counter().restore(streamOf(long))).rejects.toThrow(message);
  const corruption = new StorageError('RAFT_STORAGE_CORRUPT', 'corrupt');
  await expect(counter().restore(streamOf(long, corruption))).rejects.toBe(corruption);
});

test('a definition without a version refuses a versioned snapshot', async () => {
  await expect(single().restore(streamOf(recorded))).rejects.toThrow(SyntaxError);
  await expect(objects().restore(streamOf(recorded))).rejects.toThrow('cannot restore the snapshot');
});

describe('a snapshot that is in progress at a switch keeps the old state', () => {
  const definition = {
    replicate: 'commands' as const,
    initial: { items: [] as string[] },
    commands: { add: (state: { items: string[] }, item: string) => state.items.push(item) },
    queries: {},
  };
  const migrate = (old: { items: string[] }) => (old.items.push('migrated'), old);

  test.each([
    [
      'defineStateMachine',
      defineStateMachine({ ...definition, version: 1, previous: defineStateMachine(definition), migrate }),
    ],
    ['defineObjects', defineObjects({ ...definition, version: 1, previous: defineObjects(definition), migrate })],
    [
      'defineObjects without migrate',
      defineObjects({ ...definition, version: 1, previous: defineObjects(definition) }),
    ],
  ])('%s', async (kind, create) => {
    const machine = create() as unknown as StateMachine<unknown>;
    const { hosts, pause, versions } = traitsOf(machine);
    // Every reading of this clock ends a slice.
    let now = 0;
    hosts!.add({ clock: { ...systemClock(), now: () => (now += 10) }, maxBlockMs: 1, fieldsMissing() {}, paused() {} });
    const add = (key: string) => machine.apply([{ index: 1, term: 1, command: ['add', key, key] }]);
    const keys = ['a', 'b', 'c'].map((key) => key.repeat(40_000));
    for (const key of keys) await add(key);
    const before = await text(machine.snapshot());
    const during = text(machine.snapshot());
    const entry = { index: 2, term: 1, type: EntryType.configuration, data: Buffer.from('{"switch":"migrate"}') };
    // The node waits instead of making the switch finish the encoding in one step.
    if (kind === 'defineStateMachine') expect(isHeld(pause!()!, entry)).toBe(true);
    versions!.switchTo(1, 'migrate');
    for (const key of keys) await add(key);
    expect((await during) === before).toBe(true);
  });
});

test('a restore reads the fields of initial once, however many objects there are', async () => {
  let reads = 0;
  const initial = new Proxy({ n: 0 }, { ownKeys: (target) => (reads++, Reflect.ownKeys(target)) });
  const objects = defineObjects({ initial, commands: { create() {} }, queries: {} });
  const [source, target] = [objects(), objects()];
  await source.apply(['a', 'b', 'c'].map((key, at) => ({ index: at + 1, term: 1, command: ['create', key] })));
  reads = 0;
  await target.restore(source.snapshot());
  expect(reads).toBe(1);
});

test('the digest of a migration describes the state at the time of the call', async () => {
  const base = {
    replicate: 'commands' as const,
    initial: { n: 0 },
    commands: { add: (state: { n: number }) => ++state.n },
    queries: {},
  };
  const release = defineObjects({ ...base, version: 1, previous: defineObjects(base) });
  async function digestBefore(later: [string, string][]) {
    const machine = release();
    const { hosts, versions } = traitsOf(machine);
    const apply = (command: unknown) => machine.apply([{ index: 1, term: 1, command: command as never }]);
    hosts!.add({ clock: systemClock(), maxBlockMs: Infinity, fieldsMissing() {}, paused() {} });
    for (const key of ['a', 'b']) await apply(['add', key]);
    const digest = versions!.digestMigration(1, () => false);
    await Promise.all(later.map(async (command) => apply(command)));
    return digest;
  }
  const quiet = await digestBefore([]);
  expect(Object.keys(quiet!)).toHaveLength(2);
  expect(
    await digestBefore([
      ['add', 'a'],
      ['$delete', 'b'],
      ['add', 'c'],
    ]),
  ).toEqual(quiet);
});
