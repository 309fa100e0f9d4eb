import { Socket } from 'node:net';
import { join } from 'node:path';
import { realTime } from '@raft/core/internal';
import { joinCluster } from '@raft/embedded';
import type { JoinOptions } from '@raft/embedded';
import { listOnceRuns } from '@raft/kv/internal';
import { beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { read } from '../repo/files.js';
import { temporaryDirectory } from '../support/cleanup.js';
import { freeBasePort } from '../support/ports.js';
import { skipStalls } from '../support/stall-free-clock.js';
import { unpack } from './directories.mjs';
import { hasKind } from './kinds.mjs';
import { patient, text } from './library.mjs';
import { library, recordingOf, releasesWith, thisCheckout } from './recordings.js';
import {
  counter,
  everySecond,
  ids,
  keysOf,
  recordCluster,
  recordScratch,
  storesOf,
  ttlMs,
  webSession,
} from './release-cluster.mjs';
import type { ClusterRecording, ScratchRecording } from './release-cluster.mjs';

const phases = ['snapshot', 'log'];

skipStalls();

// On any machine, the data is opened long after it was written.
beforeEach(() => {
  const { wallNow } = realTime;
  const shiftMs = Date.UTC(2100, 0) - wallNow();
  realTime.wallNow = () => wallNow() + shiftMs;
  return () => void (realTime.wallNow = wallNow);
});

const ownPorts = new Set<number>();

// A member tries the recorded addresses until it learns the new ones, and another process may be listening there.
beforeEach(() => {
  const connect = Reflect.get(Socket.prototype, 'connect');
  const spy = vi.spyOn(Socket.prototype, 'connect').mockImplementation(function (this: Socket, ...args: unknown[]) {
    const [{ port }] = args.flat() as [{ port: number }];
    if (ownPorts.has(port)) return Reflect.apply(connect, this, args);
    process.nextTick(() => this.destroy(new Error(`port ${port} does not belong to this test`)));
    return this;
  });
  return () => {
    spy.mockRestore();
    ownPorts.clear();
  };
});

async function freeAddresses(): Promise<Record<string, string>> {
  const port = await freeBasePort();
  for (const at of ids.keys()) ownPorts.add(port + at);
  return Object.fromEntries(ids.map((id, at) => [id, `127.0.0.1:${port + at}`]));
}

async function start({ features }: Partial<ClusterRecording>, options: Omit<JoinOptions, 'stateMachine'>) {
  const stateMachine = features?.includes('app') ? counter(library.core) : undefined;
  const timing = { electionTimeoutMs: { min: 300, max: 600 } };
  return joinCluster({ ...options, ...timing, stateMachine: stateMachine!, logger() {} });
}

type Member = Awaited<ReturnType<typeof start>>;

/** Reads the recorded values through the API that wrote them. */
async function expectContents({ app, kv }: Member, { features, keys }: ClusterRecording): Promise<void> {
  expect(await keysOf(kv)).toEqual(keys);
  expect(keys).toMatchObject({ snapshot: 'second', log: 'second' });
  if (features.includes('jobs'))
    for (const phase of phases) expect(await kv.ttl(`${phase}/ttl`, patient)).toBeLessThanOrEqual(ttlMs);
  if (features.includes('app')) expect(await app.propose(['add'], patient)).toBe(3);
  if (!features.includes('adapters')) return;
  const { keyv5, keyv6, limits, sessions } = storesOf(library, kv);
  for (const phase of phases) {
    expect(await sessions.get(phase)).toMatchObject(webSession);
    expect([await keyv5.get(phase), await keyv6.get(phase)]).toEqual(['from Keyv 5', 'from Keyv 6']);
  }
  expect(await limits.increment('client')).toMatchObject({ totalHits: 3 });
  expect(await kv.ttl('rate/client', patient)).toBeLessThanOrEqual(ttlMs);
}

/** These need locks, which a restored cluster blocks for a while. */
async function expectJobs(member: Member, { features, keys }: ClusterRecording): Promise<void> {
  const { kv } = member;
  if (features.includes('jobs'))
    for (const phase of phases) expect(await kv.once(phase, () => {}, { rememberMs: ttlMs })).toEqual({ ran: false });
  if (!features.includes('cron')) return;
  const before = JSON.parse(keys['__cron/tick']!);
  const record = async () => JSON.parse(text((await kv.get('__cron/tick', patient))!.value));
  // The recorded instance may still hold the job's lock.
  for await (const { id } of kv.leases(patient)) await kv.revokeLease(id, patient);
  const job = member.cron('tick', everySecond, () => {});
  await vi.waitUntil(async () => (await record()).totals.completed > before.totals.completed, patient.timeoutMs);
  await job.stop();
  expect(await record()).toMatchObject({ since: before.since, recent: expect.arrayContaining(before.recent) });
}

describe('a stopped cluster of three members', () => {
  it.for([...releasesWith('cluster'), thisCheckout])('of %s opens whole, and so does its backup', async (source) => {
    const root = temporaryDirectory();
    const recording: ClusterRecording =
      source === thisCheckout
        ? await recordCluster(library, join(root, 'recorded'), await freeAddresses())
        : recordingOf(source, 'cluster');
    const peers = await freeAddresses();
    const members = await Promise.all(
      ids.map((id) => start(recording, { id, peers, directory: unpack(recording.members[id]!, join(root, id)) })),
    );
    onTestFinished(async () => void (await Promise.all(members.map((member) => member.close()))));
    await Promise.all(members.map((member) => member.ready(patient)));
    const first = members[0]!;
    await expectContents(first, recording);

    // The features of the latest command version work once the leader has heard from every member.
    await expect.poll(() => first.kv.expire('log', ttlMs, patient)).toMatchObject({ existed: true });
    expect(await first.kv.withLock('semaphore', () => 'held', { permits: 2, ...patient })).toBe('held');
    await expectJobs(first, recording);
    // A member can miss a check, and then has no digest.
    const checked = await vi.waitUntil(async () => {
      const result = await first.kv.check(patient);
      return result.members.every(({ digest }) => digest !== undefined) && result;
    }, patient.timeoutMs);
    expect(checked).toMatchObject({ ok: true, members: { length: 3 } });

    expect(recording.backup !== undefined).toBe(source === thisCheckout || hasKind(source, 'backup'));
    if (recording.backup === undefined) return;
    const restoreFrom = join(unpack({ backup: recording.backup }, root), 'backup');
    await using restored = await start(recording, { restoreFrom, directory: join(root, 'restored') });
    await expectContents(restored, recording);
  });
});

describe.each([...releasesWith('scratch'), thisCheckout])('the scratch directory of %s', (source) => {
  it.for([true, false])('opens whole with ephemeral: %s', async (ephemeral) => {
    const { files, keys }: ScratchRecording =
      source === thisCheckout ? await recordScratch(library, temporaryDirectory()) : recordingOf(source, 'scratch');
    expect(keys).toEqual({ snapshot: 'scratch', log: 'scratch' });
    await using member = await start({}, { id: '1', directory: unpack(files, temporaryDirectory()), ephemeral });
    expect(await keysOf(member.kv)).toEqual(keys);
  });
});

it('prefers the data of a release that ignored a scratch directory and wrote next to it', async () => {
  const directory = unpack(recordingOf<ScratchRecording>('6d99cd88', 'scratch').files, temporaryDirectory());
  unpack(recordingOf<ScratchRecording>('1eaaa8ee', 'embedded').files, directory);
  await using member = await start({}, { id: '1', directory, peers: { 1: (await freeAddresses())['1']! } });
  const keys = await keysOf(member.kv);
  expect([keys['log/plain'], keys['log']]).toEqual(['second', undefined]);
});

// f5570e83 wrote the key at the revision `from`, and stopped. 8f5d5e07 then changed the key, and took a snapshot. That release
// copies the watch history from the snapshot that it restored, so the copy lacks the change.
it('reports a gap instead of using a watch history that is older than its snapshot', async () => {
  const { files, from } = JSON.parse(read('tests/recorded/stale-history.json'));
  await using member = await start({ features: ['app'] }, { id: '1', directory: unpack(files, temporaryDirectory()) });
  expect(await keysOf(member.kv)).toEqual({ key: 'after the rollback' });
  await expect(member.kv.changes({ key: 'key' }, from)).rejects.toMatchObject({ code: 'RAFT_HISTORY_GONE' });
});

it('lists the runs of once that 1eaaa8ee recorded as one word', async () => {
  const directory = unpack(recordingOf<ScratchRecording>('1eaaa8ee', 'embedded').files, temporaryDirectory());
  await using member = await start({}, { id: '1', directory, peers: { 1: (await freeAddresses())['1']! } });
  const { kv } = member;
  // That release leaves this after a crash in a job with `ifInterrupted: 'skip'`.
  await kv.set('__once/interrupted', 'started', patient);
  const { items } = await listOnceRuns((prefix, _after, limit) => kv.listPage(prefix, { limit, ...patient }), 10);
  expect(items).toEqual([
    { name: 'interrupted', record: { outcome: 'started' } },
    { name: 'log/once', record: { outcome: 'completed' } },
    { name: 'snapshot/once', record: { outcome: 'completed' } },
  ]);
});
