import { join } from 'node:path';
import { expect, it } from 'vitest';
import { EntryType } from '@raft/core';
import { encodeConfiguration } from '@raft/core/consensus';
import { fileStorage } from '@raft/storage-file';
import { temporaryDirectory } from '../../../tests/support/cleanup.js';
import { readFlags } from '../src/flags/flags.js';
import { program, readStorageOptions } from '../src/storage/options.js';
import { runStorage } from '../src/storage/run.js';

const addresses = { 1: 'h:1', 2: 'h:2', 3: 'h:3', 4: 'h:4' };

it.each([
  ['the old voters', { voters: ['1', '2'], learners: ['3', '4'], returning: ['3'] }, '1=h:1,2=h:2,3=h:3'],
  ['a survivor that was a learner', { voters: ['2'], learners: ['1'], returning: [] }, '1=h:1,2=h:2'],
])('storage recover prints %s in --peers, so that the survivor accepts voters', async (_, members, peers) => {
  const directory = join(temporaryDirectory(), 'data');
  const storage = fileStorage({ directory });
  await storage.open({ clusterId: 'c', nodeId: '1', groupId: 'default' });
  const data = encodeConfiguration({ ...members, outgoing: [], stores: {}, addresses });
  const hardState = { term: 1, votedFor: undefined, commitIndex: 1 };
  await storage.append({ hardState, entries: [{ index: 1, term: 1, type: EntryType.configuration, data }] });
  await storage.close();

  const given = await readFlags(program, ['recover', '--data', directory, '--new-cluster-id', 'next'], {}, '');
  if (typeof given === 'string') throw new Error('unexpected help output');
  const lines: string[] = [];
  await runStorage(readStorageOptions(given, 'now'), (line) => void lines.push(line));
  expect(lines[0]).toContain('as its only voter');
  expect(lines).toContain(`start this node with --cluster-id next --peers ${peers}`);
});
