import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { KvClient } from '@raft/kv';
import { monitor } from '@raft/monitor';
import { tcpConnector } from '@raft/transport-tcp';
import type { TcpConnectorOptions } from '@raft/transport-tcp';
import { expect, it, onTestFinished, vi } from 'vitest';
import { skipStalls } from '../../../tests/support/stall-free-clock.js';
import { run } from '../../../tests/process/support/programs.js';
import { makeAuthority } from '../../../tests/support/certificates.js';
import { aborted } from '../../../tests/support/jobs.js';
import { clusterToken, freePeers, start, startThree } from './support.js';

skipStalls();

function remote(peers: Record<string, string>, token?: string, options?: TcpConnectorOptions): KvClient {
  const client = new KvClient({ peers, token, connector: tcpConnector(options), timeoutMs: 30_000 });
  onTestFinished(() => client.close());
  return client;
}

it('close stops the job, releases locks and leases, and hands over before an election timeout', async () => {
  const { leader, followers } = await startThree();
  const events: string[] = [];
  for (const { node, whileLeader } of [leader, ...followers]) {
    whileLeader(async ({ signal }) => {
      events.push(node === leader.node ? 'first starts' : 'second starts');
      await aborted(signal);
      events.push('stops');
    });
  }
  const ttlMs = 600_000;
  await leader.kv.set('instance', 'up', { lease: await leader.kv.lease({ ttlMs }) });
  let holding!: Promise<unknown>;
  await new Promise<void>((held) => {
    holding = leader.kv.withLock('lock', ({ signal }) => (held(), aborted(signal)), { ttlMs }).catch(() => 'closed');
  });
  await expect.poll(() => events).toEqual(['first starts']);
  // Only a transfer can produce a new leader in time now.
  for (const { node } of followers) node.configure({ electionTimeoutMs: { min: 100_000, max: 200_000 } });

  await leader.close();
  await holding;
  await expect.poll(() => events).toEqual(['first starts', 'stops', 'second starts']);
  expect(await followers[0].kv.get('instance')).toBeUndefined();
  expect(await followers[0].kv.tryWithLock('lock', () => 'mine')).toEqual({ acquired: true, result: 'mine' });
});

it('a cluster token alone rejects remote clients', async () => {
  const { peers } = await startThree({ clusterToken: [clusterToken, undefined] });
  for (const token of [undefined, clusterToken]) {
    await expect(remote(peers, token).get('ready')).rejects.toMatchObject({ code: 'RAFT_UNAUTHENTICATED' });
  }
});

it('an unset client token admits no one, even with a certificate', async () => {
  const tls = makeAuthority('test CA').issue('node', ['127.0.0.1']);
  const peers = await freePeers(1);
  await start({ id: '1', peers, tls, clientTokens: { read: undefined, admin: [undefined] } });
  for (const token of [undefined, 'undefined']) {
    await expect(remote(peers, token, { tls }).get('key')).rejects.toMatchObject({ code: 'RAFT_UNAUTHENTICATED' });
  }
});

it('a peer with another cluster token is rejected', async () => {
  const peers = await freePeers(2);
  const logger = vi.fn();
  const { kv } = await start({ id: '1', peers, clusterToken, logger });
  await start({ id: '2', peers, clusterToken: `not-${clusterToken}` });
  await expect.poll(() => logger.mock.calls.join('\n')).toContain('cluster token');
  await expect(kv.set('key', 'value', { timeoutMs: 1500 })).rejects.toMatchObject({ code: 'RAFT_TIMEOUT' });
});

it('checks certificates and the roles of client tokens', async () => {
  const authority = makeAuthority('test CA');
  const tls = authority.issue('node', ['127.0.0.1']);
  const clientTokens = {
    read: 'a-token-that-may-read',
    write: ['an-old-token-that-may-write', 'a-new-token-that-may-write'],
  };
  const { peers } = await startThree({ tls, clientTokens });
  await remote(peers, clientTokens.write[1], { tls }).set('key', 'value');
  const reader = remote(peers, clientTokens.read, { tls });
  expect(await reader.get('key')).toBeDefined();
  await expect(reader.delete('key')).rejects.toMatchObject({ code: 'RAFT_PERMISSION_DENIED' });
  await expect(remote(peers, clientTokens.read).get('key', { timeoutMs: 2000 })).rejects.toMatchObject({
    code: 'RAFT_TIMEOUT',
  });
});

it('uses TLS without client certificates only together with a cluster token', async () => {
  const tls = { ...makeAuthority('test CA').issue('node'), clientAuth: 'token' } as const;
  const clientTokens = { write: 'a-token-that-may-write' };
  await expect(start({ id: '1', peers: await freePeers(1), tls, clientTokens })).rejects.toThrow(
    'tls.clientAuth "token" requires clusterToken',
  );
  const { peers } = await startThree({ tls, clusterToken, clientTokens });
  const options = { tls: { ca: tls.ca } };
  await remote(peers, clientTokens.write, options).set('key', 'value');
  await expect(remote(peers, undefined, options).get('key')).rejects.toMatchObject({ code: 'RAFT_UNAUTHENTICATED' });
});

it('joins a running cluster through the command that it logs, and appears in the monitor', async () => {
  const admin = 'a-token-for-the-operator';
  const secrets = { clusterId: 'shop', clusterToken, clientTokens: { admin } };
  const { peers } = await startThree(secrets);
  const address = (await freePeers(1))['1']!;
  const logger = vi.fn();
  const joined = await start({ id: '4', peers: { ...peers, 4: address }, join: true, logger, ...secrets });
  const [, message] = logger.mock.calls.find((call) => call[2]?.event === 'waiting_to_join')!;
  const command = /RAFT_TOKEN, run "raft-client (.*)"$/.exec(message)![1]!;
  const added = await run('client', command.split(' '), { env: { RAFT_TOKEN: admin } });
  expect(added).toMatchObject({ code: 0 });
  expect(await joined.kv.get('ready')).toBeDefined();

  const http = createServer(monitor(joined.node)).listen(0, '127.0.0.1');
  onTestFinished(() => void http.close());
  await once(http, 'listening');
  const response = await fetch(`http://127.0.0.1:${(http.address() as AddressInfo).port}/status`);
  expect(await response.json()).toMatchObject({ id: '4', membership: { voters: ['1', '2', '3', '4'] } });
});
