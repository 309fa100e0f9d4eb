import { copyFileSync, readdirSync, readFileSync, truncateSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, expect, test, vi } from 'vitest';
import { encodeBackupHeader, encodeOrigin, frameSnapshot } from '@raft/core/internal';
import { temporaryDirectory } from '../../../tests/support/cleanup.js';
import { failWith, replaceCall } from '../../../tests/support/file-faults.js';
import { saveBackup } from '../src/index.js';

let directory: string;
let file: string;
const logger = vi.fn();
beforeEach(() => {
  directory = temporaryDirectory();
  file = join(directory, 'nightly');
  logger.mockClear();
});

/** Saves a backup whose state is the text `<UUID INDEX>`. Without `clusterUuid`, the backup has no origin. */
function save(clusterUuid: string | undefined, index: number, to = file) {
  async function* state() {
    yield Buffer.from(`<${clusterUuid} ${index}>`);
  }
  async function* backup(options: unknown) {
    expect(options).toEqual({});
    const origin = { clusterId: 'c', groupId: 'g', nodeId: '1', commands: [], stale: false };
    const blocks = clusterUuid === undefined ? [] : [encodeOrigin({ ...origin, clusterUuid })];
    const chunks = [];
    for await (const chunk of frameSnapshot(blocks.values(), state())) chunks.push(Buffer.from(chunk));
    const snapshot = Buffer.concat(chunks);
    yield encodeBackupHeader({ id: 1, index, commandVersion: 0, snapshotBytes: snapshot.length });
    yield snapshot;
  }
  return saveBackup({ backup }, to, { logger });
}

const stateIn = (name: string) => /<(\w+ \d+)>/.exec(readFileSync(join(directory, name), 'latin1'))?.[1];
const files = () => Object.fromEntries(readdirSync(directory).map((name) => [name, stateIn(name)]));

test('keeps the backup of another cluster, and reports its new name once', async () => {
  await save('a', 9);
  expect(await save('b', 1)).toMatchObject({ clusterUuid: 'b', keptFile: `${file}.a` });
  expect(await save('b', 2)).not.toHaveProperty('keptFile');
  expect(files()).toEqual({ nightly: 'b 2', 'nightly.a': 'a 9' });
  expect(logger.mock.calls).toEqual([
    ['warn', expect.stringContaining(`${file}.a`), { event: 'backup_kept', path: `${file}.a` }],
  ]);
});

test('keeps a later backup of the same cluster, which a reverted or stale member lacks', async () => {
  await save('a', 9);
  expect(await save('a', 5)).toMatchObject({ keptFile: `${file}.a` });
  expect(await save('a', 12)).not.toHaveProperty('keptFile');
  await save('a', 6);
  expect(files()).toMatchObject({ nightly: 'a 6', 'nightly.a': 'a 9' });
  expect(Object.values(files())).toContain('a 12');
});

test('replaces a backup of the same cluster, an empty file and a truncated backup', async () => {
  writeFileSync(file, '');
  await save('a', 1);
  const { bytes } = await save('a', 2);
  truncateSync(file, bytes - 1);
  await save('b', 1);
  expect([files(), logger.mock.calls]).toEqual([{ nightly: 'b 1' }, []]);
});

test('keeps every backup of two clusters that take turns', async () => {
  for (const index of [1, 2, 3]) for (const uuid of ['a', 'b']) await save(uuid, index);
  expect(new Set(Object.values(files()))).toEqual(new Set(['a 1', 'a 2', 'a 3', 'b 1', 'b 2', 'b 3']));
});

test('does not replace a kept backup with an older one', async () => {
  await save('a', 9, `${file}.a`);
  await save('a', 1);
  await save('b', 1);
  expect(files()['nightly.a']).toBe('a 9');
  expect(Object.values(files())).toContain('a 1');
});

test('keeps every backup that does not name its cluster', async () => {
  await save(undefined, 1);
  copyFileSync(file, `${file}.unknown`);
  await save(undefined, 2);
  await save('a', 1);
  expect(new Set(Object.values(files()))).toEqual(new Set(['undefined 1', 'undefined 2', 'a 1']));
});

test('keeps a file that it cannot read', async () => {
  await save('a', 1);
  replaceCall('stat', () => () => failWith('EIO'));
  await save('a', 2);
  expect(files()).toEqual({ nightly: 'a 2', 'nightly.unknown': 'a 1' });
});
