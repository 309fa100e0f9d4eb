import { cpSync, mkdtempSync, readdirSync, renameSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createNode, EntryType, Observer } from '@raft/core';
import type { Storage } from '@raft/core';
import { KvStateMachine } from '@raft/kv';
import { fileStorage } from '@raft/storage-file';
import { levelDatabase, levelStorage } from '@raft/storage-level';
import { memoryNetwork } from '@raft/transport-memory';
import { describe, test, vi } from 'vitest';
import type { TestContext } from 'vitest';

const identity = { clusterId: 'c', nodeId: '1', groupId: 'g' };
const hardState = { term: 1, votedFor: undefined, commitIndex: 0 };

function newDirectory({ onTestFinished, skip }: TestContext): string {
  if (process.platform === 'win32') skip('Windows does not allow moving open files');
  const root = mkdtempSync(join(tmpdir(), 'raft-lost-'));
  onTestFinished(() => rmSync(root, { recursive: true, force: true }));
  return join(root, 'parent', 'data');
}

/** Opens a storage, and returns its log and a function that appends an entry. */
async function open(context: TestContext, make: Kind['make'], directory: string) {
  const log: string[] = [];
  const storage = make(directory, (level, message) => void log.push(`${level}: ${message}`));
  await storage.open(identity);
  context.onTestFinished(() => storage.close());
  let index = 0;
  const append = async (bytes = 1): Promise<number> => {
    const entry = { index: ++index, term: 1, type: EntryType.command, data: new Uint8Array(bytes) } as const;
    await storage.append({ hardState, entries: [entry] });
    return index;
  };
  return { storage, log, append };
}

interface Kind {
  readonly name: string;
  readonly make: (directory: string, logger?: (level: string, message: string) => void) => Storage;
  readonly activeLog: (directory: string) => string;
}

const kinds: Kind[] = [
  {
    name: 'simplefile',
    make: (directory, logger = () => {}) => fileStorage({ directory, logger, segmentBytes: 1024 * 1024 }),
    activeLog: (directory) => join(directory, '0000000001.log'),
  },
  {
    name: 'level',
    make: (directory, logger = () => {}) => levelStorage({ directory, logger, reserveBytes: 0 }),
    activeLog: (directory) => {
      const database = join(directory, 'db');
      return join(
        database,
        readdirSync(database).find((name) => name.endsWith('.log'))!,
      );
    },
  },
];

function replaceWithCopy(path: string): void {
  cpSync(path, `${path}.copy`, { recursive: true });
  renameSync(path, `${path}.old`);
  renameSync(`${path}.copy`, path);
}

describe.concurrent.each(kinds)('$name', ({ make, activeLog }) => {
  const gone = /the data directory .*data was deleted or moved/;
  const cases: [string, (directory: string) => void, RegExp][] = [
    ['directory is deleted', (path) => rmSync(path, { recursive: true }), /was deleted or moved/],
    ['directory is renamed', (path) => renameSync(path, `${path}.old`), gone],
    ['parent directory is renamed', (path) => renameSync(join(path, '..'), join(path, '../../old')), gone],
    ['directory is replaced with a copy', replaceWithCopy, /was replaced/],
    ['active log file is deleted', (path) => rmSync(activeLog(path)), /\d+\.log was deleted or moved/],
  ];

  test.for(cases)('rejects writes after its %s', async ([, change, reason], context) => {
    const directory = newDirectory(context);
    const { log, append } = await open(context, make, directory);
    await append();
    change(directory);
    await vi.waitFor(() => context.expect(log).toEqual([context.expect.stringMatching(reason)]));
    await context.expect(append()).rejects.toMatchObject({ code: 'RAFT_STORAGE_IO' });
  });

  test('rejects writes after its active log file is replaced with a copy', async (context) => {
    const directory = newDirectory(context);
    const first = await open(context, make, directory);
    await first.append();
    await first.storage.close();
    const { log } = await open(context, make, directory);
    replaceWithCopy(activeLog(directory));
    await vi.waitFor(() => context.expect(log.join()).toMatch(/\d+\.log was replaced/));
  });

  test('does not report the files that it removes itself', async (context) => {
    const { storage, log, append } = await open(context, make, newDirectory(context));
    // Run long enough for several checks, while log files are continuously created and removed.
    for (const end = performance.now() + 2500; performance.now() < end;) await storage.compact(await append(500_000));
    context.expect(log).toEqual([]);
  });

  test('stops a node that receives no writes', async (context) => {
    const directory = newDirectory(context);
    const node = createNode({
      id: '1',
      bootstrap: { 1: '1' },
      transport: memoryNetwork().transport({ nodeId: '1' }),
      storage: new Observer().storage(make(directory)),
      stateMachine: new KvStateMachine(),
      logger: () => {},
    });
    const errors: string[] = [];
    node.on('fatal', ({ error }) => errors.push(error.message));
    await node.start();
    context.onTestFinished(() => node.stop());
    await node.read({ type: 'get', key: Uint8Array.of(1), maxBytes: 0 });
    renameSync(directory, `${directory}.old`);
    await vi.waitFor(() => context.expect(errors).toEqual([context.expect.stringMatching(gone)]));
  });
});

test('simplefile reports a deleted segment that is not the active one', async (context) => {
  const directory = newDirectory(context);
  const { log, append } = await open(context, kinds[0]!.make, directory);
  for (let count = 0; count < 3; count++) await append(600_000);
  rmSync(join(directory, '0000000001.log'));
  await vi.waitFor(() => context.expect(log.join()).toContain('0000000001.log was deleted or moved'));
});

test('level notifies every open group', async (context) => {
  const directory = newDirectory(context);
  const database = levelDatabase({ directory });
  const failed: string[] = [];
  for (const groupId of ['a', 'b']) {
    const storage = database.storage();
    await storage.open({ ...identity, groupId }, () => failed.push(groupId));
    context.onTestFinished(() => storage.close());
  }
  rmSync(join(directory, 'db'), { recursive: true });
  await vi.waitFor(() => context.expect(failed).toEqual(['a', 'b']));
});
