import { readFileSync } from 'node:fs';
import { KvClient } from '@raft/kv';
import { connectors, ServerCluster } from './cluster.js';
import type { ClusterOptions } from './cluster.js';
import { Ledger, verifyLedger, writeLoad } from './load.js';

export interface WipedOptions extends ClusterOptions {
  /** Total size of the values in the store before a node is wiped. */
  readonly bytes: number;
  readonly callers: number;
  readonly valueBytes: number;
  /** Milliseconds that each caller waits between writes during the measurement. */
  readonly pauseMs: number;
  /** Writes that are measured before the node is wiped. */
  readonly writesBefore: number;
}

export interface WipedReport {
  readonly snapshotMiB: number;
  readonly installSeconds: number;
  readonly writesBefore: number;
  readonly writesDuring: number;
  readonly p99BeforeMs: number;
  readonly p99DuringMs: number;
  readonly leaderRssBeforeMiB: number;
  /** The peak value. */
  readonly leaderRssDuringMiB: number;
}

const fillBytes = 64 * 1024;

/** Wipes a node and waits for a snapshot to restore it while writes continue. Throws if it does not catch up. */
export async function runWiped(options: WipedOptions): Promise<WipedReport> {
  const cluster = new ServerCluster(options);
  const { ids, peers } = cluster;
  const client = new KvClient({ peers, connector: connectors[options.transport](), timeoutMs: 60_000 });
  const ledger = new Ledger();
  try {
    cluster.startAll();
    await fill(client, options.bytes);
    const leader = await cluster.latestLeader();
    const wiped = leader === '1' ? '2' : '1';
    // Compact the logs, so that the wiped node can only catch up from a snapshot.
    for (const id of ids) await client.snapshot(id, { timeoutMs: 600_000 });
    const load = writeLoad(client, ledger, options);
    try {
      await ledger.moreAcknowledged(options.writesBefore, 600_000);
      const writesBefore = ledger.latenciesMs.length;
      const p99BeforeMs = ledger.percentile(0.99);
      const memory = new MemoryWatch(cluster.pid(leader));
      await cluster.wipe(wiped);
      const restarted = performance.now();
      cluster.start(wiped);
      await cluster.eventually(`node ${wiped} has not caught up`, 600_000, (all) => {
        const back = all.find(({ id }) => id === wiped);
        const lead = all.find(({ id }) => id === leader);
        return back && lead && back.snapshotIndex > 0 && back.appliedIndex + 1000 >= lead.commitIndex
          ? true
          : undefined;
      });
      const installSeconds = (performance.now() - restarted) / 1000;
      const writesDuring = ledger.latenciesMs.length;
      const p99DuringMs = ledger.percentile(0.99);
      const leaderRssDuringMiB = memory.stop();
      const report = {
        installSeconds,
        p99BeforeMs,
        p99DuringMs,
        leaderRssBeforeMiB: memory.before,
        leaderRssDuringMiB,
      };
      return {
        snapshotMiB: round(options.bytes / 2 ** 20),
        writesBefore,
        writesDuring,
        ...(Object.fromEntries(Object.entries(report).map(([name, value]) => [name, round(value)])) as typeof report),
      };
    } finally {
      await load.stop();
      await verifyLedger(client, ledger, options.valueBytes);
    }
  } finally {
    client.close();
    await cluster.killAll();
  }
}

async function fill(client: KvClient, bytes: number): Promise<void> {
  const count = Math.ceil(bytes / fillBytes);
  let next = 0;
  const caller = async (): Promise<void> => {
    while (next < count) {
      const n = next++;
      await client.set(`fill/${String(n).padStart(9, '0')}`, Buffer.alloc(fillBytes, `${n};`));
    }
  };
  await Promise.all(Array.from({ length: 16 }, caller));
}

/** Samples the resident memory of a process ten times per second. */
class MemoryWatch {
  readonly before: number;
  #most: number;
  readonly #timer: NodeJS.Timeout;

  constructor(pid: number) {
    this.before = residentMiB(pid);
    this.#most = this.before;
    this.#timer = setInterval(() => {
      this.#most = Math.max(this.#most, residentMiB(pid));
    }, 100);
  }

  /** Stops sampling and returns the peak, in MiB. */
  stop(): number {
    clearInterval(this.#timer);
    return this.#most;
  }
}

/** Returns NaN if the system does not report resident memory. */
export function residentMiB(pid: number): number {
  try {
    const [, kiB] = /^VmRSS:\s+(\d+) kB$/m.exec(readFileSync(`/proc/${pid}/status`, 'utf8')) ?? [];
    return Number(kiB) / 1024;
  } catch {
    return Number.NaN;
  }
}

function round(value: number): number {
  return Math.round(value * 10) / 10;
}
