import { join } from 'node:path';
import { deserialize, serialize } from 'node:v8';
import { defineTables, startNode, structuredCodec, table } from '@raft/core';
import type { Codec } from '@raft/core';
import { fileStorage } from '@raft/storage-file';
import { tcpTransport } from '@raft/transport-tcp';
import { describe, expect, it } from 'vitest';
import { inspectBackup } from '../../../apps/client/src/backup/inspect.js';
import { joinCluster, saveBackup } from '../src/index.js';
import { storage } from './storage-command.js';
import { freePeers, temporaryDirectory } from './support.js';

// oxlint-disable-next-line typescript/no-explicit-any -- the definition's type depends on its codec.
const codecs: Record<string, Codec<any> | undefined> = {
  JSON: undefined,
  structuredCodec: structuredCodec(),
  'a custom codec': { encode: serialize, decode: deserialize },
};

describe.each(Object.entries(codecs))("the offline tools with replicate: 'rows' and %s", (name, codec) => {
  const stateMachine = defineTables({
    version: 1,
    replicate: 'rows',
    ...(codec && { codec }),
    tables: { notes: table<{ text: string; at: unknown }>() },
    commands: {
      write: (db, key: string, text: string) => db.notes.set(key, { text, at: codec ? new Date() : Date.now() }).at,
      fail() {
        throw Object.assign(new Error('secret'), { code: 'NO_FUNDS' });
      },
    },
    queries: { at: (db, key: string) => db.notes.get(key)?.at },
  });

  async function expectDump(directory: string, ...notes: string[]): Promise<void> {
    const dump = await storage('dump', '--data', directory);
    const found = [...dump.matchAll(/ (\w*command) +(command .*)$/gim)].map(([, type, note]) => `${type} ${note}`);
    expect(found).toEqual(name === 'a custom codec' ? [] : notes);
    expect(dump + (await storage('dump', '--data', directory, '--output', 'json'))).not.toMatch(
      /secret|\$table|\$rows/,
    );
    expect(await storage('verify', '--data', directory)).toMatch(/no problems$/);
  }

  it('inspect and compare the data of plain nodes', async () => {
    const [root, bootstrap] = [await temporaryDirectory(), await freePeers(2)];
    const [one, other] = [join(root, '1'), join(root, '2')];
    const start = (id: string, directory: string) =>
      startNode({
        id,
        bootstrap,
        stateMachine,
        storage: fileStorage({ directory }),
        transport: tcpTransport,
        logger() {},
      });
    {
      await using node = await start('1', one);
      await using peer = await start('2', other);
      await node.propose(['write', 'a\n', 'secret'], { timeoutMs: 30_000, retry: false });
      await expect(peer.propose(['fail'], { timeoutMs: 30_000, retry: false })).rejects.toThrow('secret');
      const session = await peer.openSession();
      await session.propose(['write', 'b', 'secret'.repeat(100)]);
    }
    await expectDump(
      one,
      'command command write: changed "notes/a\\n"',
      'command command fail: rejected with code "NO_FUNDS"',
      'sessionCommand command write: changed "notes/b"',
    );
    expect(await storage('diff', '--data', one, '--other', other)).toContain('identical from 1');
  });

  it('inspect and recover the data of cluster.app', async () => {
    const root = await temporaryDirectory();
    const [directory, backup] = [join(root, 'data'), join(root, 'backup')];
    const options = { directory, stateMachine, logger() {} };
    await using cluster = await joinCluster(options);
    await saveBackup(cluster.kv, backup);
    const at = await cluster.app.propose(['write', 'a', 'secret']);
    await cluster.close();

    expect((await inspectBackup(backup, { output: 'text' })).output).toMatch(/^commands +write, fail$/m);
    await expectDump(directory, 'sessionCommand command write: changed "notes/a"');
    const recover = ['recover', '--data', directory, '--new-cluster-id', 'new'];
    expect(await storage(...recover, '--output', 'json', '--apply')).not.toContain('$table');
    await using restarted = await joinCluster({ ...options, clusterId: 'new' });
    expect(await restarted.app.read(['at', 'a'])).toEqual(at);
    expect(await restarted.app.propose(['write', 'a', ''])).toEqual(await restarted.app.read(['at', 'a']));
  });
});
