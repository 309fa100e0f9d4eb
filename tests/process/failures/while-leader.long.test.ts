import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, onTestFinished, test, vi } from 'vitest';
import { startChild } from '../../../scripts/child.mjs';
import type { Child } from '../../../scripts/child.mjs';
import { freeBasePort } from '../../support/ports.js';
import { isExhaustive } from '../../support/tier.js';

const program = fileURLToPath(new URL('../support/job-node.mjs', import.meta.url));
const ids = ['1', '2', '3'];
const kinds = ['kill', 'partition', 'SIGSTOP', 'blocked event loop', 'transfer', 'graceful stop'] as const;
type Kind = (typeof kinds)[number];
const faultCount = isExhaustive ? 50 : 3 * kinds.length;
/** Long enough for the other nodes to elect a leader even after a split vote. */
const BLOCK_MS = 3000;
/** How long the job takes to return in a handover. An idle successor would start sooner if nothing held it back. */
const CLEANUP_MS = 30;
/** A lease ends at least 50 ms before the next election, so only a longer stall can make two runs overlap. */
const STALL_MS = 40;

interface Report {
  readonly type: 'start' | 'write' | 'unblocked' | 'end' | 'stopped' | 'timeoutNow';
  readonly id: string;
  /** Milliseconds on the machine's monotonic clock. */
  readonly at: number;
  readonly token: number;
  readonly isHeld?: boolean;
  /** How much longer than intended the job's last sleep took. */
  readonly lateMs?: number;
}

const now = (): number => Number(process.hrtime.bigint()) / 1e6;

/** An external resource that rejects a write if it has seen a higher token. */
class FencedResource {
  /** The holders whose writes were accepted, in order, without consecutive duplicates. */
  readonly holders: string[] = [];
  rejected = 0;
  #highest = 0;

  write({ id, token }: Report): void {
    if (token < this.#highest) return void this.rejected++;
    this.#highest = token;
    if (this.holders.at(-1) !== `${id}:${token}`) this.holders.push(`${id}:${token}`);
  }
}

class JobCluster {
  readonly resource = new FencedResource();
  /** Every report except writes. */
  readonly reports: Report[] = [];
  readonly #children = new Map<string, Child>();
  readonly #directory = mkdtempSync(join(tmpdir(), 'raft-jobs-'));
  readonly #peers: Record<string, string>;

  constructor(basePort: number) {
    this.#peers = Object.fromEntries(ids.map((id, i) => [id, `127.0.0.1:${basePort + i}`]));
  }

  get runs(): Report[] {
    return this.reports.filter(({ type }) => type === 'start').toSorted((a, b) => a.at - b.at);
  }

  child(id: string): Child {
    return this.#children.get(id)!;
  }

  async start(id: string): Promise<void> {
    const options = { id, peers: this.#peers, directory: join(this.#directory, id) };
    const onEvent = (message: Omit<Report, 'id'>) => {
      if (message.type === 'write') this.resource.write({ ...message, id });
      else this.reports.push({ ...message, id });
    };
    this.#children.set(id, startChild(program, [JSON.stringify(options)], { onEvent }));
    await this.child(id).ready();
  }

  next(type: Report['type'], since: number, matches: (report: Report) => boolean): Promise<Report> {
    const find = (): Report => {
      const found = this.reports.find((report) => report.type === type && report.at > since && matches(report));
      if (found === undefined) throw new Error(`no matching ${type} in ${JSON.stringify(this.reports.slice(-10))}`);
      return found;
    };
    return vi.waitFor(find, { interval: 5 });
  }

  /** Waits until every node follows the leader, and returns the run that is writing to the resource. */
  async settle(): Promise<Report> {
    for (const id of ids) await this.child(id).call('sync');
    return this.next('start', 0, ({ id, token }) => this.resource.holders.at(-1) === `${id}:${token}`);
  }

  async close(): Promise<void> {
    await Promise.all([...this.#children.values()].map(({ kill }) => kill()));
    rmSync(this.#directory, { recursive: true, force: true });
  }
}

/** Injects a fault into the node that runs the job, and returns the function that repairs it. */
function inject(cluster: JobCluster, kind: Kind, { id, at, token }: Report): () => unknown {
  const { child, call, kill } = cluster.child(id);
  const isolate = (node?: string): void => {
    for (const each of ids) void cluster.child(each).call('isolate', { id: node });
  };
  switch (kind) {
    case 'kill': {
      const exited = kill();
      return () => exited.then(() => cluster.start(id));
    }
    case 'partition':
      isolate(id);
      return () => isolate();
    case 'SIGSTOP':
      child.kill('SIGSTOP');
      return () => child.kill('SIGCONT');
    case 'blocked event loop':
      void call('block', { ms: BLOCK_MS });
      return async () =>
        expect(await cluster.next('unblocked', at, (report) => report.token === token)).toMatchObject({
          isHeld: false,
        });
    case 'transfer':
      void call('transfer', { cleanupMs: CLEANUP_MS });
      return () => {};
    case 'graceful stop': {
      const exited = once(child, 'exit');
      void call('stop', { cleanupMs: CLEANUP_MS });
      return async () => {
        expect(await exited).toEqual([0, null]);
        await cluster.start(id);
      };
    }
  }
}

const median = (values: readonly number[]): number => values.toSorted((a, b) => a - b)[values.length >> 1]!;

test(
  `three processes run a leader-only job through ${faultCount} faults, one holder at a time`,
  async () => {
    const cluster = new JobCluster(await freeBasePort());
    onTestFinished(() => cluster.close());
    await Promise.all(ids.map((id) => cluster.start(id)));
    const takeovers = new Map<Kind, number[]>(kinds.map((kind) => [kind, []]));
    /** The tokens of paused runs, which may overlap with their successor, and when the killed runs ended. */
    const paused = new Set<number>();
    const killedAt = new Map<number, number>();
    let handovers = 0;

    for (let fault = 0; fault < faultCount; fault++) {
      const kind = kinds[fault % kinds.length]!;
      const holder = await cluster.settle();
      const since = now();
      const repair = inject(cluster, kind, holder);
      if (kind === 'kill') killedAt.set(holder.token, now());
      if (kind === 'SIGSTOP' || kind === 'blocked event loop') paused.add(holder.token);
      const successor = await cluster.next('start', since, ({ token }) => token !== holder.token);
      takeovers.get(kind)!.push(successor.at - since);
      await repair();
      if (kind !== 'kill') await cluster.next('end', since, ({ token }) => token === holder.token);
      const isHandover = ({ type, id, at }: Report): boolean => type === 'timeoutNow' && id === holder.id && at > since;
      if (kind === 'graceful stop' && cluster.reports.some(isHandover)) handovers++;
    }
    await cluster.settle();

    const { runs, reports, resource } = cluster;
    const rows = [...takeovers].map(([kind, times]) => {
      const [min, middle, max] = [Math.min(...times), median(times), Math.max(...times)].map(Math.round);
      return `${kind.padEnd(18)} ${times.length} faults, takeover min ${min} ms, median ${middle} ms, max ${max} ms`;
    });
    console.log([...rows, `the resource rejected ${resource.rejected} stale writes`].join('\n'));

    for (const [i, run] of runs.slice(0, -1).entries()) {
      const next = runs[i + 1]!;
      expect(next.token).toBeGreaterThan(run.token);
      if (paused.has(run.token)) continue;
      const end = reports.find(({ type, token }) => type === 'end' && token === run.token);
      // The machine paused this run.
      if ((end?.lateMs ?? 0) > STALL_MS) continue;
      expect(end?.at ?? killedAt.get(run.token), `the end of run ${run.token}`).toBeLessThan(next.at);
    }
    // The resource served every run in one stretch, so it never went back to an earlier holder.
    expect(resource.holders).toEqual(runs.map(({ id, token }) => `${id}:${token}`));
    expect(resource.rejected).toBeGreaterThan(0);
    // A stopping leader tells its successor to campaign, unless a stall of the machine has already deposed it.
    expect(handovers).toBeGreaterThan(takeovers.get('graceful stop')!.length / 2);
  },
  180_000 + faultCount * 10_000,
);
