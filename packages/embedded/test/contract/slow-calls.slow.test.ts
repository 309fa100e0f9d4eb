import { joinCluster } from '@raft/embedded';
import type { JoinOptions } from '@raft/embedded';
import { monitor } from '@raft/monitor';
import type { Client } from '@raft/service';
import { expect, it, onTestFinished } from 'vitest';
import { temporaryDirectory } from '../../../../tests/support/cleanup.js';
import { listen } from '../../../monitor/test/support.js';

it.each([
  { module: 'slow-machine.mjs', shared: false, thread: false },
  { module: 'slow-machine.mjs?rows', shared: true, thread: true },
])(
  'slow calls of cluster.app are logged and counted ($module, shared: $shared, thread: $thread)',
  async ({ module, shared, thread }) => {
    const records: unknown[] = [];
    const logger: JoinOptions['logger'] = (_level, _message, fields) => void records.push(fields);
    const options = {
      directory: temporaryDirectory(),
      stateMachine: new URL(module, import.meta.url),
      shared,
      thread,
      logger,
    };
    const join = async () => {
      const cluster = await joinCluster(options);
      onTestFinished(() => cluster.close());
      return cluster;
    };
    // With `shared`, the first worker hosts the node, and the second one calls it.
    if (shared) await join();
    const cluster = await join();
    const app = cluster.app as unknown as Client<[string, number], unknown, [string, number], unknown>;
    await app.propose(['reprice', 260], { timeoutMs: 60_000 });
    await app.read(['report', 260], { timeoutMs: 60_000 });
    for (const name of [{ command: 'reprice' }, { query: 'report' }])
      await expect.poll(() => records).toContainEqual(expect.objectContaining({ event: 'slow_call', ...name }));
    const metrics = await (await fetch(`http://${await listen(monitor(cluster))}/metrics`)).text();
    expect(metrics).toContain('\nraft_command_runs_total{name="reprice"} 1\n');
    expect(metrics).toContain('\nraft_query_runs_total{name="report"} 1\n');
  },
);
