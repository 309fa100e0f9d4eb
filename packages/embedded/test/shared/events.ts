import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { vi } from 'vitest';

export const workerFile = join(import.meta.dirname, 'worker.mjs');

export interface WorkerEvent {
  readonly pid: number;
  readonly type:
    | 'hosting'
    | 'warning'
    | 'closed'
    | 'jobStarted'
    | 'jobStopped'
    | 'counted'
    | 'pause'
    | 'failure'
    | 'killed';
  readonly value?: number | string;
}

/** The events of all processes that run worker.mjs, in order. */
export class Events {
  readonly file: string;

  constructor(directory: string) {
    this.file = join(directory, 'events');
    writeFileSync(this.file, '');
  }

  all(): WorkerEvent[] {
    const lines = readFileSync(this.file, 'utf8').split('\n').slice(0, -1);
    return lines.map((line) => JSON.parse(line) as WorkerEvent);
  }

  of(type: WorkerEvent['type']): WorkerEvent[] {
    return this.all().filter((event) => event.type === type);
  }

  get host(): number {
    return this.of('hosting').at(-1)!.pid;
  }

  kill(pid: number): void {
    writeFileSync(this.file, `${JSON.stringify({ pid, type: 'killed' })}\n`, { flag: 'a' });
    process.kill(pid, 'SIGKILL');
  }

  /** Waits until `count` live workers have each made several more writes and the job is running. Returns their pids. */
  async working(count: number): Promise<number[]> {
    const from = this.all().length;
    const busy = (): number[] => {
      const all = this.all();
      const writes = new Map<number, number>();
      for (const { pid, type } of all.slice(from)) if (type === 'counted') writes.set(pid, (writes.get(pid) ?? 0) + 1);
      for (const { pid, type } of all) if (type === 'closed' || type === 'killed') writes.delete(pid);
      const job = all.findLast(({ type }) => type === 'jobStarted');
      return writes.has(job?.pid ?? 0) ? [...writes].filter(([, made]) => made >= 10).map(([pid]) => pid) : [];
    };
    await vi
      .waitFor(() => assert.equal(busy().length, count), { interval: 100 })
      .catch((cause: unknown) => {
        const reported = this.all().filter(({ type }) => type !== 'counted' && type !== 'pause');
        const lines = reported.map(({ pid, type, value = '' }) => `${pid} ${type} ${value}`);
        throw new Error(`expected ${count} busy workers, but they reported:\n${lines.join('\n')}`, { cause });
      });
    return busy();
  }

  /** Checks that no lock was lost, no call failed, each write was applied once, and the runs of the job did not overlap. */
  verify(): void {
    // A running worker could have a write that it has not reported yet, so call this after all have exited.
    assert.deepEqual([...this.of('failure'), ...this.of('warning')], []);
    const counted = this.of('counted').map(({ value }) => Number(value));
    assert.equal(new Set(counted).size, counted.length);
    // A worker that is killed may not have reported its last write.
    assert.ok(Math.max(...counted) - counted.length <= this.of('killed').length, 'a write was applied twice');
    let running: number | undefined;
    let lastToken = 0;
    for (const { pid, type, value } of this.all()) {
      if ((type === 'jobStopped' || type === 'killed') && pid === running) running = undefined;
      if (type !== 'jobStarted') continue;
      assert.equal(running, undefined);
      assert.ok(Number(value) > lastToken, `token ${value} follows ${lastToken}`);
      [running, lastToken] = [pid, Number(value)];
    }
  }
}
