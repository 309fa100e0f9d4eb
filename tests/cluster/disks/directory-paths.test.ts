import { acceptCluster, archive, archiveStatus, readChanges, writeBackup } from '@raft/archive';
import { fileStorage, inspectFileStorage } from '@raft/storage-file';
import { inspectLevelStorage, levelDatabase, levelStorage } from '@raft/storage-level';
import { expect, test } from 'vitest';

const client = { readRowLog() {} } as never;

test.each<[string, (directory: string) => unknown]>([
  ['fileStorage', (directory) => fileStorage({ directory })],
  ['levelStorage', (directory) => levelStorage({ directory })],
  ['levelDatabase', (directory) => levelDatabase({ directory })],
  ['inspectFileStorage', (directory) => inspectFileStorage({ directory })],
  ['inspectLevelStorage', (directory) => inspectLevelStorage({ directory })],
  ['archive', (directory) => archive(client, directory, { signal: AbortSignal.abort() })],
  ['acceptCluster', (directory) => acceptCluster(client, directory)],
  ['archiveStatus', (directory) => archiveStatus(directory)],
  ['readChanges', (directory) => readChanges(directory).next()],
  ['writeBackup', (directory) => writeBackup(directory, 'unused.backup')],
])('%s refuses a directory that is unset, empty or begins with ~', async (_name, use) => {
  for (const directory of [undefined, '', '~', '~/data']) {
    await expect(Promise.try(use, directory!)).rejects.toMatchObject({
      code: 'RAFT_INVALID_ARGUMENT',
      message: expect.stringMatching(/^(invalid )?directory/),
    });
  }
});

test('accepts a ~ that does not stand for the home directory', () => {
  for (const directory of ['./~/data', '~data', 'data~/1']) expect(() => fileStorage({ directory })).not.toThrow();
});
