import { join } from 'node:path';
import { deserialize, serialize } from 'node:v8';
import { structuredCodec } from '@raft/core';
import { joinCluster } from '@raft/embedded';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { temporaryDirectory } from '../../support/cleanup.js';
import { freeBasePort } from '../../support/ports.js';
import { skipStalls } from '../../support/stall-free-clock.js';
import { clientOf, failed, keysOf, linesOf, patient, shopOf, startShop, tokenOf } from '../support/rows-client.js';

skipStalls();

const users = (count: number): string[] => Array.from({ length: count }, (_, n) => `u${1000 + n}`);

describe.each([
  ['rows', 'tcp', 3],
  ['commands', 'grpc', 1],
] as const)('with replicate: %j, over %s, and %i nodes', (replicate, transport, size) => {
  it('lists the tables, shows a row, and pages through a table or an index', async () => {
    const { node, run } = await startShop({ replicate, transport, size });
    await node.propose(['fill', 2400], patient);
    expect((await run('rows')).stdout).toBe('TABLE  ROWS  INDEXES\nusers  2400  byCity\nnotes  0\n');
    expect(linesOf(await run('rows --output json'))[0]!['tables']).toEqual([
      { name: 'users', rows: 2400, indexes: ['byCity'] },
      { name: 'notes', rows: 0, indexes: [] },
    ]);
    expect(await run('rows users u1001')).toEqual({
      code: 0,
      stdout: '{"table":"users","key":"u1001","row":{"city":"oslo","age":-1}}\n',
      stderr: '',
    });
    expect(await run('rows users u100')).toEqual(failed(4, 'row not found'));
    expect(await run('rows notes')).toEqual({ code: 0, stdout: '', stderr: '' });

    const first = await run('rows users');
    expect([keysOf(first), first.stderr]).toEqual([users(50), expect.stringContaining('only the first 50 rows')]);
    expect((await run('rows users --output json')).stderr).toMatch(/^{"warnings":.*first 50 rows/);
    expect(keysOf(await run('rows users --start u1100 --limit 1500'))).toEqual(users(1600).slice(100));
    const paris = await run('rows users --index byCity --match ["paris"] --limit 1200');
    expect([keysOf(paris), paris.stderr]).toEqual([
      users(2400)
        .filter((_, n) => n % 2 === 0)
        .toReversed(),
      '',
    ]);
    expect((await run('rows users --index byCity --match ["oslo",-3] --csv')).stdout).toBe(
      '\ufeff"key","city","age"\n"u1003","oslo",-3\n',
    );
    expect(await run('rows user')).toEqual(failed(2, 'no such table; the tables are users, notes'));
    expect(await run('rows constructor')).toEqual(failed(2, 'no such table'));
    expect(await run('rows users --index byAge')).toEqual(failed(2, 'has no index byAge'));
    expect(await run('rows users --index byCity --match [null]')).toEqual(failed(2, 'invalid part of match'));
  });

  it('exports from the cluster and from a backup, and rejects an unknown table', async () => {
    const { node, run } = await startShop({ replicate, transport });
    const file = join(temporaryDirectory(), 'shop.backup');
    await node.propose(['fill', 2400], patient);
    await run(`backup ${file}`);
    const live = (await run('rows users --limit 9999 --csv')).stdout;
    for (const source of ['--all', `--backup ${file}`]) {
      expect(keysOf(await run(`rows ${source}`))).toEqual(users(2400));
      expect((await run(`rows users ${source} --csv`)).stdout).toBe(live);
      expect(keysOf(await run(`rows users u1001 ${source}`))).toEqual(['u1001']);
      expect(await run(`rows users u100 ${source} --csv`)).toEqual(failed(4, 'row not found'));
      expect(await run(`rows user ${source} --csv`)).toEqual(failed(2, '"user"'));
    }
    expect(await run('rows notes --all')).toEqual({ code: 0, stdout: '', stderr: '' });
    // Only a backup of logged rows can tell an empty table from a typo.
    expect((await run(`rows notes --backup ${file}`)).code).toBe(replicate === 'rows' ? 0 : 2);
    expect(await run(`rows --backup ${file}.missing`)).toMatchObject({ stderr: expect.stringContaining('.missing') });
  });
});

it('needs the admin role', async () => {
  const { node, run } = await startShop();
  await node.propose(['fill', 1], patient);
  for (const line of ['rows', 'rows users', 'rows users u1000', 'rows users --index byCity', 'rows --all'])
    expect(await run(line, { env: { RAFT_TOKEN: tokenOf('write') } })).toEqual(failed(1, 'requires the admin role'));
});

it('shows no row without a quorum, because it may be outdated', async () => {
  const { node, nodes, run } = await startShop({ size: 2 });
  await node.propose(['fill', 1], patient);
  await nodes.find((other) => other !== node)!.stop();
  expect(await run('rows users u1000 --timeout 500ms')).toEqual(failed(1, 'timed out'));
});

it('skips no row if a page ends at a key with half a surrogate pair', async () => {
  const { node, run } = await startShop();
  const keys = ['', 'gig\ud83c', 'gig🎸', 'gig🎺', 'z'];
  for (const key of keys)
    await node.propose(['put', 'users', key, { city: key, age: 1, text: 'x'.repeat(300_000) }], patient);
  for (const line of ['rows users', 'rows users --index byCity', 'rows users --all'])
    expect(keysOf(await run(line))).toEqual(keys);
});

const rich = { tags: new Set(['a']), sizes: new Map([['s', 1n]]), at: new Date(0), bytes: Uint8Array.of(255), n: NaN };
const plain = { tags: ['a'], sizes: [['s', '1']], at: '1970-01-01T00:00:00.000Z', bytes: '/w==', n: 'NaN' };

const $types = {
  '/row/at': 'Date',
  '/row/bytes': 'Uint8Array',
  '/row/n': 'number',
  '/row/sizes': 'Map',
  '/row/sizes/0/1': 'bigint',
  '/row/tags': 'Set',
};

it('converts the values of structuredCodec alike on the server and in an export', async () => {
  const { node, run } = await startShop({ codec: structuredCodec() });
  await node.propose(['put', 'notes', 'k', rich], patient);
  for (const line of ['rows notes', 'rows notes --all'])
    expect(linesOf(await run(line))).toEqual([{ table: 'notes', key: 'k', row: plain, $types }]);
});

it.each(['rows', 'commands'] as const)(
  'lists the rows of a custom codec, but cannot export them (%s)',
  async (replicate) => {
    const { node, run } = await startShop({ replicate, codec: { encode: serialize, decode: deserialize } });
    await node.propose(['put', 'notes', 'k', rich], patient);
    expect(linesOf(await run('rows notes'))).toEqual([{ table: 'notes', key: 'k', row: plain, $types }]);
    expect(await run('rows notes --all')).toEqual(failed(2, 'custom codec'));
  },
);

it.each([false, true])('reads the tables of joinCluster, and not its keys (shared: %s)', async (shared) => {
  const address = `127.0.0.1:${await freeBasePort()}`;
  const cluster = await joinCluster({
    id: 1,
    peers: { 1: address },
    directory: temporaryDirectory(),
    stateMachine: shopOf(),
    shared,
    clusterToken: 'a-cluster-token-for-tests',
    clientTokens: { write: tokenOf('write'), admin: tokenOf('admin') },
    logger() {},
  });
  onTestFinished(() => cluster.close());
  await cluster.app.propose(['fill', 3], patient);
  await cluster.kv.set('users/key', 'value', patient);
  const run = clientOf(address);
  for (const line of ['rows users', 'rows --all']) expect(keysOf(await run(line))).toEqual(users(3));
  expect(keysOf(await run('rows users --index byCity'))).toEqual(['u1001', 'u1002', 'u1000']);
  expect(await run('rows users', { env: { RAFT_TOKEN: tokenOf('write') } })).toEqual(failed(1, 'admin role'));
});

it('shows the progress of an export', async () => {
  const { node, run } = await startShop();
  const file = join(temporaryDirectory(), 'shop.backup');
  await node.propose(['fill', 2400], patient);
  await run(`backup ${file}`);
  await node.stop();
  vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval'] });
  onTestFinished(() => void vi.useRealTimers());
  const shown: string[] = [];
  await run(`rows --backup ${file}`, {
    stdout: () => void vi.advanceTimersByTime(1000),
    progress: (line) => void shown.push(line),
  });
  expect(shown.slice(-2)).toEqual(['exported 2400 rows', '']);
  expect(vi.getTimerCount()).toBe(0);
});
