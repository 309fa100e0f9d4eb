import { StorageError } from '@raft/core';
import type { Storage } from '@raft/core';
import { memoryStorage } from '@raft/storage-memory';
import { describe, test } from 'vitest';
import type { TestContext } from 'vitest';
import { runClient } from '../../../apps/client/src/cli.js';
import { startServer } from '../../../apps/server/src/node/compose.js';
import { readFlags } from '../../../apps/server/src/flags/flags.js';
import { program, readOptions } from '../../../apps/server/src/node/options.js';
import { freeBasePort } from '../../support/ports.js';
import { skipStalls } from '../../support/stall-free-clock.js';
import { until } from '../../support/until.js';

// Tests what a user sees when the servers' disks are full. The first write may have an unknown outcome, because its
// command may already be in a log. Later writes are rejected with the reason.

// A leader that stalls for an election timeout steps down, and nodes with a full disk do not campaign, so no leader
// would be left to report the error.
skipStalls();

/** Returns a storage backend that rejects entries while `isFull` is set. */
function limited(disk: { isFull: boolean }): Storage {
  const storage = memoryStorage();
  const append = storage.append.bind(storage);
  storage.append = async (batch) => {
    if (disk.isFull && batch.entries.length > 0) throw new StorageError('RAFT_STORAGE_FULL', 'no space for entries');
    return append(batch);
  };
  return storage;
}

async function start(context: TestContext, transport: string, size: number, disk: { isFull: boolean }) {
  const basePort = await freeBasePort();
  const addresses = Array.from({ length: size }, (_, at) => `127.0.0.1:${basePort + at}`);
  const peers = addresses.map((address, at) => `${at + 1}=${address}`).join(',');
  const servers = await Promise.all(
    addresses.map(async (_, at) => {
      const args = ['--id', String(at + 1), '--peers', peers, '--transport', transport, '--storage', 'inmemory'];
      const given = await readFlags(program, args, {}, '0');
      if (typeof given === 'string') throw new Error(`unexpected help or version output: ${given}`);
      const options = readOptions(given);
      const storage = { needsData: false, make: async () => limited(disk) };
      return startServer({ ...options, storage, version: '0', logger: () => {}, onFatal: () => {} });
    }),
  );
  context.onTestFinished(async () => void (await Promise.all(servers.map((server) => server.close()))));
  await until(() => servers.every((server) => server.status().leaderId !== undefined), 'all know a leader');
  return { servers, peers: addresses.join(',') };
}

interface Outcome {
  readonly code: number;
  readonly error: { readonly code: string; readonly message: string };
}

async function set(peers: string, transport: string, key: string): Promise<Outcome> {
  const written: Uint8Array[] = [];
  const code = await runClient(['set', key, 'value', '--timeout', '3000', '--output', 'json'], {
    env: { RAFT_PEERS: peers, RAFT_TRANSPORT: transport },
    directory: '.',
    stdout: (output) => void written.push(Buffer.from(output)),
    stderr: (line) => void written.push(Buffer.from(line)),
  });
  const { error } = JSON.parse(Buffer.concat(written).toString()) as Outcome;
  return { code, error };
}

describe.concurrent.each(['tcp', 'grpc'])('raft-client over %s', (transport) => {
  test.for([1, 3])('reports that the disk is full: %i servers', async (size, context) => {
    const { expect } = context;
    const disk = { isFull: false };
    const { servers, peers } = await start(context, transport, size, disk);
    expect((await set(peers, transport, 'before')).code).toBe(0);
    disk.isFull = true;
    const met = await set(peers, transport, 'met');
    // Either the command reached a log, or only its session did and the command was never proposed.
    expect([1, 3]).toContain(met.code);
    const refused = await set(peers, transport, 'refused');
    expect(refused).toMatchObject({ code: 1, error: { code: 'RAFT_STORAGE_FULL' } });
    expect(refused.error.message).toBe("the leader's disk is full; free some space or inodes, and try again");
    disk.isFull = false;
    await until(() => servers.every((server) => !server.status().diskFull), 'all servers detect the free space');
    expect((await set(peers, transport, 'after')).code).toBe(0);
  });
});
