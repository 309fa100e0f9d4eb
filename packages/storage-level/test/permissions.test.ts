import { chmodSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, expect, test, vi } from 'vitest';
import { levelStorage } from '@raft/storage-level';
import { temporaryDirectory } from '../../../tests/support/cleanup.js';
import { failWith, replaceCall } from '../../../tests/support/file-faults.js';
import { withInspector } from './support/inspection.js';
import { entries, identity } from './support/model.js';

let directory: string;
const logger = vi.fn();
const modeOf = (...names: string[]) => (statSync(join(directory, ...names)).mode & 0o777).toString(8);

async function start(): Promise<void> {
  const storage = levelStorage({ directory, logger });
  const { lastIndex } = await storage.open(identity);
  if (lastIndex === 0)
    await storage.append({ entries: entries(1, 2, 1, 10), hardState: { term: 1, votedFor: 'n1', commitIndex: 2 } });
  await storage.close();
}

beforeEach(async (context) => {
  if (process.platform === 'win32') context.skip('Windows has no permission bits');
  directory = join(temporaryDirectory(), 'data');
  await start();
  logger.mockClear();
});

test('creates private directories', () => {
  expect([modeOf(), modeOf('db')]).toEqual(['700', '700']);
});

test('closes an existing database to other users, but not to its group', async () => {
  for (const path of [directory, join(directory, 'db')]) chmodSync(path, 0o755);
  await start();
  expect([modeOf(), modeOf('db')]).toEqual(['755', '750']);
});

test('starts if it may not change the mode, and warns only if the data is exposed', async () => {
  chmodSync(join(directory, 'db'), 0o755);
  replaceCall('chmod', () => () => failWith('EPERM'));
  const warnings = () => logger.mock.calls.filter(([, message]) => /other users can read/.test(message));
  await start();
  expect(warnings()).toEqual([]);
  chmodSync(directory, 0o755);
  await start();
  expect(warnings()).toEqual([['warn', expect.stringContaining('chmod o-rwx'), { event: 'storage_degraded' }]]);
});

test('keeps the database and its copy private in a recovery', async () => {
  const members = { voters: ['n1'], outgoing: [], learners: [], addresses: { n1: 'a:1' }, stores: {}, returning: [] };
  const options = { clusterId: 'c2', configuration: members, copyTo: join(directory, '..', 'copy'), apply: true };
  await withInspector(directory, (inspector) => inspector.recover(options));
  expect([modeOf('db'), modeOf('..', 'copy'), modeOf('..', 'copy', 'db')]).toEqual(['700', '700', '700']);
});
