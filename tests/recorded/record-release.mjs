// node tests/recorded/record-release.mjs COMMIT [BUILT_CHECKOUT]
// Builds a release, and records each kind of data that it stores in COMMIT.json, along with what it reads from that data.
// Keeps the recordings that the file already has. When a release adds a command or a format, use it in `write`, `writeTables`
// or a release-*.mjs file.
import { once } from 'node:events';
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { buildEarlier } from '../../scripts/earlier.mjs';
import { pack, unpack } from './directories.mjs';
import { commits, hasKind } from './kinds.mjs';
import { recordArchive } from './release-archive.mjs';
import { recordArchiveHeaders } from './release-archive-headers.mjs';
import { ids, recordCluster, recordScratch } from './release-cluster.mjs';
import { contentsOf, notebook, recordedTtlMs } from './release-data.mjs';
import { recordJoint } from './release-joint.mjs';
import { applications, recordReplay } from './release-replay.mjs';
import { recordRows, rowSetups } from './release-rows.mjs';
import { shops } from './release-tables.mjs';
import { recordTypedRows } from './release-typed-rows.mjs';
import { recordValues, valueSetups } from './release-values.mjs';

const [commit, built] = process.argv.slice(2);
if (commit === undefined) throw new Error('usage: node tests/recorded/record-release.mjs COMMIT [BUILT_CHECKOUT]');
if (!commits.includes(commit)) throw new Error(`cannot record ${commit}: add it to tests/process/releases.txt first`);
const scratch = mkdtempSync(join(tmpdir(), 'raft-recorded-'));
process.on('exit', () => rmSync(scratch, { recursive: true }));
const checkout = resolve(built ?? join(scratch, 'checkout'));
if (built === undefined) buildEarlier(commit, checkout);

/** A package that the release does not have yet is empty. */
const part = async (name, file = 'index') =>
  existsSync(join(checkout, name, 'package.json')) ? import(join(checkout, name, `dist/${file}.js`)) : {};
const { kvV1 } = await part('proto');
const library = {
  core: await part('packages/core'),
  archive: await part('packages/archive'),
  service: await part('packages/service'),
};
for (const name of ['embedded', 'kv', 'storage-file', 'storage-level', 'transport-memory'])
  Object.assign(library, await part(`packages/${name}`));
for (const file of ['express-rate-limit', 'fastify-session', 'keyv'])
  Object.assign(library, await part('packages/adapters', file));
const { core, encodeCompareAndSet, fileStorage, joinCluster, levelStorage, memoryNetwork } = library;
const { KvClient, kvService, KvStateMachine } = library;

const commandVersion = new KvStateMachine().commandVersions?.latest ?? 0;
const ttlMs = recordedTtlMs(commandVersion);
// The default contains the host name.
const owner = commandVersion >= 2 && { owner: 'recorder' };

async function startStore(storage) {
  const network = memoryNetwork();
  const transport = network.transport({ nodeId: '1', onCall: (call) => serve(call) });
  const node = core.createNode({
    id: '1',
    bootstrap: { 1: '1' },
    retainedEntries: 0,
    storage,
    transport,
    stateMachine: new KvStateMachine(),
  });
  const serve = kvService(node);
  await transport.start();
  await node.start();
  return { node, kv: new KvClient({ peers: { 1: '1' }, connector: network.connector(), ...owner }) };
}

async function startEmbedded(directory, stateMachine) {
  const application = commandVersion >= 2 && { stateMachine: stateMachine ?? notebook(core) };
  return joinCluster({
    directory,
    id: '1',
    peers: '1=127.0.0.1:7001',
    listen: '127.0.0.1:0',
    ...owner,
    ...application,
  });
}

const setups = {
  simplefile: (directory) => startStore(fileStorage({ directory, segmentBytes: 128 * 1024 })),
  level: (directory) => startStore(levelStorage({ directory })),
  embedded: startEmbedded,
};

/** Uses every kind of command on names that start with `phase`. Returns a session and the result of its last command. */
async function write({ node, kv, app }, phase) {
  const name = (suffix) => `${phase}/${suffix}`;
  const bytes = (suffix) => Buffer.from(name(suffix));
  const propose = (command) => node.propose(kvV1.Command.encode(command).finish());

  // These come first, because a snapshot holds only the history since the switch to version 2.
  if (commandVersion >= 2) {
    for (const waiter of ['c', 'd', 'e'])
      await propose({ grantPermit: { ttlMs, lock: bytes('semaphore'), permits: 2, owner: waiter } });
    await kv.json(name('json/')).set('user', { name: 'Zoë', tags: [1, null] });
    await propose({ etcd: { put: { key: bytes('etcd'), value: Buffer.from('x') } } });
    await app?.propose(['add', 21n]);
    await app?.propose(['note', phase, new Date(0)]);
  }

  await kv.set(name('plain'), 'first');
  await kv.set(name('plain'), 'second');
  await kv.set(name('deleted'), 'x');
  await kv.delete(name('deleted'));
  await kv.increment('counter', 21);
  await kv.transaction({
    compare: [{ key: name('plain'), value: 'second' }],
    success: ['tree/a', 'tree/b', 'transaction'].map((key) => ({ set: name(key), value: 'x' })),
  });
  await kv.deletePrefix(name('tree/'));
  await kv.set(name('ttl'), 'x', { ttlMs });
  if (commandVersion >= 3) {
    await kv.set(name('renewed'), 'x');
    await kv.expire(name('renewed'), ttlMs);
  }
  if (commandVersion >= 4) {
    await kv.set(name('updated'), '1', { ttlMs });
    await kv.json(name('')).update('updated', (count) => count + 1);
  }
  if (commandVersion >= 5) {
    await kv.set(name('counted'), '1');
    await kv.increment(name('counted'), 1, { ttlMs });
  }
  await kv.set(name('expired'), 'x', { ttlMs: 1 });
  while (await kv.get(name('expired'))) await sleep(10);
  const [lease, revoked] = [await kv.lease({ ttlMs }), await kv.lease({ ttlMs })];
  await kv.set(name('leased'), 'x', { lease });
  await kv.set(name('revoked'), 'x', { lease: revoked });
  await revoked.revoke();
  await propose({ renewLeases: { ids: [lease.id] } });
  for (const waiter of ['a', 'b']) await propose({ grantLease: { ttlMs, lock: bytes('lock'), owner: waiter } });
  await kv.once(name('once'), () => 'done', { rememberMs: 604_800_000 });

  const session = { id: await node.registerSession(), sequence: 1 };
  const result = await node.propose(encodeCompareAndSet(name('session'), { absent: true }, 'x'), { session });
  // Wait for a tick, which is the only entry that an idle leader writes.
  const { lastIndex } = node.status();
  while (node.status().appliedIndex <= lastIndex) await sleep(10);
  return { key: name('session'), session, result };
}

/** Leaves rows, a rejected command, an alarm that has run, a pending alarm and a stored cursor. */
async function writeTables({ app }, phase, price) {
  await app.propose(['place', `${phase}/plain`, 'Zoë', price]);
  await app.propose(['place', `${phase}/pending`, 'Zoë', price + 0.5, Date.UTC(2200, 0)]);
  await app.propose(['place', `${phase}/other`, 'Ada', price]);
  await app.propose(['place', `${phase}/cheap`, 'Zoë', price - 1]);
  await app.propose(['place', `${phase}/rejected`, 'Zoë', -1]).catch(() => {});
  await app.propose(['place', `${phase}/canceled`, 'Zoë', price, 1]);
  while (!(await app.read(['all'])).refunds.some(({ key }) => key === `${phase}/canceled`)) await sleep(10);
  await app.propose(['bookmark', phase, (await app.read(['page'])).next]);
}

async function recordTables(directory) {
  const cluster = await startEmbedded(directory, shops(core).shop);
  await writeTables(cluster, 'snapshot', 20);
  await cluster.node.snapshot();
  await writeTables(cluster, 'log', 10);
  const { snapshotIndex, lastIndex } = cluster.node.status();
  const recording = { snapshotIndex, lastIndex, contents: await cluster.app.read(['all']), files: pack(directory) };
  await cluster.node.stop();
  return recording;
}

async function recordStore(start, directory) {
  const first = await start(directory);
  const sessions = [await write(first, 'snapshot')];
  await first.node.snapshot();
  sessions.push(await write(first, 'log'));
  // Copy the files of the idle node, because a clean stop may replace the entries with a snapshot.
  const { snapshotIndex, lastIndex } = first.node.status();
  const files = pack(directory);
  await first.node.stop();

  const second = await start(unpack(files, `${directory}-copy`));
  const contents = await contentsOf(second.kv);
  await second.node.stop();
  return { snapshotIndex, lastIndex, sessions, contents, files };
}

async function freeAddresses() {
  const servers = ids.map(() => createServer().listen(0, '127.0.0.1'));
  await Promise.all(servers.map((server) => once(server, 'listening')));
  const ports = servers.map((server) => server.address().port);
  await Promise.all(servers.map((server) => once(server.close(), 'close')));
  return Object.fromEntries(ids.map((id, at) => [id, `127.0.0.1:${ports[at]}`]));
}

const recorders = {
  simplefile: (directory) => recordStore(setups.simplefile, directory),
  level: (directory) => recordStore(setups.level, directory),
  embedded: (directory) => recordStore(setups.embedded, directory),
  tables: recordTables,
  async rows(directory) {
    const rows = {};
    for (const setup of rowSetups) rows[setup] = await recordRows(library, setup, join(directory, setup));
    return rows;
  },
  cluster: async (directory) => recordCluster(library, directory, await freeAddresses()),
  scratch: (directory) => recordScratch(library, directory),
  joint: (directory) => recordJoint(library, directory),
  archive: (directory) => recordArchive(library, directory),
  async values(directory) {
    const values = {};
    for (const setup of valueSetups) values[setup] = await recordValues(library, setup, join(directory, setup));
    return values;
  },
  archiveHeaders: (directory) => recordArchiveHeaders(library, directory),
  typedRows: (directory) => recordTypedRows(library, checkout, directory),
};
for (const name of Object.keys(applications)) recorders[name] = (directory) => recordReplay(library, name, directory);

const file = join(import.meta.dirname, `${commit}.json`);
const recordings = existsSync(file) ? JSON.parse(readFileSync(file, 'utf8')) : {};
for (const [kind, record] of Object.entries(recorders)) {
  if (kind in recordings || !hasKind(commit, kind)) continue;
  console.log(`recording ${kind}`);
  recordings[kind] = await record(join(scratch, kind));
  writeFileSync(file, `${JSON.stringify(recordings, undefined, 2)}\n`);
}
// The clients are still open.
process.exit();
