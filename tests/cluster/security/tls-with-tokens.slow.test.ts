import type { AddressInfo } from 'node:net';
import { createServer } from 'node:tls';
import type { Channel } from '@raft/core';
import type { NetworkConnectorOptions, TlsConfig } from '@raft/net';
import { TlsIdentity } from '@raft/net/internal';
import { grpcConnector, grpcTransport } from '@raft/transport-grpc';
import { tcpConnector, tcpTransport } from '@raft/transport-tcp';
import type { TcpTransport, TcpTransportOptions } from '@raft/transport-tcp';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { makeAuthority } from '../../support/certificates.js';
import { until } from '../../support/until.js';

const authority = makeAuthority('ours');
const { ca } = authority;
const own = authority.issue('db.example', ['localhost', '127.0.0.1']);
const tokenTls: TlsConfig = { ...own, clientAuth: 'token' };
const clusterToken = { tokens: ['the-cluster-token'] };
const wrongToken = { tokens: ['another-cluster-token'] };

type Overrides = { [Key in keyof Omit<TcpTransportOptions, 'limits'>]?: unknown };

describe.each([
  ['tcp', tcpTransport, tcpConnector],
  ['grpc', grpcTransport, grpcConnector],
] as const)('over %s', (_, makeTransport, makeConnector) => {
  /** The node responds to every call with the node ID and token of its caller. */
  async function start(overrides: Overrides = {}): Promise<{ transport: TcpTransport; log: string[] }> {
    const log: string[] = [];
    const defaults: Omit<TcpTransportOptions, 'limits'> = {
      nodeId: '1',
      clusterId: 'c',
      listen: '127.0.0.1:0',
      tls: tokenTls,
      clusterToken,
      isValidToken: (token) => token === 'secret',
      logger: (_level, message) => void log.push(message),
      onCall: (call) => call.respond(Buffer.from(`${call.caller?.nodeId} ${call.caller?.token}`)),
    };
    const transport = makeTransport({ ...defaults, ...(overrides as object) });
    onTestFinished(() => transport.close());
    await transport.start();
    return { transport, log };
  }

  async function ask(address: string, options: NetworkConnectorOptions, token?: string): Promise<string> {
    const channel: Channel = makeConnector(options).connect(address, { token });
    onTestFinished(() => channel.close());
    return Buffer.from(await channel.request(Uint8Array.of(1))).toString();
  }

  test.each<[string, TlsConfig]>([
    ['no certificate', { ca }],
    ['a certificate', authority.issue('app')],
    ['a certificate from another CA', { ...makeAuthority('theirs').issue('app'), ca }],
  ])('serves a client with a token and %s', async (_who, tls) => {
    const { transport } = await start();
    expect(await ask(transport.address, { tls }, 'secret')).toBe('undefined secret');
  });

  test('requires a certificate by default, even with both kinds of token', async () => {
    const { transport, log } = await start({ tls: own });
    await expect(ask(transport.address, { tls: { ca } }, 'secret')).rejects.toThrow(/requires a client certificate/);
    await until(() => log.some((line) => line.endsWith('it sent no certificate')), 'the server logs the cause');
  });

  test.each<[string, TlsConfig, RegExp]>([
    ['the public CAs', {}, /unable to verify|self-signed/],
    ['another CA', { ca: makeAuthority('theirs').ca }, /unable to verify|self-signed/],
    ['another name', { ca, serverName: 'other.example' }, /altnames/],
  ])('a client that trusts only %s rejects the server', async (_what, tls, reason) => {
    vi.stubEnv('NODE_TLS_REJECT_UNAUTHORIZED', '0');
    onTestFinished(() => void vi.unstubAllEnvs());
    const { transport } = await start();
    await expect(ask(transport.address, { tls }, 'secret')).rejects.toThrow(reason);
  });

  test('accepts a peer and a member that prove the cluster token', async () => {
    const { transport } = await start();
    const peer = await start({ nodeId: '2' });
    peer.transport.setPeers('g', new Map([['1', transport.address]]));
    await until(() => peer.transport.stats().peers['1']?.connected === true, 'the peer connects');
    expect(await ask(transport.address, { tls: { ca }, member: { nodeId: '2', clusterToken } })).toBe('2 undefined');
  });

  test.each([
    ['no cluster token', undefined, 'the peer sent no cluster token'],
    ['a wrong cluster token', wrongToken, 'the cluster token does not match'],
  ])('a trusted certificate with %s is neither a peer nor a member', async (_what, token, reason) => {
    const { transport, log } = await start();
    const tls = authority.issue('2');
    const peer = await start({ nodeId: '2', tls, clusterToken: token });
    peer.transport.setPeers('g', new Map([['1', transport.address]]));
    for (const lines of [log, peer.log]) await until(() => lines.some((line) => line.includes(reason)), reason);
    const asMember = ask(transport.address, { tls, member: { nodeId: '2', clusterToken: token } });
    if (token === undefined) expect(await asMember).toBe('undefined undefined');
    else await expect(asMember).rejects.toThrow(/cluster token/);
  });

  test.each<[string, Overrides, RegExp]>([
    ['no cluster token', { clusterToken: undefined }, /requires a clusterToken/],
    ['an optional cluster token', { clusterToken: { ...clusterToken, optional: true } }, /is not optional/],
    ['no client tokens', { isValidToken: undefined }, /requires isValidToken/],
    ['verifyNodeIds', { tls: { ...tokenTls, verifyNodeIds: true } }, /cannot verify node IDs/],
    ['a misspelled mode', { tls: { ...own, clientAuth: 'none' } }, /invalid tls.clientAuth/],
    ['no certificate', { tls: { ca, clientAuth: 'token' } }, /cert is missing/],
    ['no key', { tls: { ...tokenTls, key: undefined } }, /key is missing/],
    ['mutual TLS and the public CAs', { tls: { ...own, ca: undefined } }, /ca is missing/],
  ])('refuses to start with %s', async (_what, overrides, reason) => {
    await expect(start(overrides)).rejects.toThrow(reason);
  });

  test.each([
    ['localhost', undefined, 'localhost'],
    ['127.0.0.1', undefined, false],
    ['127.0.0.1', 'localhost.', 'localhost'],
    ['localhost', '127.0.0.1', false],
  ])('to %s with serverName %s, clients and peers send SNI %s', async (host, serverName, expected) => {
    const names: unknown[] = [];
    const server = createServer({ ...own, ALPNProtocols: ['h2'] }, (socket) => {
      names.push(Reflect.get(socket, 'servername'));
      socket.destroy();
    });
    onTestFinished(() => void server.close());
    await new Promise<void>((resolve) => void server.listen(0, '127.0.0.1', resolve));
    const address = `${host}:${(server.address() as AddressInfo).port}`;
    const tls = { ...tokenTls, ...(serverName !== undefined && { serverName }) };
    await expect(ask(address, { tls })).rejects.toMatchObject({ code: 'RAFT_CHANNEL_LOST' });
    (await start({ nodeId: '2', tls })).transport.setPeers('g', new Map([['1', address]]));
    await until(() => names.length >= 2, 'both have connected');
    expect(new Set(names)).toEqual(new Set([expected]));
  });
});

test('a server that requires certificates keeps its CA if a rotation drops it', () => {
  const tls: { -readonly [Key in keyof TlsConfig]: TlsConfig[Key] } = { ...own };
  const log: string[] = [];
  const identity = new TlsIdentity(tls, (_, message) => void log.push(message));
  tls.ca = undefined;
  expect(identity.material.options.ca).toEqual(Buffer.from(ca));
  expect(log).toEqual([expect.stringContaining('ca is missing')]);
});
