import { once } from 'node:events';
import { createServer } from 'node:http';
import { connectCluster, joinCluster } from '@raft/embedded';
import type { ClusterConnection, JoinOptions } from '@raft/embedded';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { temporaryDirectory } from '../../../../tests/support/cleanup.js';
import { freeBasePort } from '../../../../tests/support/ports.js';
import { runsGateCases } from '../../../../tests/support/tier.js';
import { modes } from './modes.js';

const token = 'a-client-token-for-tests';
const common = { clusterToken: 'a-cluster-token-for-tests', clientTokens: { admin: token }, logger() {} };

async function addresses(): Promise<[string, string]> {
  const port = await freeBasePort();
  return [`127.0.0.1:${port}`, `127.0.0.1:${port + 1}`];
}

async function join(options: JoinOptions): ReturnType<typeof joinCluster> {
  const member = await joinCluster({ ...common, ...options });
  onTestFinished(() => {
    member.kv.close();
    return member.close();
  });
  return member;
}

/** Repeats the calls, because a busy machine may not deliver any response within a short timeout. */
async function expectCause({ kv }: ClusterConnection, cause: string): Promise<void> {
  const limit = { timeoutMs: 50 };
  const calls = [
    () => kv.get('key', limit),
    () => kv.set('key', 'value', limit),
    () => kv.members(limit),
    () => Promise.all([kv.expire('renewed', 1000, { timeoutMs: 100 }), kv.delete('renewed', limit)]),
    () => kv.withLock('lock', () => {}, limit),
    () => kv.json('json/').update('key', () => 1, limit),
  ];
  const error = { code: 'RAFT_TIMEOUT', maybeDone: false, message: expect.stringMatching(`waiting for .*${cause}`) };
  for (const call of calls) await vi.waitFor(() => expect(call()).rejects.toMatchObject(error), 10_000);
}

const applicable = modes({ alone: 'connectCluster', long: 'shared, thread' }).filter(
  ({ hasRows, isMixed }) => !hasRows && !isMixed,
);

describe.each(applicable)('$name', ({ shared, thread, isClient }) => {
  /** With `shared`, returns a worker that does not host the node. */
  async function start(options: JoinOptions): Promise<ClusterConnection> {
    const all = { directory: temporaryDirectory(), ...options, shared, thread };
    const member = await join(all);
    if (!isClient) return shared ? join(all) : member;
    const client = await connectCluster({ discover: options.discover, peers: options.peers, token, logger() {} });
    onTestFinished(() => client.kv.close());
    return client;
  }

  it('calls name the missing instance, and a mirror opens once it has started', async () => {
    const discover = await addresses();
    const options = { discover, ephemeral: true, bootstrapExpect: 2 };
    const first = await start({ ...options, listen: discover[0] });
    await expectCause(first, discover[1]);
    const errors: unknown[] = [];
    const opening = first.kv.mirror('flags/', { timeoutMs: 200, onError: (error) => errors.push(error) });
    await expect.poll(() => errors.join()).toContain('no leader is known: waiting for');
    await join({ ...options, listen: discover[1] });
    (await opening).close();
  });

  it('calls name the missing peer', async () => {
    const [a, b] = await addresses();
    const electionTimeoutMs = { min: 3000, max: 4000 };
    await expectCause(await start({ id: 'a', peers: { a, b }, electionTimeoutMs }), b);
  });
});

if (runsGateCases) {
  it('calls say what holds back a restarted scratch instance', async () => {
    const [listen, other] = await addresses();
    const options = { listen, ephemeral: true, bootstrapExpect: 1, directory: temporaryDirectory() };
    const first = await join({ ...options, discover: [listen] });
    await first.kv.set('key', 'value', { timeoutMs: 30_000 });
    await first.close();
    await expectCause(await join({ ...options, discover: [listen, other] }), other);
  });

  it('calls name an address that responds in HTTP', async () => {
    const discover = await addresses();
    const server = createServer().listen(Number(discover[1].split(':')[1]), '127.0.0.1');
    onTestFinished(() => void server.close());
    await once(server, 'listening');
    await expectCause(await join({ discover, listen: discover[0], ephemeral: true }), 'it uses HTTP');
  });

  it.each([
    ['wrong', 'another-cluster-token-for-tests'],
    ['missing', undefined],
  ])('an instance logs once that its token is %s', async (_kind, clusterToken) => {
    const [a, b] = await addresses();
    const warnings: string[] = [];
    const logger: JoinOptions['logger'] = (level, message) => void (level === 'warn' && warnings.push(message));
    await join({ discover: [a], listen: a, ephemeral: true, clientTokens: undefined });
    await expectCause(
      await join({ discover: [a, b], listen: b, ephemeral: true, clusterToken, clientTokens: undefined, logger }),
      'token',
    );
    expect(warnings.filter((message) => message.includes('cluster token'))).toEqual([expect.stringContaining(a)]);
  });

  it('a first start reports neither lost data nor skipped runs', async () => {
    const discover = await addresses();
    const events: unknown[] = [];
    const logger: JoinOptions['logger'] = (level, _, fields) =>
      void (level === 'warn' && events.push(fields?.['event']));
    const options = { discover, ephemeral: true, bootstrapExpect: 2, logger };
    const first = await join({ ...options, listen: discover[0] });
    const ran = new Promise((resolve) => void first.cron('job', '* * * * * *', () => resolve([...events])));
    await expect(first.ready({ timeoutMs: 2000 })).rejects.toThrow('waiting for');
    await join({ ...options, listen: discover[1] });
    expect(await ran).not.toContain('job_skipped');
    expect(events).not.toContain('cluster_formed');
  });
}
