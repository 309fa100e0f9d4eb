import { readFileSync } from 'node:fs';
import { createNode } from '@raft/core';
import type { Storage } from '@raft/core';
import { encodeDelete, encodeSet, KvStateMachine } from '@raft/kv';
import { fileStorage } from '@raft/storage-file';
import { levelStorage } from '@raft/storage-level';
import { memoryNetwork } from '@raft/transport-memory';
import { beforeEach, describe, expect, it } from 'vitest';
import { temporaryDirectory } from '../support/cleanup.js';
import { unpack } from './directories.mjs';

/** The fixtures were written by `record.mjs`, using the oldest version whose data must remain readable. */
const storages: Readonly<Record<string, (directory: string) => Storage>> = {
  simplefile: (directory) => fileStorage({ directory }),
  level: (directory) => levelStorage({ directory }),
};

const text = (bytes: Uint8Array): string => new TextDecoder().decode(bytes);

let directory: string;
beforeEach(() => void (directory = temporaryDirectory()));

describe.each(Object.entries(storages))('%s data written by commit 1d222dd', (name, makeStorage) => {
  beforeEach(() => void unpack(JSON.parse(readFileSync(new URL(`${name}.json`, import.meta.url), 'utf8')), directory));

  it('opens without repairs, with its term, vote, log, members and snapshot', async () => {
    const storage = makeStorage(directory);
    const { hardState, firstIndex, lastIndex, terms, snapshot, repairs } = await storage.open({
      nodeId: '1',
      clusterId: 'recorded',
      groupId: 'default',
    });
    expect({ hardState, firstIndex, lastIndex, terms, repairs }).toEqual({
      hardState: { term: 3, votedFor: '1', commitIndex: 16 },

      firstIndex: 15,
      lastIndex: 19,
      terms: [
        { index: 14, term: 2 },
        { index: 18, term: 3 },
      ],
      repairs: [],
    });
    expect(snapshot).toMatchObject({ index: 16, term: 2, configuration: { voters: ['1'], learners: ['2'] } });
    await storage.close();
  });

  it('restores a node with its values, members and session deduplication state', async () => {
    const node = createNode({
      id: '1',
      clusterId: 'recorded',
      storage: makeStorage(directory),
      stateMachine: new KvStateMachine(),
      transport: memoryNetwork().transport({ nodeId: '1' }),
    });
    await node.start();
    const map = await node.read({ type: 'list', prefix: new Uint8Array() });
    const items = map.type === 'list' ? map.items : [];
    expect(items.map(({ key, value, revision }) => `${text(key)} = ${text(value)}, ${revision}`)).toEqual([
      'a = first, 5',
      'b = last, 17',
      ...[0, 1, 2, 4, 5, 6, 7, 8, 9].map((i) => `key ${i} = value ${i}, ${i + 7}`),
    ]);
    expect(node.status().membership).toMatchObject({
      voters: ['1'],
      learners: ['2'],
      addresses: { 1: 'one:1', 2: 'two:1' },
    });
    const again = { id: 3, sequence: 2 };
    expect(await node.propose(encodeDelete('key 3'), { session: again })).toEqual({
      type: 'delete',
      existed: true,
      revision: 19,
    });
    expect(await node.propose(encodeSet('a', 'next'), { session: { id: 3, sequence: 3 } })).toMatchObject({
      type: 'set',
    });
    await node.stop();
  });
});
