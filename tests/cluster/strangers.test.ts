import { connect as connectPlain } from 'node:net';
import { connect } from 'node:tls';
import type { ConnectionOptions } from 'node:tls';
import type { Connector, Transport } from '@raft/core';
import { grpcConnector, grpcTransport } from '@raft/transport-grpc';
import type { GrpcTls } from '@raft/transport-grpc';
import { tcpConnector, tcpTransport } from '@raft/transport-tcp';
import { afterEach, describe, expect, test } from 'vitest';
import { makeAuthority } from '../support/certificates.js';
import { eventually } from './support/eventually.js';

const makers = { tcp: tcpTransport, grpc: grpcTransport };
const connectors: Readonly<Record<Kind, (options: { tls?: GrpcTls }) => Connector>> = {
  tcp: tcpConnector,
  grpc: grpcConnector,
};
type Kind = keyof typeof makers;
type Made = Transport & { readonly address: string };

const open: { close(): unknown }[] = [];
afterEach(async () => {
  await Promise.all(open.splice(0).map(async (one) => one.close()));
});

interface Started {
  readonly transport: Made;
  readonly log: string[];
}

async function start(kind: Kind, nodeId: string, tls: GrpcTls | undefined): Promise<Started> {
  const log: string[] = [];
  const transport = makers[kind]({
    nodeId,
    clusterId: 'c',
    listen: '127.0.0.1:0',
    limits: { minBackoffMs: 5, maxBackoffMs: 50 },
    ...(tls && { tls }),
    logger: (level, message) => void log.push(`${level} ${message}`),
    onCall: (call) => call.respond(call.payload),
  });
  open.push(transport);
  await transport.start();
  return { transport, log };
}

async function said({ log }: Started, pattern: RegExp): Promise<void> {
  await eventually(() => log.some((line) => pattern.test(line)), String(pattern), 10_000).catch((error: unknown) => {
    throw new Error(`the log has no such line:\n${log.join('\n')}`, { cause: error });
  });
}

/** Connects, and resolves when the server has closed the connection. */
async function refusedSocket({ transport }: Started, options: ConnectionOptions): Promise<void> {
  const [host, port] = transport.address.split(':');
  const socket = connect({ host, port: Number(port), ALPNProtocols: ['h2'], ...options });
  open.push({ close: () => socket.destroy() });
  socket.on('error', () => {});
  await new Promise((resolve) => socket.once('close', resolve));
}

const authority = makeAuthority('ours');
const strangers = makeAuthority('theirs');
const own = { ...authority.issue('1'), verifyNodeIds: true };
/** Trusts this cluster's servers, and so learns that they do not trust it. */
const trusting = (certificate: GrpcTls): GrpcTls => ({ ...certificate, ca: authority.ca });

interface Row {
  readonly who: string;
  readonly server?: GrpcTls | undefined;
  readonly stranger: GrpcTls | undefined;
  /** The server's line. */
  readonly log: RegExp;
}

const refused = (reason: string): RegExp => new RegExp(`^warn refused a connection from 127\\.0\\.0\\.1: ${reason}`);

const rows: readonly Row[] = [
  {
    who: 'one of another authority',
    stranger: trusting(strangers.issue('2')),
    log: refused('its certificate is of no known authority'),
  },
  {
    who: 'one whose certificate has expired',
    stranger: authority.issue('2', undefined, { days: -1 }),
    log: refused('its certificate has expired'),
  },
  { who: 'one that speaks no TLS, where the server does', stranger: undefined, log: refused('it does not speak TLS') },
  {
    who: 'one that speaks TLS, where the server does not',
    server: undefined,
    stranger: authority.issue('2'),
    log: /^warn closed the connection .*from 127\.0\.0\.1:\d+: .*TLS/,
  },
];

describe.each(['tcp', 'grpc'] as const)('over %s', (kind) => {
  test('nobody gets in without a certificate', async () => {
    const server = await start(kind, '1', own);
    await refusedSocket(server, { ca: authority.ca });
    await said(server, refused('it has no certificate'));
  });

  test('nobody gets in with an old version of TLS', async () => {
    const server = await start(kind, '1', own);
    const { ca, cert, key } = authority.issue('2');
    const old = { minVersion: 'TLSv1.1', maxVersion: 'TLSv1.1', ciphers: 'ALL:@SECLEVEL=0' } as const;
    await refusedSocket(server, { ca, cert, key, ...old });
    await said(server, refused('it speaks no TLS from 1.2 on'));
  });

  test('a connection that is reset before its first byte ends nothing else', async () => {
    const server = await start(kind, '1', { ...own, optional: true });
    const [host, port] = server.transport.address.split(':');
    const socket = connectPlain({ host, port: Number(port) });
    await new Promise((resolve) => socket.once('connect', resolve));
    // The server has accepted it once another connection has been served.
    const channel = connectors[kind]({ tls: authority.issue('2') }).connect(server.transport.address);
    open.push(channel);
    await channel.request(Uint8Array.of(1));
    socket.resetAndDestroy();
    expect(await channel.request(Uint8Array.of(2))).toEqual(Uint8Array.of(2));
  });

  test.each(rows)('neither a client nor a peer gets in: $who', async (row) => {
    const server = await start(kind, '1', 'server' in row ? row.server : own);
    const { address } = server.transport;
    const channel = connectors[kind](row.stranger ? { tls: row.stranger } : {}).connect(address);
    open.push(channel);
    await expect(channel.request(Uint8Array.of(1))).rejects.toMatchObject({ code: 'RAFT_CHANNEL_LOST' });
    await said(server, row.log);

    server.log.length = 0;
    const peer = await start(kind, '2', row.stranger);
    peer.transport.setPeers('g', new Map([['1', address]]));
    await said(peer, /^warn cannot reach peer 1 /);
    await said(server, row.log);
  });

  test.each([
    ['names another node', authority.issue('3', ['3', '127.0.0.1']), 'does not name node "2" but "3"'],
    ['is a client\u2019s', authority.issue('2', [], { kind: 'client' }), 'is for clients only, not for node "2"'],
  ])('a peer does not get in whose certificate %s', async (_, certificate, reason) => {
    const server = await start(kind, '1', own);
    const peer = await start(kind, '2', certificate);
    peer.transport.setPeers('g', new Map([['1', server.transport.address]]));
    const line = new RegExp(`^warn refused peer "2" from 127\\.0\\.0\\.1:\\d+: its certificate ${reason}`);
    await said(server, line);
    await said(peer, new RegExp(`its certificate ${reason}`));

    // It is good enough for a client.
    const channel = connectors[kind]({ tls: certificate }).connect(server.transport.address);
    open.push(channel);
    expect(await channel.request(Uint8Array.of(1))).toEqual(Uint8Array.of(1));
  });
});
