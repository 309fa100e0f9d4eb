import { createHash } from 'node:crypto';
import { get } from 'node:http';
import type { IncomingMessage } from 'node:http';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Connector, Transport } from '@raft/core';
import { KvClient } from '@raft/kv';
import { grpcConnector, grpcTransport } from '@raft/transport-grpc';
import { tcpConnector, tcpTransport } from '@raft/transport-tcp';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { runLine } from '../../../apps/client/src/cli.js';
import { Connections } from '../../../apps/client/src/connection/connections.js';
import { freeBasePort } from '../../support/ports.js';
import { until } from '../../support/until.js';
import { startNode } from '../support/node.js';
import type { TestServer } from '../support/node.js';

// The TLS tests cover untrusted certificates. Each transport's handshake tests cover other protocol versions, because
// the real transports cannot send such a Hello.

const transports = { tcp: tcpTransport, grpc: grpcTransport };
const connectors: Readonly<Record<keyof typeof transports, () => Connector>> = {
  tcp: tcpConnector,
  grpc: grpcConnector,
};

const clusterToken = { tokens: ['the secret of this cluster'] };
const clientTokens = { read: 'secret-of-a-reader', write: 'secret-of-a-writer' };

describe.each(['tcp', 'grpc'] as const)('over %s', (kind) => {
  let directory: string;
  let server: TestServer;
  let address: string;

  beforeAll(async () => {
    directory = mkdtempSync(join(tmpdir(), 'raft-tokens-'));
    const tokens = join(directory, 'tokens');
    const lines = Object.entries(clientTokens).map(
      ([role, token]) => `${role}er ${role} ${createHash('sha256').update(token).digest('hex')}`,
    );
    writeFileSync(tokens, lines.join('\n'));
    address = `127.0.0.1:${await freeBasePort()}`;
    const args = ['--id', '1', '--peers', `1=${address}`, '--transport', kind, '--auth-tokens', tokens];
    const pages = ['--http', '127.0.0.1:0', '--advertise', 'node-1.test:7001', '--http-hosts', 'status.test'];
    server = await startNode([...args, ...pages], { RAFT_CLUSTER_TOKEN: clusterToken.tokens[0]! });
    await until(() => server.status().role === 'leader', 'it leads');
  });
  afterAll(async () => {
    await server.close();
    rmSync(directory, { recursive: true, force: true });
  });

  const says = async (pattern: RegExp): Promise<void> =>
    until(() => server.log.some((line) => pattern.test(line)), `${pattern} in:\n${server.log.join('\n')}`, 10_000);

  test.each<[string, { clusterId?: string; token?: string | undefined; target?: string }, string]>([
    ['from another cluster', { clusterId: 'other' }, 'wrong cluster: expected "other", but this is cluster "raft"'],
    ['with another cluster token', { token: 'a guess' }, 'the cluster token does not match'],
    [
      'without a cluster token',
      { token: undefined },
      'the peer sent no cluster token; start it with the token of this cluster',
    ],
    ['that expects another node', { target: '9' }, 'wrong node: expected "9", but this is node "1"'],
  ])('rejects a peer %s', async (_, remote, reason) => {
    const log: string[] = [];
    const { clusterId = 'raft', target = '1' } = remote;
    const token = 'token' in remote ? remote.token : clusterToken.tokens[0];
    const transport: Transport = transports[kind]({
      nodeId: '2',
      clusterId,
      listen: '127.0.0.1:0',
      logger: (_level, message) => void log.push(message),
      ...(token === undefined ? {} : { clusterToken: { tokens: [token] } }),
    });
    await transport.start();
    try {
      transport.setPeers('default', new Map([[target, address]]));
      await says(new RegExp(`^warn refused peer "2" from 127\\.0\\.0\\.1:\\d+: ${reason}`));
      await until(
        () => log.some((line) => line.includes(`refused by peer ${target}`) && line.includes(reason)),
        'the peer logs the reason',
      );
    } finally {
      await transport.close();
    }
  });

  test.each<[string, string | undefined, string, string]>([
    ['no token', undefined, 'RAFT_UNAUTHENTICATED', 'no token was sent, but writing requires the write role'],
    ['a wrong token', 'a-guess', 'RAFT_UNAUTHENTICATED', 'unknown token'],
    [
      'a read-only token',
      clientTokens.read,
      'RAFT_PERMISSION_DENIED',
      'the token "reader" has the read role, but writing requires the write role',
    ],
  ])('a client with %s cannot write', async (_, token, code, reason) => {
    const client = new KvClient({ peers: [address], connector: connectors[kind](), token, sessions: false });
    try {
      await expect(client.set('key', 'unauthorized')).rejects.toMatchObject({
        code,
        message: expect.stringContaining(reason),
      });
      await says(new RegExp(`^warn refused a request from 127\\.0\\.0\\.1:\\d+: ${reason}`));
    } finally {
      client.close();
    }
  });

  test('a running raft-client uses a replaced token file once its token is rejected', async () => {
    const file = join(directory, 'client.token');
    const connections = new Connections();
    const succeedsWith = async (token: string): Promise<boolean> => {
      writeFileSync(file, token);
      const args = ['set', 'rotated', 'yes', '--peers', address, '--transport', kind, '--token-file', file];
      return (
        (await runLine(args, { env: { RAFT_TIMEOUT: '60s' }, directory, stdout() {}, stderr() {} }, connections)) === 0
      );
    };
    try {
      expect(await succeedsWith('revoked')).toBe(false);
      expect(await succeedsWith(clientTokens.write)).toBe(true);
      expect(await succeedsWith('not-loaded-by-the-server-yet')).toBe(true);
    } finally {
      await connections.close();
    }
  });

  test('a large request is read only with a valid token', async () => {
    for (const [token, code] of [
      [clientTokens.read, 'RAFT_PERMISSION_DENIED'],
      ['a-guess', 'RAFT_UNKNOWN_OUTCOME'],
    ]) {
      const client = new KvClient({ peers: [address], connector: connectors[kind](), token, sessions: false });
      await expect(client.set('key', Buffer.alloc(100_000))).rejects.toMatchObject({ code });
      client.close();
    }
  });

  test('a client with a token does what its role allows, and no more', async () => {
    const client = new KvClient({ peers: [address], connector: connectors[kind](), token: clientTokens.write });
    try {
      await client.set('key', 'friend');
      expect(Buffer.from((await client.get('key'))!.value).toString()).toBe('friend');
      await expect(client.changeMembers({ remove: ['1'] })).rejects.toMatchObject({ code: 'RAFT_PERMISSION_DENIED' });
    } finally {
      await client[Symbol.asyncDispose]();
    }
  });

  test.each([
    ['node-1.test:7001', 200],
    ['STATUS.test', 200],
    ['127.0.0.1', 200],
    ['evil.test', 403],
  ])('responds to a status request for the host %s with %i', async (host, code) => {
    const headers = { host, authorization: `Bearer ${clientTokens.read}` };
    const { statusCode } = await new Promise<IncomingMessage>((resolve, reject) => {
      get(`http://${server.http}/status`, { headers, agent: false }, resolve).on('error', reject);
    });
    expect(statusCode).toBe(code);
  });

  test('no secret appears in the log', () => {
    const log = server.log.join('\n');
    expect(log).toContain('refused');
    for (const secret of [...clusterToken.tokens, ...Object.values(clientTokens), 'a-guess', 'a guess']) {
      expect(log).not.toContain(secret);
    }
  });
});
