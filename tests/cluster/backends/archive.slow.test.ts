import { readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { acceptCluster, archive, archiveStatus, readChanges } from '@raft/archive';
import { defineTables, type Logger, RaftError, silent, startNode, table } from '@raft/core';
import { type ClusterClient, connect, nodeService } from '@raft/service';
import { fileStorage, inspectFileStorage } from '@raft/storage-file';
import { levelStorage } from '@raft/storage-level';
import { memoryStorage } from '@raft/storage-memory';
import { grpcConnector, grpcTransport } from '@raft/transport-grpc';
import { tcpConnector, tcpTransport } from '@raft/transport-tcp';
import { expect, onTestFinished, test, vi } from 'vitest';
import { pack, unpack } from '../../recorded/directories.mjs';
import { makeAuthority } from '../../support/certificates.js';
import { startLink } from '../../support/link.js';
import { memoryDirectory } from '../../support/memory-directory.js';
import { freeBasePort } from '../../support/ports.js';
import { skipStalls } from '../../support/stall-free-clock.js';

skipStalls();

const stateMachine = defineTables({
  version: 1,
  replicate: 'rows',
  tables: { items: table<{ text: string }>() },
  commands: { put: (db, key: string, bytes = 0) => void db.items.set(key, { text: String(bytes % 10).repeat(bytes) }) },
  queries: {},
});
const patient = { timeoutMs: 60_000 };
const timing = { heartbeatIntervalMs: 25, electionTimeoutMs: { min: 150, max: 300 } };
type Options = Parameters<typeof startNode>[0];

async function start(
  options: Pick<Options, 'id' | 'bootstrap' | 'storage' | 'transport'> &
    Partial<Pick<Options, 'cacheBytes' | 'clusterId' | 'retainedEntries'>>,
) {
  const node = await startNode({ ...timing, logger: silent, ...options, stateMachine, service: nodeService });
  onTestFinished(() => node.stop());
  return node;
}

function clientOf(peers: readonly string[], connector = tcpConnector()): ClusterClient {
  const client = connect({ peers, connector, stateMachine, ...patient });
  onTestFinished(() => client.close());
  return client;
}

function keepArchiving(client: ClusterClient, directory: string): unknown[] {
  const [events, stopped] = [[] as unknown[], new AbortController()];
  const logger: Logger = (_level, _message, fields) => void events.push(fields?.['event']);
  const done = archive(client, directory, { signal: stopped.signal, logger });
  onTestFinished(() => (stopped.abort(), done));
  return events;
}

async function feedOf(directory: string): Promise<string[]> {
  const feed = [];
  for await (const { cause, changes } of readChanges(directory))
    feed.push([cause, ...changes.map(({ key }) => key)].join(' '));
  return feed;
}

const freeAddress = async (): Promise<string> => `127.0.0.1:${await freeBasePort()}`;

test.each([
  ['grpc', 'level', grpcTransport, grpcConnector, levelStorage],
  ['tcp', 'file', tcpTransport, tcpConnector, fileStorage],
] as const)(
  'archives over %s with TLS, from a log in %s storage',
  async (_, __, makeTransport, makeConnector, makeStorage) => {
    const authority = makeAuthority('ours');
    const [address, data, directory] = [await freeAddress(), memoryDirectory(), memoryDirectory()];
    const tls = authority.issue('1');
    const open = () =>
      start({
        id: '1',
        bootstrap: { 1: address },
        storage: makeStorage({ directory: data }),
        transport: (options) => makeTransport({ ...options, tls }),
        cacheBytes: 1,
      });
    const client = clientOf([address], makeConnector({ tls: authority.issue('archiver') }));
    const node = await open();
    await node.propose(['put', 'a'], patient);
    await archive(client, directory, { once: true });
    // The largest entries must fit in a response too.
    for (const [key, bytes] of [
      ['b', 0],
      ['c', 4_000_000],
      ['d', 0],
    ] as const)
      await node.propose(['put', key, bytes], patient);
    await archive(client, directory, { once: true });
    expect(await feedOf(directory)).toEqual(['initial a', 'call b', 'call c', 'call d']);
  },
);

test('stops if storage repair and recover have removed entries that the archive has', async () => {
  const [address, data, directory] = [await freeAddress(), memoryDirectory(), memoryDirectory()];
  const open = (clusterId?: string) =>
    start({
      id: '1',
      clusterId,
      bootstrap: { 1: address },
      storage: fileStorage({ directory: data }),
      transport: tcpTransport,
    });
  let node = await open();
  await node.propose(['put', 'a'], patient);
  await archive(clientOf([address]), directory, { once: true });
  for (const key of ['doomed', 'later']) await node.propose(['put', key], patient);
  await archive(clientOf([address]), directory, { once: true });
  // A clean stop may save a snapshot, so continue with the files that a crash would leave.
  const crashed = pack(data);
  await node.stop();
  rmSync(data, { recursive: true });
  unpack(crashed, data);

  const path = readdirSync(data)
    .filter((name) => name.endsWith('.log'))
    .map((name) => join(data, name))
    .find((each) => readFileSync(each).includes('doomed'))!;
  const bytes = readFileSync(path);
  writeFileSync(path, bytes.fill(0, bytes.indexOf('doomed'), bytes.indexOf('doomed') + 1));
  let inspector = await inspectFileStorage({ directory: data });
  await inspector.repair({ apply: true, copyTo: join(memoryDirectory(), 'copy') });
  await inspector.close();
  // A recovery requires one start after the repair.
  await (await open()).stop();
  inspector = await inspectFileStorage({ directory: data });
  const configuration = {
    voters: ['1'],
    outgoing: [],
    learners: [],
    addresses: { 1: address },
    stores: {},
    returning: [],
  };
  await inspector.recover({
    apply: true,
    copyTo: join(memoryDirectory(), 'copy'),
    clusterId: 'recovered',
    configuration,
  });
  await inspector.close();

  node = await open('recovered');
  for (const key of ['b', 'c', 'd']) await node.propose(['put', key], patient);
  const client = clientOf([address], tcpConnector({ clusterId: 'recovered' }));
  await expect(archive(client, directory, { once: true })).rejects.toMatchObject({ code: 'RAFT_HISTORY_CHANGED' });
  await acceptCluster(client, directory);
  expect((await feedOf(directory)).at(-1)).toBe('gap b c d doomed later');
});

test('follows the majority when its leader is partitioned, and never archives an uncommitted call', async () => {
  const port = await freeBasePort();
  const ids = ['1', '2', '3'];
  const bootstrap = Object.fromEntries(ids.map((id) => [id, `127.0.0.1:${port + Number(id)}`]));
  let isolated: string | undefined;
  const nodes = await Promise.all(
    ids.map((id) =>
      start({
        id,
        bootstrap,
        storage: memoryStorage(),
        transport(options) {
          const transport = tcpTransport(options);
          const send = transport.send.bind(transport);
          transport.send = (group, messages) =>
            send(
              group,
              messages.filter(({ from, to }) => from !== isolated && to !== isolated),
            );
          return transport;
        },
      }),
    ),
  );
  const leader = () =>
    vi.waitFor(
      () => nodes.find((node) => node.id !== isolated && node.status().role === 'leader') ?? expect.unreachable(),
    );
  await nodes[0]!.propose(['put', 'a'], patient);
  const directory = memoryDirectory();
  const events = keepArchiving(clientOf(Object.values(bootstrap)), directory);
  await expect.poll(() => events).toContain('archive_backup');

  const old = await leader();
  isolated = old.id;
  const uncommitted = old.propose(['put', 'uncommitted'], { timeoutMs: 500 });
  await expect(uncommitted).rejects.toBeInstanceOf(RaftError);
  await (await leader()).propose(['put', 'b'], patient);
  await expect.poll(() => feedOf(directory)).toEqual(['initial a', 'call b']);
  isolated = undefined;
  await old.propose(['put', 'c'], patient);
  await expect.poll(() => feedOf(directory)).toEqual(['initial a', 'call b', 'call c']);
});

test('keeps up over a distant link with writes of several pages per round trip', async () => {
  const [address, directory] = [await freeAddress(), memoryDirectory()];
  const link = await startLink({ target: address });
  onTestFinished(() => link.close());
  const node = await start({
    id: '1',
    bootstrap: { 1: address },
    storage: memoryStorage(),
    transport: tcpTransport,
    retainedEntries: 32,
  });
  await node.propose(['put', 'a'], patient);
  const connector = tcpConnector();
  const client = clientOf([address], { connect: (_, options) => connector.connect(link.address, options) });
  const events = keepArchiving(client, directory);
  await expect.poll(() => events).toContain('archive_backup');
  link.set({ roundTripMs: 100, bitsPerSecond: Infinity });

  // Each round writes four pages, and lasts as long as one request over the link. The log keeps the last few rounds.
  for (let round = 0; round < 10; round++) {
    for (let n = 0; n < 4; n++) await node.propose(['put', String(n), 600_000 + round], patient);
    await node.snapshot();
    await client.members();
  }
  const { appliedIndex } = node.status();
  await expect
    .poll(async () => (await archiveStatus(directory)).ranges.at(-1)!.until.index, { interval: 200 })
    .toBeGreaterThanOrEqual(appliedIndex);
  expect(events).toEqual(['archive_backup']);
});
