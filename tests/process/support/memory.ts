import { readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { KvClient } from '@raft/kv';
import { connectors, ServerCluster } from './cluster.js';
import type { ClusterOptions } from './cluster.js';
import { residentMiB } from './wiped.js';

export interface MemoryOptions extends ClusterOptions {
  readonly writes: number;
  readonly callers: number;
  readonly valueBytes: number;
  /** Number of keys, which are overwritten repeatedly. */
  readonly keys: number;
}

export interface MemoryReport {
  readonly writes: number;
  readonly seconds: number;
  /** The highest memory and disk usage of any node, sampled after each tenth of the writes. */
  readonly samples: readonly { readonly writes: number; readonly rssMiB: number; readonly directoryMiB: number }[];
  readonly snapshotIndex: number;
  /** Milliseconds from restarting the whole cluster until a read succeeds. */
  readonly restartMs: number;
}

/** Overwrites a few keys many times with snapshots enabled. Reports memory usage, disk usage and restart time. */
export async function runMemory(options: MemoryOptions): Promise<MemoryReport> {
  const cluster = new ServerCluster(options);
  const { ids, peers } = cluster;
  const client = new KvClient({ peers, connector: connectors[options.transport](), timeoutMs: 60_000 });
  try {
    cluster.startAll();
    await client.get('first');
    const begun = performance.now();
    const samples: MemoryReport['samples'][number][] = [];
    for (let tenth = 1; tenth <= 10; tenth++) {
      const writes = Math.floor((options.writes * tenth) / 10);
      await writeUpTo(client, writes, Math.floor((options.writes * (tenth - 1)) / 10), options);
      const rssMiB = Math.max(...ids.map((id) => residentMiB(cluster.pid(id))));
      const directoryMiB = Math.max(...ids.map((id) => directoryBytes(join(options.directory, id)))) / 2 ** 20;
      samples.push({ writes, rssMiB: Math.round(rssMiB), directoryMiB: Math.round(directoryMiB) });
    }
    const seconds = Math.round((performance.now() - begun) / 100) / 10;
    const snapshotIndex = await cluster.eventually('no snapshot', 60_000, (all) => {
      const least = Math.min(...all.map(({ snapshotIndex }) => snapshotIndex));
      // The log begins with a snapshot, which does not count.
      return all.length === ids.length && least > all[0]!.membership.index ? least : undefined;
    });
    await cluster.killAll();
    const restarted = performance.now();
    cluster.startAll();
    const found = await client.get(keyOf(0));
    if (found?.value.length !== options.valueBytes) throw new Error('a written value was lost');
    return {
      writes: options.writes,
      seconds,
      samples,
      snapshotIndex,
      restartMs: Math.round(performance.now() - restarted),
    };
  } finally {
    client.close();
    await cluster.killAll();
  }
}

async function writeUpTo(client: KvClient, end: number, start: number, options: MemoryOptions): Promise<void> {
  let next = start;
  const caller = async (): Promise<void> => {
    while (next < end) {
      const n = next++;
      await client.set(keyOf(n % options.keys), Buffer.alloc(options.valueBytes, `${n};`));
    }
  };
  await Promise.all(Array.from({ length: options.callers }, caller));
}

function keyOf(n: number): string {
  return `m/${String(n).padStart(9, '0')}`;
}

/** Returns the size of a directory, ignoring files that are deleted during the scan. */
export function directoryBytes(directory: string): number {
  let bytes = 0;
  for (const entry of readdirSync(directory, { recursive: true, withFileTypes: true })) {
    try {
      if (entry.isFile()) bytes += statSync(join(entry.parentPath, entry.name)).size;
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'ENOENT') throw error;
    }
  }
  return bytes;
}
