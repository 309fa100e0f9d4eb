import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Client as GrpcClient, credentials, Metadata } from '@grpc/grpc-js';
import type { ServiceError } from '@grpc/grpc-js';
import type { Connector } from '@raft/core';
import { KvClient } from '@raft/kv';
import type { KvRole } from '@raft/kv';
import { kvV1 } from '@raft/proto';
import { grpcConnector, grpcTransport } from '@raft/transport-grpc';
import { tcpConnector, tcpTransport } from '@raft/transport-tcp';
import { afterAll, afterEach, beforeAll, describe, expect, test } from 'vitest';
import { makeToken, tokenLine } from '../../../apps/server/src/auth/tokens.js';
import { freeBasePort } from '../../support/ports.js';
import { until } from '../../support/until.js';
import { startNode } from '../support/node.js';
import type { TestServer } from '../support/node.js';

const connectors: Readonly<Record<'tcp' | 'grpc', () => Connector>> = { tcp: tcpConnector, grpc: grpcConnector };
const tokens: Readonly<Record<KvRole, string>> = { read: makeToken(), write: makeToken(), admin: makeToken() };

describe.each(['tcp', 'grpc'] as const)('three servers with tokens, over %s', (kind) => {
  let directory: string;
  const servers: TestServer[] = [];
  const addresses: string[] = [];
  const clients: KvClient[] = [];

  beforeAll(async () => {
    directory = mkdtempSync(join(tmpdir(), 'raft-rights-'));
    const file = join(directory, 'tokens');
    writeFileSync(
      file,
      (['read', 'write', 'admin'] as const).map((role) => tokenLine(role, role, tokens[role])).join('\n'),
    );
    const port = await freeBasePort();
    for (const at of [0, 1, 2]) addresses.push(`127.0.0.1:${port + at}`);
    const peers = addresses.map((address, at) => `${at + 1}=${address}`).join(',');
    const args = ['--peers', peers, '--transport', kind, '--auth-tokens', file];
    const env = { RAFT_CLUSTER_TOKEN: 'a long random text for this test' };
    servers.push(...(await Promise.all(['1', '2', '3'].map(async (id) => startNode(['--id', id, ...args], env)))));
    await until(() => servers.every((server) => server.status().leaderId !== undefined), 'all know a leader');
  });
  afterEach(async () => {
    await Promise.all(clients.splice(0).map(async (client) => client[Symbol.asyncDispose]()));
  });
  afterAll(async () => {
    await Promise.all(servers.map(async (server) => server.close()));
    rmSync(directory, { recursive: true, force: true });
  });

  const follower = (): number => servers.findIndex((server) => server.status().role === 'follower');

  /** Returns a client that can reach only one follower, which therefore has to forward every request. */
  function clientOfFollower(token: string): KvClient {
    const address = addresses[follower()]!;
    const inner = connectors[kind]();
    const connector: Connector = {
      connect: (to, options) => inner.connect(to === address ? to : '127.0.0.1:1', options),
    };
    const client = new KvClient({ peers: [address], connector, token, timeoutMs: 20_000 });
    clients.push(client);
    return client;
  }

  test('a follower forwards requests with exactly the permissions of its client', async () => {
    const { index } = await clientOfFollower(tokens.read).members();
    const denied = { code: 'RAFT_PERMISSION_DENIED' };
    await expect(clientOfFollower(tokens.read).set('key', 'value')).rejects.toMatchObject(denied);
    expect((await clientOfFollower(tokens.write).set('key', 'value')).revision).toBeGreaterThan(0);
    const change = { learners: ['3'] };
    await expect(clientOfFollower(tokens.write).changeMembers(change)).rejects.toMatchObject(denied);
    const changed = await clientOfFollower(tokens.admin).changeMembers(change, { expected: index });
    expect(changed.learners).toEqual(['3']);
  });

  test('servers request status from each other without a token', async () => {
    // They already did so when they learned the membership, to find out how much memory the others have.
    const rejections = servers.flatMap(({ log }) => log.filter((line) => line.includes('no token was sent')));
    expect(rejections).toEqual([]);
  });

  if (kind !== 'grpc') return;

  test('a generic gRPC client can send its token in the metadata', async () => {
    const client = new GrpcClient(addresses[0]!, credentials.createInsecure());
    const get = async (authorization?: string): Promise<string> => {
      const metadata = new Metadata();
      if (authorization !== undefined) metadata.set('authorization', authorization);
      return new Promise((resolve) => {
        client.makeUnaryRequest<kvV1.GetRequest.$Properties, kvV1.GetResponse>(
          '/kv.v1.KV/Get',
          (request) => Buffer.from(kvV1.GetRequest.encode(request).finish()),
          (bytes) => kvV1.GetResponse.decode(bytes),
          { key: Buffer.from('key') },
          metadata,
          (error: ServiceError | null) =>
            resolve(error === null ? 'ok' : `${error.code} ${String(error.metadata.get('raft-code')[0])}`),
        );
      });
    };
    expect(await get()).toBe('16 RAFT_UNAUTHENTICATED');
    expect(await get('Bearer guessed')).toBe('16 RAFT_UNAUTHENTICATED');
    expect(await get(`Bearer ${tokens.read}`)).toBe('ok');
    client.close();
  });
});

const makers = { tcp: tcpTransport, grpc: grpcTransport };
type Token = { readonly tokens: readonly string[]; readonly optional?: boolean };

describe.each(['tcp', 'grpc'] as const)('the cluster token over %s', (kind) => {
  /** Returns, for each direction, whether two nodes with these tokens can connect. */
  async function connected(one: Token | undefined, two: Token | undefined): Promise<boolean[]> {
    const logs: string[][] = [[], []];
    const nodes = [one, two].map((clusterToken, at) =>
      makers[kind]({
        nodeId: String(at + 1),
        clusterId: 'c',
        listen: '127.0.0.1:0',
        clusterToken,
        logger: (_, message) => void logs[at]!.push(message),
      }),
    );
    try {
      await Promise.all(nodes.map(async (node) => node.start()));
      for (const [at, node] of nodes.entries()) node.setPeers('g', new Map([[String(2 - at), nodes[1 - at]!.address]]));
      const outcome = /^(connected to|refused by) peer/;
      await until(() => logs.every((log) => log.some((line) => outcome.test(line))), `an outcome: ${String(logs)}`);
      return logs.map((log) => log.some((line) => line.startsWith('connected to')));
    } finally {
      await Promise.all(nodes.map(async (node) => node.close()));
    }
  }

  const old = { tokens: ['old'] };
  test.each<[string, Token | undefined, Token | undefined, boolean]>([
    ['is the same', old, old, true],
    ['differs', old, { tokens: ['new'] }, false],
    ['is missing on one side', old, undefined, false],
    ['is optional on one side, and missing on the other', { ...old, optional: true }, undefined, true],
    ['is optional on one side, and required on the other', { ...old, optional: true }, old, true],
    ['is optional on both sides, and differs', { ...old, optional: true }, { tokens: ['new'], optional: true }, false],
    ['is being rotated: first step', old, { tokens: ['old', 'new'] }, true],
    ['is being rotated: second step', { tokens: ['old', 'new'] }, { tokens: ['new', 'old'] }, true],
    ['is being rotated: third step', { tokens: ['new', 'old'] }, { tokens: ['new'] }, true],
  ])('%s', async (_, one, two, outcome) => {
    expect(await connected(one, two)).toEqual([outcome, outcome]);
  });
});
