import assert from 'node:assert/strict';
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, describe, test } from 'vitest';
import { seededRandom, StorageError } from '@raft/core';
import { temporaryDirectory } from '../../../tests/support/cleanup.js';
import { fixedAndNewSeeds } from '../../../tests/support/seed.js';
import { damage, filesOf, kinds, openContent, writeFiles, written } from './support/corruption.js';
import { flip, openGroups, recordsIn, storeId, term, withInspector, writtenGroups } from './support/inspection.js';

let root: string;
let directory: string;

beforeEach(() => {
  root = temporaryDirectory();
  directory = join(root, 'data');
});

describe('storage-level: inspector', () => {
  test('repair lets every group start after each of 30 random table corruptions', { timeout: 240_000 }, async () => {
    await writtenGroups(directory);
    const whole = await openGroups(directory);
    const files = filesOf(directory);
    const records = recordsIn(files);
    const tables = [...files.keys()].filter((path) => path.endsWith('.ldb'));
    const counts = { whole: 0, cut: 0, empty: 0 };
    for (const seed of fixedAndNewSeeds(30)) {
      const random = seededRandom(seed);
      const below = (limit: number): number => Math.floor(random() * limit);
      const record = records[below(records.length)]!;
      const bit = below(8 * record.bytes);
      const path = tables[below(tables.length)]!;
      const sector = 512 * below(files.get(path)!.length / 512);
      const zeroed = Buffer.from(files.get(path)!);
      zeroed.subarray(sector, sector + 512).fill(0);
      const [damaged, what] =
        seed % 2 === 0
          ? [new Map([...files, [path, zeroed]]), `seed ${seed}, ${path} zeroed at ${sector}`]
          : [flip(files, record, bit), `seed ${seed}, bit ${bit} from ${record.path} at ${record.offset} on`];
      writeFiles(directory, damaged);
      const copyTo = join(root, `copy-${seed}`);
      await withInspector(
        directory,
        async (inspector) => {
          const plan = await inspector.repair({ apply: true, copyTo });
          const { problems } = await inspector.verify();
          // A snapshot may be unrepairable, in which case the node fetches one from the leader.
          const wrong = problems.filter(({ kind }) => kind !== 'snapshot').map(({ message }) => message);
          assert.deepEqual(wrong, [], `${what}: ${plan.steps.join('; ')}`);
        },
        'group0',
      );
      const found = await openGroups(directory).catch((error: unknown) => {
        throw new Error(what, { cause: error });
      });
      for (const [groupId, { entries: kept }] of found) {
        const before = whole.get(groupId)!.entries;
        assert.deepEqual(kept, before.slice(0, kept.length), `${what}, ${groupId}`);
        counts[kept.length === before.length ? 'whole' : kept.length > 0 ? 'cut' : 'empty']++;
      }
      rmSync(copyTo, { recursive: true, force: true });
    }
    console.log(`level, logs of groups: ${counts.whole} whole, ${counts.cut} cut, ${counts.empty} empty`);
    assert.ok(counts.cut > 0 && counts.empty > 0);
  });

  test(
    'reports every random corruption that prevents startup, and either repairs it or refuses to',
    { timeout: 240_000 },
    async () => {
      const whole = await written(directory, 'closed');
      const files = filesOf(directory);
      const counts = { intact: 0, repaired: 0, refused: 0 };
      // The share of corruptions that need a repair depends on how far LevelDB has compacted its files.
      for (let seed = 1001; counts.repaired < 11; seed++) {
        assert.ok(seed < 1100, `only ${counts.repaired} repairs`);
        const { damaged, what } = damage(files, kinds[seed % kinds.length]!, seededRandom(seed));
        writeFiles(directory, damaged);
        const reads = await openContent(directory).catch((error: unknown) => error as StorageError);
        writeFiles(directory, damaged);
        // Startup does not read snapshot data, because a corrupt snapshot can be fetched from another replica.
        const starts = await openContent(directory, { snapshots: false }).catch(
          (error: unknown) => error as StorageError,
        );
        writeFiles(directory, damaged);
        const copyTo = join(root, `copy-${seed}`);
        const outcome = await withInspector(directory, async (inspector) => {
          const { problems } = await inspector.verify();
          const dry = await inspector.repair({ apply: false, copyTo });
          const plan = await inspector.repair({ apply: true, copyTo });
          assert.deepEqual(dry.steps.map(anonymous), plan.steps.map(anonymous), `seed ${seed}, ${what}`);
          const left = (await inspector.verify()).problems.map(({ kind }) => kind);
          return { problems, plan, left };
        }).catch((error: unknown) => error as StorageError);
        if (outcome instanceof Error) {
          assert.ok(outcome instanceof StorageError, `seed ${seed}, ${what}: ${outcome.stack}`);
          assert.ok(reads instanceof Error, `seed ${seed}, ${what}: it starts, but ${outcome.message}`);
          counts.refused++;
          continue;
        }
        const { problems, plan, left } = outcome;
        // A snapshot may be unrepairable, in which case the node fetches one from the leader.
        assert.ok(
          left.every((kind) => kind === 'snapshot'),
          `seed ${seed}, ${what}: ${left.join()} after the repair`,
        );
        if (reads instanceof Error) {
          assert.ok(problems.length > 0, `seed ${seed}, ${what}: nothing found, but ${reads.message}`);
        }
        if (starts instanceof Error) {
          assert.ok(plan.steps.length > 0, `seed ${seed}, ${what}: nothing to repair, but ${starts.message}`);
        }
        const { content } = await openContent(directory, { snapshots: left.length === 0 }).catch((error: unknown) => {
          throw new Error(`seed ${seed}, ${what}: ${plan.steps.join('; ')}`, { cause: error });
        });
        if (plan.forgets) {
          assert.notEqual(storeId(content), storeId(whole));
          assert.ok(term(content) > term(whole) || content.entries.length < whole.entries.length);
        } else {
          assert.deepEqual(content.entries, whole.entries, `seed ${seed}, ${what}`);
        }
        const kept = new Set(whole.entries);
        assert.ok(
          content.entries.every((each) => kept.has(each)),
          `seed ${seed}, ${what}`,
        );
        counts[plan.applied ? 'repaired' : 'intact']++;
        rmSync(copyTo, { recursive: true, force: true });
      }
      console.log(`level: ${counts.intact} intact, ${counts.repaired} repaired, ${counts.refused} beyond repair`);
    },
  );
});

/** Strips paths from a step, because they contain the random name of the scratch directory. */
function anonymous(step: string): string {
  return step.replaceAll(/\/[^ ]*/g, '');
}
