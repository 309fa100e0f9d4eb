import { StorageError } from '@raft/core';
import { describe, expect, test, vi } from 'vitest';
import { dividedVariants, runsGateCases } from '../../../tests/support/tier.js';
import { watch } from '../../kv/test/support/outcome.js';
import { start } from '../../kv/test/support/routed-client.js';
import { rateLimitStore } from '../src/express-rate-limit.js';
import { keyvStore } from '../src/keyv.js';
import { WebSessions } from '../src/sessions.js';

const full = new StorageError('RAFT_STORAGE_FULL', 'no space left');

async function startSick(where: Parameters<typeof start>[0], sick: string, fault: string) {
  const cluster = await start(where, { isPinned: where !== 'remote' });
  const { client, disks, leader, follower, run } = cluster;
  const others = [...disks.keys()].filter((id) => id !== leader.id);
  if (sick === 'the sole voter') await run(client.changeMembers({ learners: others }));
  await run(client.increment('rate/shared', 7));
  const ids = sick === 'both followers' ? others : [sick === 'a follower' ? follower.id : leader.id];
  function setSick(isSick: boolean): void {
    for (const disk of ids.map((id) => disks.get(id)!)) {
      if (fault === 'hung') disk[isSick ? 'hold' : 'release']();
      else disk.failAppend = () => (isSick && disk.appends.at(-1)!.entries.length > 0 ? full : undefined);
    }
  }
  setSick(true);
  return { ...cluster, setSick };
}

describe.each(dividedVariants(['hung', 'full']))('with a %s disk', (fault) => {
  test.each([
    ['a follower', 'follower'],
    ['the leader', 'leader'],
    ['both followers', 'leader'],
    ['the sole voter', 'leader'],
    ['the sole voter', 'follower'],
    ['the sole voter', 'remote'],
  ] as const)('on %s, the writes of a %s client fail quickly until it recovers', async (sick, where) => {
    const { client, time, run, setSick } = await startSick(where, sick, fault);
    const [cache, limits] = [keyvStore(client), rateLimitStore(client, { prefix: 'rate/', localFallback: true })];
    const isRejected = sick === 'the sole voter' && fault === 'full';
    using _ = vi.spyOn(console, 'error').mockImplementation(() => {});
    const reads = [];
    for (const ms of [7000, 350]) {
      const writes = [watch(cache.set('a', '')), watch(new WebSessions(client, {}).set('a', {}))];
      const hit = watch(limits.increment('a'));
      // Reads that succeed must not hide the stall.
      for (let elapsed = 0; elapsed < ms; elapsed += 70) {
        reads.push(watch(cache.get('b')));
        await time.advance(70);
      }
      for (const { error } of writes)
        expect(String(error)).toContain(isRejected ? 'disk is full' : 'writes have been stalled');
      expect([hit.settled, hit.error]).toEqual([true, undefined]);
    }
    if (sick === 'the sole voter') expect(reads.filter(({ error }) => error)).toEqual([]);
    setSick(false);
    await time.advance(3000);
    expect(await run(limits.increment('shared'))).toMatchObject({ totalHits: 8 });
    if (isRejected) return;
    // The next stall gets the full time again.
    await time.advance(200);
    setSick(true);
    const write = watch(cache.set('a', ''));
    await time.advance(3000);
    expect(write.error).toBeUndefined();
    setSick(false);
  });

  test('on the leader, a remote client continues with the next leader', async () => {
    const { client, run } = await startSick('remote', 'the leader', fault);
    expect(await run(rateLimitStore(client, { prefix: 'rate/' }).increment('shared'))).toMatchObject({ totalHits: 8 });
  });
});

if (runsGateCases) {
  test('calls wait for a disk that takes 3 s per write', async () => {
    const { client, time, run, setSick } = await startSick('leader', 'the sole voter', 'hung');
    const hits = [];
    for (let step = 1; step <= 12; step++) {
      hits.push(rateLimitStore(client, { prefix: 'rate/' }).increment('a'));
      await time.advance(1000);
      if (step % 3 === 0) setSick(false);
      setSick(step < 12);
    }
    expect((await run(Promise.all(hits))).at(-1)).toMatchObject({ totalHits: 12 });
  });
}
