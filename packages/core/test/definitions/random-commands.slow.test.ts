// Compares random commands with a plain run of the same edits, which uses no node, codec or copy.
// For other seeds: RAFT_SEED=1000 RAFT_SEEDS=300 pnpm test packages/core/test/definitions/random-commands
import { deserialize, serialize } from 'node:v8';
import { expect, test } from 'vitest';
import { seed as firstSeed } from '../../../../tests/support/seed.js';
import { isExhaustive, isLong } from '../../../../tests/support/tier.js';
import {
  defineObjects,
  defineStateMachine,
  defineTables,
  seededRandom,
  structuredCodec,
  table,
} from '../../src/index.js';
import type { RaftError } from '../../src/index.js';
import { startRows } from '../tables/rows/support.js';
import type { Release } from '../tables/rows/support.js';
import type { Db } from '../tables/support.js';
import { describeValue, dice, editValue, objectsIn } from './random-edits.js';
import type { Features } from './random-edits.js';
import type { State } from './support.js';

const kinds = ['defineStateMachine', 'defineObjects', 'defineTables'] as const;
const codecs = {
  'JSON trees': undefined,
  JSON: undefined,
  structuredCodec: structuredCodec(),
  'v8.serialize': { encode: serialize, decode: deserialize },
};
type Kind = (typeof kinds)[number];
type CodecName = keyof typeof codecs;

const seedCount = isExhaustive ? 120 : isLong ? 40 : 12;

/** Any 12 consecutive seeds cover each definition with each codec. */
const cases = Array.from({ length: Number(process.env['RAFT_SEEDS'] ?? seedCount) }, (_, offset) => {
  const seed = firstSeed + offset;
  return { seed, kind: kinds[seed % 3]!, codec: Object.keys(codecs)[seed % 4] as CodecName };
});

/** One run of a command's function. It may never be committed. The state has the number of its last run, and so its history. */
interface Run {
  readonly call: number;
  readonly parent: number;
  /** Comes from the call, the release and the clock, so a second run would make other changes. */
  readonly seed: number;
}

/** What a caller has seen of a value. */
type Seen = [last: number, description: string];

const ids = ['1', '2', '3'];
const empty = (): State => ({ last: -1, data: {} });
const look = (state: State): Seen => [state['last'], describeValue(state['data'])];

class Application {
  readonly runs: Run[] = [];
  readonly features: Features;
  readonly #kind: Kind;
  readonly #codec: CodecName;
  #earlier: State = {};
  now = (): number => 0;

  constructor(kind: Kind, codec: CodecName) {
    this.#kind = kind;
    this.#codec = codec;
    const collections = codec === 'structuredCodec' || codec === 'v8.serialize';
    const isValue = kind !== 'defineTables';
    this.features = {
      collections,
      cycles: isValue,
      graphs: collections || (isValue && codec === 'JSON'),
      attributes: isValue && (codec === 'JSON' || codec === 'structuredCodec'),
    };
  }

  #edit(release: number, state: State, call: number, throws: boolean): Seen {
    // An application may keep what an earlier command got, and change it.
    for (const each of objectsIn(this.#earlier)) if (!Array.isArray(each)) Reflect.set(each, 'late', true);
    this.#earlier = state;
    const seed = call + 1000 * release + 7919 * Math.floor(this.now());
    const before = look(state);
    editValue(state['data'], seed, this.features);
    state['last'] = this.runs.push({ call, parent: state['last'], seed }) - 1;
    if (throws) throw new Error(JSON.stringify(before));
    return look(state);
  }

  /** Includes all versions from `first`, where 0 stands for none. */
  define(release: number, first: number, version: number): Release {
    const edit = (state: State, call: number, throws: boolean) => this.#edit(release, state, call, throws);
    const common = {
      ...(version > 0 && { version }),
      ...(version > first && { previous: this.define(release, first, version - 1) }),
      codec: codecs[this.#codec],
    };
    if (this.#kind === 'defineObjects')
      return defineObjects({ ...common, initial: empty(), commands: { edit }, queries: { look } } as never) as Release;
    if (this.#kind === 'defineStateMachine') {
      const commands = {
        edit: (state: State, _key: string, call: number, throws: boolean) => edit(state, call, throws),
      };
      return defineStateMachine({ ...common, initial: empty(), commands, queries: { look } } as never) as Release;
    }
    return defineTables({
      ...common,
      tables: { a: table() },
      commands: {
        edit: (db: Db, key: string, call: number, throws: boolean) =>
          edit(db.a.get(key) ?? db.a.set(key, empty()), call, throws),
        remove: (db: Db, key: string) => db.a.delete(key),
      },
      queries: { look: (db: Db, key: string) => look(db.a.get(key) ?? empty()) },
    } as never) as Release;
  }

  /** Repeats the runs that have led to `last`. Returns the description after each one, and their calls. */
  plainRun(last: number): { descriptions: Map<number, string>; calls: number[] } {
    const history: number[] = [];
    for (let at = last; at >= 0; at = this.runs[at]!.parent) history.unshift(at);
    const data = {};
    const descriptions = new Map([[-1, describeValue(data)]]);
    for (const at of history) {
      editValue(data, this.runs[at]!.seed, this.features);
      descriptions.set(at, describeValue(data));
    }
    return { descriptions, calls: history.map((at) => this.runs[at]!.call) };
  }
}

test.each(cases)('seed $seed: $kind with $codec agrees with a plain run', async ({ seed, kind, codec }) => {
  const { below, pick } = dice(seed);
  const app = new Application(kind, codec);
  const firstVersion = kind === 'defineTables' ? 1 : below(2);
  let [release, version, calls, acknowledged] = [0, firstVersion, 0, 0];
  const current = (): Release => app.define(release, firstVersion, version);
  const options = { random: seededRandom(seed), snapshotThresholdEntries: pick([20, 60, 1000]), retainedEntries: 3 };
  const t = await startRows(current(), ids, options);
  app.now = () => t.clock.now();
  t.network.setFaults({ delayMs: { min: 2, max: 2 } });

  const keys = kind === 'defineStateMachine' ? [''] : ['a', 'k/\0😀'];
  /** By key: results, rejections and reads, and the calls that must not take effect. */
  const records = new Map(keys.map((key) => [key, { seen: [] as Seen[], absent: [] as number[] }]));
  const unexpected: unknown[] = [];
  const pending: Promise<unknown>[] = [];
  const finishCalls = () => t.run(Promise.all(pending.splice(0)));

  const lookEverywhere = (key: string): Promise<Seen[]> =>
    t.run(Promise.all(ids.map((id) => t.node(id).read(['look', key]))));

  function propose(id: string, key: string, throws: boolean = below(6) === 0): void {
    const call = calls++;
    const { seen, absent } = records.get(key)!;
    if (throws) absent.push(call);
    const onError = (error: RaftError): void => {
      if (!error.maybeDone) absent.push(call);
      if (error.code !== 'RAFT_COMMAND_REJECTED') return;
      if (throws) seen.push(JSON.parse((error.cause as Error).message));
      else unexpected.push(error);
    };
    const proposal = t.node(id).propose(['edit', key, call, throws], { timeoutMs: 3000 });
    pending.push(proposal.then((result) => (acknowledged++, seen.push(result)), onError));
  }

  /** Starts commands while earlier ones are being committed, and then reads. */
  async function burst(members: readonly string[] = ids): Promise<void> {
    for (let left = 1 + below(8); left > 0; left--) {
      propose(pick(members), pick(keys));
      if (below(2) === 0) await t.clock.advance(below(4));
    }
    const key = pick(keys);
    const read = t.node(pick(members)).read(['look', key], { level: 'local' });
    records.get(key)!.seen.push(await t.run(read));
  }

  async function compare(): Promise<void> {
    await finishCalls();
    // A call that has timed out may still be on its way.
    await t.clock.advance(3000);
    expect([...unexpected, ...t.errors()]).toEqual([]);
    for (const [key, { seen, absent }] of records) {
      const final = await lookEverywhere(key);
      expect(final).toEqual(ids.map(() => final[0]));
      const plain = app.plainRun(final[0]![0]);
      for (const [last, description] of [...seen, ...final]) expect(description).toBe(plain.descriptions.get(last));
      expect(plain.calls).toEqual([...new Set(plain.calls)].filter((call) => !absent.includes(call)));
    }
  }

  const restart = (id: string) => t.restart(id, current(), { isCrash: below(3) > 0 });
  async function deploy(): Promise<void> {
    for (const id of ids) {
      await restart(id);
      await burst();
    }
  }
  const steps: (() => Promise<unknown>)[] = [
    () => restart(pick(ids)),
    () => restart(t.leader()),
    () => t.lead(pick(ids)),
    () => t.run(t.node(pick(ids)).snapshot()),
    () => (release++, deploy()),
    () => (version++, deploy()),
    async function loseUncommittedWrites() {
      const [leader, others] = [t.leader(), t.followers()];
      t.network.isolate(leader);
      for (let left = 2; left > 0; left--) await burst([leader]);
      await t.clock.advance(3000);
      for (let left = below(4); left > 0; left--) await burst(others);
      t.network.heal();
      await t.clock.advance(1000);
      await t.lead(leader);
    },
    async function recreate() {
      if (kind === 'defineStateMachine') return;
      await compare();
      const [id, key] = [pick(ids), pick(keys)];
      records.set(key, { seen: [], absent: [] });
      pending.push(t.node(id).propose([kind === 'defineObjects' ? '$delete' : 'remove', key]));
      propose(id, key);
      await finishCalls();
      // This also waits for all members, whose local reads could otherwise see the deleted value.
      for (const [last] of await lookEverywhere(key)) expect(app.plainRun(last).calls.length).toBeLessThanOrEqual(1);
    },
  ];
  // Each step occurs at least once.
  const plan = [...steps, pick(steps), pick(steps)];
  while (plan.length > 0) {
    await burst();
    await plan.splice(below(plan.length), 1)[0]!();
    await burst();
    await finishCalls();
    // A fault may fail any number of calls, but afterward, every member must make progress.
    const before = acknowledged;
    for (const id of ids) propose(id, pick(keys), false);
    await finishCalls();
    expect(acknowledged).toBe(before + ids.length);
  }
  await compare();
  await t.expectHealthy();
  expect(t.node('1').status().stateMachineVersion?.active).toBe(version);
  // A delayed message would count as a leaked timer.
  t.network.setFaults(undefined);
  await t.clock.advance(10);
});
