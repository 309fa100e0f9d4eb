import assert from 'node:assert/strict';
import { join } from 'node:path';
import { beforeEach, describe, test } from 'vitest';
import { seededRandom, StorageError } from '@raft/core';
import { temporaryDirectory } from '../../../tests/support/cleanup.js';
import { seed as firstSeed } from '../../../tests/support/seed.js';
import { damage, filesOf, kinds, openContent, writeFiles, written } from './support/corruption.js';

let root: string;

beforeEach(() => void (root = temporaryDirectory()));

describe.each(['closed', 'killed'] as const)('storage-level: corruption in a directory whose node was %s', (end) => {
  test(
    'each of 160 random corruptions is either harmless or reported with its location',
    { timeout: 600_000 },
    async () => {
      const directory = join(root, 'data');
      const whole = await written(directory, end);
      const files = filesOf(directory);
      const table = new Map(kinds.map((kind) => [kind, { harmless: 0, refused: 0 }]));
      for (let seed = firstSeed; seed < firstSeed + 160; seed++) {
        const kind = kinds[seed % kinds.length]!;
        const { damaged, what } = damage(files, kind, seededRandom(seed));
        writeFiles(directory, damaged);
        const outcome = await openContent(directory).catch((error: unknown) => error);
        const row = table.get(kind)!;
        if (outcome instanceof Error) {
          assert.ok(outcome instanceof StorageError, `seed ${seed}, ${what}: ${String(outcome)}`);
          assert.equal(outcome.code, 'RAFT_STORAGE_CORRUPT', `seed ${seed}, ${what}: ${outcome.message}`);
          assert.ok(outcome.message.includes(directory), outcome.message);
          row.refused++;
          continue;
        }
        const { content } = outcome as Awaited<ReturnType<typeof openContent>>;
        assert.deepEqual(content, whole, `seed ${seed}, ${what}: something is lost`);
        row.harmless++;
      }
      for (const [kind, { harmless, refused }] of table) {
        console.log(`level, ${end}, ${kind}: ${harmless} harmless, ${refused} refused`);
      }
    },
  );
});
