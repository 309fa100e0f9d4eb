import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { startChild } from '../../../scripts/child.mjs';
import type { Child } from '../../../scripts/child.mjs';
import { knowsCommit } from '../../../scripts/earlier.mjs';
import { root } from '../../repo/files.js';
import { temporaryDirectory } from '../../support/cleanup.js';
import { freeBasePort } from '../../support/ports.js';
import { builtRelease } from '../../support/releases.js';

/** The last release whose followers always wait for an election timeout. */
const commit = '8c03929e';
const program = join(import.meta.dirname, '../support/lease-node.mjs');
const ids = ['1', '2', '3'];
const timeoutMs = 60_000;

/** `at` is when a write was acknowledged, a read began, or a job held the lease, on the machine's monotonic clock. */
type Report = { readonly id: string; readonly at: number } & (
  | { readonly type: 'write'; readonly length: number; readonly value: string }
  | { readonly type: 'read'; readonly length: number }
  | { readonly type: 'job'; readonly token: number }
);

const now = (): number => Number(process.hrtime.bigint()) / 1e6;

class LeaseCluster {
  readonly reports: Report[] = [];
  readonly #members = new Map<string, { readonly checkout: string; readonly node: Child }>();
  readonly #directory = temporaryDirectory();
  readonly #peers: Record<string, string>;
  readonly #usesLease: boolean;
  #startedAt = 0;

  constructor(basePort: number, usesLease: boolean) {
    this.#peers = Object.fromEntries(ids.map((id, i) => [id, `127.0.0.1:${basePort + i}`]));
    this.#usesLease = usesLease;
    onTestFinished(async () => void (await Promise.all([...this.#members.values()].map(({ node }) => node.kill()))));
  }

  node(id: string): Child {
    return this.#members.get(id)!.node;
  }

  async start(id: string, checkout = this.#members.get(id)!.checkout): Promise<void> {
    const directory = join(this.#directory, id);
    const options = { id, peers: this.#peers, directory, checkout, usesLease: this.#usesLease };
    const onEvent = (report: Report): void => void this.reports.push({ ...report, id });
    this.#members.set(id, { checkout, node: startChild(program, [JSON.stringify(options)], { onEvent }) });
    await this.node(id).call('sync');
    this.#startedAt = now();
  }

  async lead(leader: string): Promise<void> {
    const transfer = async (): Promise<void> => {
      for (const id of ids)
        if (id !== leader && (await this.node(id).call('isLeader'))) await this.node(id).call('transfer', leader);
      expect(await this.node(leader).call('isLeader')).toBe(true);
    };
    await vi.waitFor(transfer, { timeout: timeoutMs });
  }

  /** Waits until each member has written and read after `since`, and one of them runs the job. */
  async progress(members: readonly string[], since = now()): Promise<void> {
    const first = this.reports.length;
    const check = (): void => {
      const seen = this.reports.slice(first).filter(({ id, at }) => members.includes(id) && at > since);
      const expected = members.flatMap((id) => [`write ${id}`, `read ${id}`]).concat(this.#usesLease ? 'job' : []);
      const found = new Set(seen.map(({ type, id }) => (type === 'job' ? type : `${type} ${id}`)));
      expect(found).toEqual(new Set(expected));
    };
    await vi.waitFor(check, { timeout: timeoutMs, interval: 100 });
  }

  /** A dead leader cannot read or run a job. Only one that outlives its connections shows that an election was too early. */
  async fail(leader: string, fault: 'crash' | 'disconnect'): Promise<void> {
    await this.lead(leader);
    // A restarted member does not vote for 500 ms, which would hide a broken promise.
    await this.progress(ids, this.#startedAt + 500);
    await (fault === 'crash' ? this.node(leader).kill() : this.node(leader).call('disconnect'));
    await this.progress(ids.filter((id) => id !== leader));
    await this.node(leader).kill();
    await this.start(leader);
  }

  async upgrade(leader: string): Promise<void> {
    await this.lead(leader);
    await this.node(leader).call('stop');
    await this.node(leader).kill();
    await this.start(leader, root);
  }
}

/** Returns the lost writes, the stale reads, and the moments at which a job ran after its successor had started. */
function violationsOf(reports: readonly Report[], values: readonly string[]): Report[] {
  let [acknowledged, token] = [0, 0];
  return reports
    .toSorted((a, b) => a.at - b.at)
    .filter((report) => {
      switch (report.type) {
        case 'write':
          acknowledged = Math.max(acknowledged, report.length);
          return values[report.length - 1] !== report.value;
        case 'read':
          return report.length < acknowledged;
        case 'job':
          token = Math.max(token, report.token);
          return report.token < token;
      }
    });
}

test.for([
  { load: 'lease reads and jobs', usesLease: true },
  { load: 'linearizable reads', usesLease: false },
])(
  `an upgrade from ${commit} with failing leaders, under writes and $load, loses no write and has one leader at a time`,
  { timeout: 600_000 },
  async ({ usesLease }, { skip }) => {
    skip(!knowsCommit(commit), `this clone does not contain commit ${commit}`);
    const old = await builtRelease(commit);
    const cluster = new LeaseCluster(await freeBasePort(), usesLease);
    await Promise.all(ids.map((id) => cluster.start(id, old)));
    for (const upgraded of ids) {
      await cluster.upgrade(upgraded);
      // Node 1 is upgraded first and node 3 last, so each mix loses a leader of each release.
      for (const leader of new Set([upgraded, '3'])) {
        await cluster.fail(leader, 'crash');
        if (usesLease) await cluster.fail(leader, 'disconnect');
      }
    }
    await cluster.progress(ids);

    const reports = [...cluster.reports];
    for (const id of ids) {
      const values = (await cluster.node(id).call('values')) as string[];
      expect(violationsOf(reports, values).slice(0, 10)).toEqual([]);
    }
  },
);
