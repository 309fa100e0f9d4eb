import { spawnSync } from 'node:child_process';
import { mkdirSync, rmSync, statfsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileStorage } from '@raft/storage-file';
import { levelStorage } from '@raft/storage-level';
import { expect, onTestFinished, test } from 'vitest';
import { temporaryDirectory } from '../../support/cleanup.js';

const backends = { simplefile: fileStorage, level: levelStorage };
const identity = { clusterId: 'c', nodeId: 'n1', groupId: 'g' };

test.for([
  ['simplefile', 0],
  ['level', 0],
  ['level', 20],
] as const)(
  '%s rejects entries with %i free inodes, and resumes when more are freed',
  async ([name, left], { skip }) => {
    const root = temporaryDirectory();
    const { status } = spawnSync('mount', ['-t', 'tmpfs', '-o', 'size=1g,nr_inodes=200', 'tmpfs', root]);
    skip(status !== 0, 'requires root and tmpfs support');
    onTestFinished(() => void spawnSync('umount', ['-l', root]));
    const storage = backends[name]({ directory: join(root, 'data') });
    await storage.open(identity);
    let last = 0;
    async function append(): Promise<void> {
      await storage.append({ entries: [{ index: last + 1, term: 1, type: 1, data: new Uint8Array(200_000) }] });
      last++;
    }
    await append();

    const other = join(root, 'other');
    mkdirSync(other);
    for (let count = 0; statfsSync(root).ffree > left; count++) writeFileSync(join(other, `${count}`), '');
    // Both backends need a new file within 20 MB.
    await expect(async () => {
      for (let count = 0; count < 100; count++) await append();
    }).rejects.toMatchObject({ code: 'RAFT_STORAGE_FULL', message: expect.stringContaining('inodes') });
    if (left > 0) await storage.append({ hardState: { term: 2, votedFor: 'n1', commitIndex: 0 }, entries: [] });

    rmSync(other, { recursive: true });
    for (let count = 0; count < 50; count++) await append();
    await storage.close();
    expect(await storage.open(identity)).toMatchObject({ lastIndex: last, repairs: [] });
    await storage.close();
  },
);
