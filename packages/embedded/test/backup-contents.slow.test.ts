import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { defineStateMachine } from '@raft/core';
import { describe, expect, it } from 'vitest';
import { temporaryDirectory } from '../../../tests/support/cleanup.js';
import { joinCluster } from '../src/index.js';

const padded = defineStateMachine({ initial: { padding: 'p'.repeat(600_000) }, commands: { noop() {} }, queries: {} });

describe.each([
  ['the store', {}],
  ['the store and an application', { stateMachine: padded }],
])('a backup of %s', (_, app) => {
  it.each([1, 2, 3])('has no deleted value at command version %i', async (version) => {
    const options = { ephemeral: true, logger() {}, ...app };
    await using cluster = await joinCluster(options);
    const { kv } = cluster;
    if (version === 2) await (await kv.lock('semaphore', { permits: 2 })).release();
    if (version === 3) await kv.expire('absent', 60_000);
    await kv.set('kept', new Uint8Array(200_000));
    await kv.set('secret', 'a deleted value');
    // The session caches the result of the failed comparison, which includes the current value.
    await Promise.all([kv.compareAndSet('secret', { value: 'other' }, 'new'), kv.delete('secret')]);
    const backup = await buffer(kv.backup());
    expect(backup.includes('a deleted value')).toBe(false);

    const restoreFrom = join(temporaryDirectory(), 'backup');
    await writeFile(restoreFrom, backup);
    await using restored = await joinCluster({ ...options, restoreFrom });
    expect((await restored.kv.get('kept'))?.value).toHaveLength(200_000);
  });
});
