import { mkdtemp, rm } from 'node:fs/promises';
import { createServer } from 'node:net';
import type { AddressInfo, Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Address, Connector } from '@raft/core';
import { KvClient } from '@raft/kv';
import type { KvChange } from '@raft/kv';
import { kvV1 } from '@raft/proto';
import { grpcConnector } from '@raft/transport-grpc';
import { tcpConnector } from '@raft/transport-tcp';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { rawClient, rawUnary } from '../../../packages/transport-grpc/test/support/raw.js';
import { freeBasePort } from '../../support/ports.js';
import { ServerCluster } from '../support/cluster.js';
import { pinLeader, setElectionTimeout } from '../support/pin-leader.js';

/** Longer than any stall on a busy machine. */
const timeoutMs = 60_000;
const limits = { handshakeTimeoutMs: timeoutMs, silenceTimeoutMs: timeoutMs };
const connectors = { tcp: tcpConnector({ limits }), grpc: grpcConnector({ limits }) };

/** Accepts connections but never responds, which simulates a firewall that drops packets. */
async function blackHole(): Promise<Address> {
  const sockets = new Set<Socket>();
  const server = createServer((socket) => void sockets.add(socket.on('error', () => {})));
  await new Promise<void>((resolve) => void server.listen(0, '127.0.0.1', resolve));
  onTestFinished(() => {
    for (const socket of sockets) socket.destroy();
    server.close();
  });
  return `127.0.0.1:${(server.address() as AddressInfo).port}`;
}

const bytes = (text: string): Uint8Array => Buffer.from(text);

describe.each(['tcp', 'grpc'] as const)('a client that can reach only one follower, over %s', (transport) => {
  let directory: string;
  let servers: ServerCluster;

  beforeAll(async () => {
    directory = await mkdtemp(join(tmpdir(), 'raft-any-'));
    const timeouts = ['handshake', 'silence', 'peer'].flatMap((name) => [`--${name}-timeout`, `${timeoutMs}`]);
    const flags = ['--heartbeat-interval', '50', ...timeouts];
    servers = new ServerCluster({
      transport,
      storage: 'inmemory',
      directory,
      basePort: await freeBasePort(),
      flags,
    });
    servers.startAll();
    await pinLeader(servers, connectors[transport]);
  });
  afterAll(async () => {
    await servers.killAll();
    await rm(directory, { recursive: true, force: true });
  });

  async function follower(): Promise<{ readonly id: string; readonly address: Address; readonly leader: string }> {
    const leader = await servers.leader();
    const id = servers.ids.find((id) => id !== leader)!;
    return { id, address: servers.addresses[servers.ids.indexOf(id)]!, leader };
  }

  /** Creates a client that can reach only `address`. Any other server that it discovers never responds. */
  async function behind(address: Address, sessions: boolean): Promise<KvClient> {
    const elsewhere = await blackHole();
    const only: Connector = {
      connect: (asked) => connectors[transport].connect(asked === address ? address : elsewhere),
    };
    const client = new KvClient({ peers: [address], connector: only, sessions, timeoutMs });
    onTestFinished(() => client.close());
    return client;
  }

  it.each([true, false])('can perform every operation (sessions: %s)', async (sessions) => {
    const { id, address, leader } = await follower();
    const client = await behind(address, sessions);
    const { revision } = await client.set('k', '1');
    expect(await client.compareAndSet('k', { revision }, '2')).toMatchObject({ swapped: true });
    expect(Buffer.from((await client.get('k'))!.value).toString()).toBe('2');
    const changes: KvChange[] = [];
    for await (const change of client.watch({ key: 'k' }, { from: revision })) if (changes.push(change) === 2) break;
    expect((await client.listPage('k')).items.length).toBe(1);
    expect(await client.delete('k')).toMatchObject({ existed: true });

    const { voters, index } = await client.members();
    expect(voters).toEqual(['1', '2', '3']);
    const change = { learners: [servers.ids.find((other) => other !== id && other !== leader)!] };
    expect((await client.previewMembers(change)).after.voters).toEqual([id, leader].toSorted());
    const { learners } = await client.changeMembers(change, { expected: index });
    expect(learners).toEqual(change.learners);
    await client.changeMembers({ add: change.learners });
    await client.transferLeadership(id);
    expect((await client.status(address)).role).toBe('leader');
  });

  if (transport === 'grpc') {
    it('can be a plain gRPC client that makes unary calls', async () => {
      const { id, address } = await follower();
      const client = rawClient(address);
      const call = async (method: string, request: Uint8Array): Promise<Uint8Array> =>
        rawUnary(client, `/kv.v1.KV/${method}`, request, Date.now() + timeoutMs);
      const set = kvV1.SetRequest.encode({ key: bytes('plain'), value: bytes('v') }).finish();
      expect(kvV1.SetResponse.decode(await call('Set', set)).revision).toBeGreaterThan(0);
      const members = kvV1.MembersResponse.decode(await call('Members', new Uint8Array(0)));
      expect(members.membership?.voters).toEqual(['1', '2', '3']);
      await call('TransferLeadership', kvV1.TransferLeadershipRequest.encode({ target: id }).finish());
      expect(kvV1.StatusResponse.decode(await call('Status', new Uint8Array(0))).role).toBe('leader');
    });
  }

  if (transport === 'tcp') {
    it('completes a sequence of writes while the leader is killed', async () => {
      const { address, leader } = await follower();
      const client = await behind(address, true);
      await client.set('k', '0');
      await setElectionTimeout(servers, connectors.tcp, { min: 500, max: 1000 });
      const killed = servers.kill(leader);
      for (let i = 1; i <= 20; i++) expect(await client.set('k', `${i}`)).toBeDefined();
      await killed;
    });
  }
});
