// node tests/recorded/record.mjs
// Records the files that each storage backend writes, to test that later versions can open them. Requires a build.
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createNode } from '@raft/core';
import { encodeDelete, encodeSet, KvStateMachine } from '@raft/kv';
import { fileStorage } from '@raft/storage-file';
import { levelStorage } from '@raft/storage-level';
import { memoryNetwork } from '@raft/transport-memory';
import { pack } from './directories.mjs';

const storages = {
  simplefile: (directory) => fileStorage({ directory, segmentBytes: 128 * 1024 }),
  level: (directory) => levelStorage({ directory }),
};

for (const [name, makeStorage] of Object.entries(storages)) {
  const directory = mkdtempSync(join(tmpdir(), 'raft-recorded-'));
  const start = async () => {
    const node = createNode({
      id: '1',
      clusterId: 'recorded',
      bootstrap: { 1: 'one:1' },
      retainedEntries: 2,
      storage: makeStorage(directory),
      transport: memoryNetwork().transport({ nodeId: '1' }),
      stateMachine: new KvStateMachine(),
    });
    await node.start();
    return node;
  };
  const first = await start();
  const id = await first.registerSession();
  await first.propose(encodeSet('a', 'first'), { session: { id, sequence: 1 } });
  await first.changeMembership({ learners: ['2'], addresses: { 2: 'two:1' } });
  for (let i = 0; i < 10; i++) await first.propose(encodeSet(`key ${i}`, `value ${i}`));
  await first.snapshot();
  // Compaction follows the snapshot asynchronously, so keep writing until it has happened.
  while (first.status().firstIndex === 1) await first.propose(encodeSet('b', 'last'));
  await first.stop();
  const second = await start();
  await second.propose(encodeDelete('key 3'), { session: { id, sequence: 2 } });
  await second.stop();
  writeFileSync(join(import.meta.dirname, `${name}.json`), `${JSON.stringify(pack(directory), undefined, 2)}\n`);
  rmSync(directory, { recursive: true });
}
