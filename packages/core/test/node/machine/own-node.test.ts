import { describe, expect, test } from 'vitest';
import { watch } from '../support/outcome.js';
import { applySlowly, bank, codec, LIMIT_MS, startBank } from './support.js';
import type { Methods, Started } from './support.js';

const local = { level: 'local' } as const;
const namesQuery = expect.stringContaining('call this.query instead');

describe('a method that awaits its own node gets an error that names this.query', () => {
  const methods: Record<string, (call: () => Promise<unknown>) => Methods> = {
    apply: (call) => ({
      apply(entries) {
        return applySlowly(this, entries, call);
      },
    }),
    query: (call) => ({ query: call }),
    snapshot: (call) => ({
      async *snapshot() {
        await call();
        yield codec.encode(this.accounts);
      },
    }),
    digest: (call) => ({ digest: () => call().then(() => '') }),
  };
  type Call = (node: Started['node']) => Promise<unknown>;
  const write: Call = (node) => node.propose(1);

  test.each<[string, string, Call, Call]>([
    ['apply', 'a local read', write, (node) => node.read('all', local)],
    ['apply', 'a barrier', write, (node) => node.barrier()],
    ['apply', 'a command', write, write],
    ['snapshot', 'a command', (node) => node.snapshot(), write],
    ['digest', 'a command', (node) => node.check({ timeoutMs: 10_000 }), write],
  ])('%s that awaits %s', async (method, _, trigger, call) => {
    let error: unknown;
    let isFirst = true;
    const once = async () => {
      if (!isFirst) return;
      isFirst = false;
      await call(t.node).catch((caught) => (error = caught));
    };
    const t: Started = await startBank(methods[method]!(once));
    watch(trigger(t.node));
    await t.clock.until(() => error !== undefined, 'the call fails');
    expect([String(error), t.logged('apply_stalled')]).toEqual([namesQuery, [namesQuery]]);
    await t.run(t.node.propose(1));
  });

  test('query that awaits a command', async () => {
    const t: Started = await startBank(methods['query']!(() => t.node.propose(1)));
    const read = watch(t.node.read('all', local));
    await t.clock.advance(LIMIT_MS);
    expect([String(read.error), t.machine.accounts.bob]).toEqual([namesQuery, 1]);
  });

  test('upgraded that awaits a read', async () => {
    let error: unknown;
    const t: Started = await startBank({
      commandVersions: { latest: 1, automatic: 0, of: () => 1 },
      upgraded: (): unknown => t.node.read('all', local).catch((caught) => (error = caught)),
    });
    await t.run(t.node.propose(1, { timeoutMs: 10_000 }));
    expect(String(error)).toEqual(namesQuery);
  });

  test('restore that awaits a read, during the start', async () => {
    const t = await startBank({});
    await t.run(t.node.propose(1));
    await t.run(t.node.snapshot());
    await expect(t.restart({ restore: () => t.nodeOf('1').barrier(local) })).rejects.toThrow('this.query');
  });

  test("restore that awaits a read, for the leader's snapshot", async () => {
    let error: unknown;
    const methods: Methods = {
      async restore(chunks) {
        await t
          .nodeOf('3')
          .read('all', local)
          .catch((caught) => (error = caught));
        return bank().restore.call(this, chunks);
      },
    };
    const t: Started = await startBank(methods, ['1', '2', '3'], { retainedEntries: 0 });
    await t.sendSnapshot();
    await t.clock.until(() => error !== undefined, 'the read fails');
    expect([String(error), await t.run(t.nodeOf('3').read('all'))]).toEqual([namesQuery, { ada: -1, bob: 1 }]);
  });
});

test('a slow apply may start calls that it does not await, also from a timer', async () => {
  const calls: Promise<unknown>[] = [];
  const t: Started = await startBank({
    apply(entries) {
      if (calls.length > 0) return bank().apply.call(this, entries);
      calls.push(t.node.read('all', local), t.node.propose(10));
      calls.push(t.sleep(1).then(() => t.node.read('all', local)));
      return applySlowly(this, entries, () => t.sleep(3 * LIMIT_MS));
    },
  });
  await t.run(t.node.propose(1));
  expect(await t.run(Promise.all(calls))).toEqual([{ ada: -1, bob: 1 }, 11, { ada: -1, bob: 1 }]);
});
