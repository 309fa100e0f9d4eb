import { defineStateMachine } from '@raft/core';
import { joinCluster } from '@raft/embedded';
import type { Cluster, JoinOptions, SharedCluster } from '@raft/embedded';
import { describe, it, vi } from 'vitest';
import type { TestContext } from 'vitest';
import { temporaryDirectory } from '../../../../tests/support/cleanup.js';
import { freeBasePort } from '../../../../tests/support/ports.js';
import { shareOf } from '../../../../tests/support/tier.js';

const limits = { timeoutMs: 60_000 };
const patiently = { timeout: 60_000 };

/** Returns a function that starts or restarts one of three machines. */
async function machines(members: string, context: TestContext) {
  const [port, root] = [await freeBasePort(), temporaryDirectory(context)];
  const peers = Object.fromEntries([1, 2, 3].map((id) => [id, `127.0.0.1:${port + id - 1}`]));
  return async (id: number, options: JoinOptions = {}): Promise<SharedCluster> => {
    const cluster = await joinCluster({
      ...(members === 'peers' ? { id, peers } : { listen: peers[id], discover: Object.values(peers) }),
      directory: `${root}/${id}`,
      logger() {},
      ...options,
    });
    context.onTestFinished(() => (cluster.kv.close(), cluster.close()));
    return cluster;
  };
}

const nodeOf = (cluster: SharedCluster) => (cluster as Cluster).node;
const leads = (cluster: SharedCluster): boolean => nodeOf(cluster).status().role === 'leader';

const memberSources = ['peers', 'discover'];
const modes: JoinOptions[] = [{}, { thread: true }, { shared: true, thread: true }, { shared: true }];

describe.concurrent.each(memberSources)('priority with %s', (members) => {
  it.for(shareOf(members, memberSources, modes))(
    'returns leadership to the preferred voter (%j)',
    async (mode, context) => {
      const { expect } = context;
      const start = await machines(members, context);
      const [preferred, other] = await Promise.all([start(1, { ...mode, priority: 2 }), start(2), start(3)]);
      await preferred.ready(limits);
      await vi.waitFor(async () => {
        if (!leads(other)) await other.kv.transferLeadership(nodeOf(other).id);
      }, patiently);
      const job = vi.fn();
      preferred.whileLeader(job);
      await vi.waitFor(() => expect(job).toHaveBeenCalled(), patiently);
    },
  );

  it('lets two machines lead in turn, while a third at priority 0 votes and may run jobs', async (context) => {
    const { expect } = context;
    const start = await machines(members, context);
    const stateMachine = defineStateMachine({ initial: {}, commands: {}, queries: {} });
    const [third, ...main] = await Promise.all([
      start(1, { stateMachine, priority: 0 }),
      start(2, { stateMachine }),
      start(3, { stateMachine }),
    ]);
    for (const stop of [(one: SharedCluster) => nodeOf(one).stop(), (one: SharedCluster) => one.close()]) {
      await Promise.all([third, ...main].map(({ ready }) => ready(limits)));
      await expect.poll(() => main.some(leads), patiently).toBe(true);
      const at = leads(main[0]) ? 0 : 1;
      await stop(main[at]);
      await expect.poll(() => leads(main[1 - at]!), patiently).toBe(true);
      await third.kv.set('key', 'value', limits);
      main[at] = await start(at + 2, { stateMachine });
    }

    expect(await third.kv.withLock('lock', () => 'ran', limits)).toBe('ran');
    await new Promise((resolve) => third.cron('job', '* * * * * *', resolve));
    await new Promise((resolve) => third.kv.whileLeader('role', resolve));
    await third.close();
    await expect(start(1, { priority: 0 })).rejects.toMatchObject({ code: 'RAFT_COMMAND_VERSION' });
  });
});
