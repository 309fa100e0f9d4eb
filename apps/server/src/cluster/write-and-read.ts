import { RaftError } from '@raft/core';
import { KvClient } from '@raft/kv';
import { ClusterError } from './cluster-error.js';
import { connectorFor } from './connector.js';
import type { ClusterMember } from './leader.js';
import type { Times } from './report.js';
import type { ClusterState } from './state.js';

/** Writes a key with an ordinary client and reads it back. Throws {@link ClusterError} and {@link UsageError}. */
export async function writeAndRead(layout: ClusterState, members: readonly ClusterMember[]): Promise<Times> {
  const { connector } = await connectorFor(layout);
  const client = new KvClient({
    peers: Object.fromEntries(members.map(({ id, address }) => [id, address])),
    connector,
    timeoutMs: 10_000,
  });
  const key = 'raft-cluster/started';
  const text = new Date().toISOString();
  try {
    const started = performance.now();
    await client.set(key, text);
    const written = performance.now();
    const found = await client.get(key);
    const read = performance.now();
    if (Buffer.from(found?.value ?? []).toString() !== text)
      throw new ClusterError('the test key was written but could not be read back');
    return { writeMs: written - started, readMs: read - written };
  } catch (error) {
    throw error instanceof RaftError ? new ClusterError(`cannot write and read a test key: ${error.message}`) : error;
  } finally {
    client.close();
  }
}
