import { readdirSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { defineStateMachine, startNode } from '@raft/core';
import type { Storage } from '@raft/core';
import { fileStorage } from '@raft/storage-file';
import { levelStorage } from '@raft/storage-level';
import { memoryStorage } from '@raft/storage-memory';
import { memoryNetwork } from '@raft/transport-memory';
import { describe, expect, onTestFinished, test } from 'vitest';
import { temporaryDirectory } from '../../support/cleanup.js';

const identity = { clusterId: 'c', nodeId: '1', groupId: 'default' };
const copiesIn = (directory: string): string[] =>
  readdirSync(directory)
    .filter((name) => name.startsWith('differing'))
    .toSorted();

async function* bytesOf(text: string, error?: Error): AsyncGenerator<Uint8Array> {
  yield Buffer.from(text);
  if (error !== undefined) throw error;
}

describe.each<[string, (options: { directory: string }) => Storage]>([
  ['file', fileStorage],
  ['LevelDB', levelStorage],
])('the %s backend', (_name, create) => {
  test('keeps the first and the latest differing state in private files, across restarts', async () => {
    const directory = temporaryDirectory();
    for (const text of ['first', 'second', 'third']) {
      const storage = create({ directory });
      expect((await storage.open(identity)).repairs).toEqual([]);
      const path = await storage.saveDifferingState!(bytesOf(text));
      await expect(storage.saveDifferingState!(bytesOf('half', new Error('torn')))).rejects.toThrow('torn');
      await storage.close();
      expect(readFileSync(path, 'utf8')).toBe(text);
      if (process.platform !== 'win32') expect(statSync(path).mode & 0o077).toBe(0);
    }
    expect(copiesIn(directory).map((name) => [name, readFileSync(join(directory, name), 'utf8')])).toEqual([
      ['differing.backup', 'first'],
      ['differing.latest.backup', 'third'],
    ]);
  });

  test('has a backup of the state that a repair has replaced', async () => {
    const { transport } = memoryNetwork();
    const directory = temporaryDirectory();
    const nodes = ['1', '2', '3'].map(async (id) => {
      const stateMachine = defineStateMachine({
        replicate: 'commands',
        initial: { text: '' },
        commands: { write: (state) => void (state.text = id === '3' ? 'the last copy' : 'other') },
        queries: {},
      })();
      const node = await startNode({
        id,
        bootstrap: { 1: '1', 2: '2', 3: '3' },
        transport,
        storage: id === '3' ? create({ directory }) : memoryStorage(),
        stateMachine,
        priority: id === '3' ? 0 : 1,
        logger() {},
      });
      onTestFinished(() => node.stop());
      return node;
    });
    const [node, , differing] = await Promise.all(nodes);
    // A check leaves out a founder that is still installing the first snapshot.
    await differing!.barrier({ timeoutMs: 60_000 });
    await node!.propose(['write'], { timeoutMs: 60_000 });
    expect(await node!.check({ repair: true })).toMatchObject({ ok: true, repaired: ['3'] });
    expect(readFileSync(join(directory, 'differing.backup'), 'latin1')).toContain('the last copy');
  });
});
