// Jest runs tests in a vm context, so values and errors that Node.js creates come from another realm.
import { mkdtempSync, writeFileSync } from 'node:fs';
import { defineStateMachine, RaftError, structuredCodec } from '@raft/core';
import { joinCluster, saveBackup } from '@raft/embedded';

const timeoutMs = 60_000;
const definition = {
  initial: { values: [] },
  commands: { add: (state, value) => state.values.push(structuredClone(value)) },
  queries: { values: (state) => state.values },
};

async function withCluster(options, task) {
  const cluster = await joinCluster({ logger() {}, ...options });
  try {
    return await task(cluster);
  } finally {
    await cluster.close();
  }
}

test.each([
  ['response.json()', { items: [{ id: 1 }] }, (value) => Response.json(value).json(), {}],
  ['a cloned object', { items: [{ id: 1 }] }, structuredClone, {}],
  ['a cloned Map', new Map([['a', { id: 1 }]]), structuredClone, { codec: structuredCodec() }],
  ['a cloned Set', new Set([1, 2]), structuredClone, { codec: structuredCodec() }],
  ['a cloned Date', new Date(1000), structuredClone, { codec: structuredCodec() }],
  ['a cloned Uint8Array', Uint8Array.of(1, 2), structuredClone, { codec: structuredCodec() }],
])(
  'keeps %s through a snapshot, a restart and a restore',
  async (_, value, copy, encoding) => {
    const stateMachine = defineStateMachine({ ...definition, ...encoding });
    const directory = mkdtempSync('data/jest-');
    const backup = `${directory}.backup`;
    await withCluster({ directory, stateMachine }, async ({ app, kv }) => {
      await app.propose(['add', await copy(value)]);
      await kv.snapshot('local');
      await saveBackup(kv, backup);
    });
    for (const options of [{ directory }, { directory: `${directory}-restored`, restoreFrom: backup }])
      expect(await withCluster({ ...options, stateMachine }, ({ app }) => app.read(['values']))).toEqual([value]);
  },
  timeoutMs,
);

test.each(['plain', 'thread', 'shared'])(
  'stores JSON under a lock in %s mode',
  async (mode) => {
    const options = { directory: mkdtempSync('data/jest-'), thread: mode === 'thread', shared: mode === 'shared' };
    await withCluster(options, async ({ kv }) => {
      await kv.withLock('lock', () => kv.json('orders/').set('a', structuredClone({ id: 1 })));
      expect(await kv.json('orders/').get('a')).toMatchObject({ value: { id: 1 } });
    });
  },
  timeoutMs,
);

test(
  'reports a locked directory and file system errors',
  async () => {
    const directory = mkdtempSync('data/jest-');
    const file = `${directory}.file`;
    writeFileSync(file, '');
    await withCluster({ directory }, async ({ kv }) => {
      await expect(joinCluster({ directory })).rejects.toMatchObject({ code: 'RAFT_STORAGE_IN_USE' });
      await expect(saveBackup(kv, `${file}/backup`)).rejects.toThrow(/ENOTDIR|EEXIST|not a directory/);
    });
    const error = await joinCluster({ directory: `${file}/data` }).catch((error) => error);
    expect(error).toBeInstanceOf(RaftError);
    expect(error.message).toMatch(/ENOTDIR|not a directory/);
  },
  timeoutMs,
);
