import { connect as connectPlain } from 'node:net';
import { Duplex } from 'node:stream';
import { connect } from 'node:tls';
import type { ConnectionOptions } from 'node:tls';
import type { Connector, Transport } from '@raft/core';
import { grpcConnector, grpcTransport } from '@raft/transport-grpc';
import type { GrpcTls } from '@raft/transport-grpc';
import { tcpConnector, tcpTransport } from '@raft/transport-tcp';
import { afterEach, describe, expect, test } from 'vitest';
import { makeAuthority } from '../../support/certificates.js';
import { until } from '../../support/until.js';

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

async function expectLogged({ log }: Started, pattern: RegExp): Promise<void> {
  await until(() => log.some((line) => pattern.test(line)), String(pattern), 10_000).catch((error: unknown) => {
    throw new Error(`no matching line in the log:\n${log.join('\n')}`, { cause: error });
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
const otherAuthority = makeAuthority('theirs');
const own = { ...authority.issue('1'), verifyNodeIds: true };
/** Adds this cluster's CA, so that the handshake fails on the server side rather than the client side. */
const trusting = (certificate: GrpcTls): GrpcTls => ({ ...certificate, ca: authority.ca });

interface Row {
  readonly who: string;
  readonly server?: GrpcTls | undefined;
  readonly credentials: GrpcTls | undefined;
  /** The line that the server is expected to log. */
  readonly log: RegExp;
}

const refused = (reason: string): RegExp => new RegExp(`^warn refused a connection from 127\\.0\\.0\\.1: ${reason}`);

const rows: readonly Row[] = [
  {
    who: 'certificate from another CA',
    credentials: trusting(otherAuthority.issue('2')),
    log: refused('its certificate is not signed by a trusted CA'),
  },
  {
    who: 'expired certificate',
    credentials: authority.issue('2', undefined, { days: -1 }),
    log: refused('its certificate has expired'),
  },
  { who: 'plaintext connection to a TLS server', credentials: undefined, log: refused('it is not using TLS') },
  {
    who: 'TLS connection to a plaintext server',
    server: undefined,
    credentials: authority.issue('2'),
    log: /^warn closed the connection .*from 127\.0\.0\.1:\d+: .*TLS/,
  },
];

describe.each(['tcp', 'grpc'] as const)('over %s', (kind) => {
  test('rejects a connection without a certificate', async () => {
    const server = await start(kind, '1', own);
    await refusedSocket(server, { ca: authority.ca });
    await expectLogged(server, refused('it sent no certificate'));
  });

  test('rejects an outdated TLS version', async () => {
    const server = await start(kind, '1', own);
    const { ca, cert, key } = authority.issue('2');
    const old = { minVersion: 'TLSv1.1', maxVersion: 'TLSv1.1', ciphers: 'ALL:@SECLEVEL=0' } as const;
    await refusedSocket(server, { ca, cert, key, ...old });
    await expectLogged(server, refused('it does not support TLS 1.2 or later'));
  });

  test.each([
    ['bad_certificate', 42],
    ['certificate_unknown', 46],
    ['unknown_ca', 48],
  ])('explains the alert %s from a client', async (_, alert) => {
    const server = await start(kind, '1', own);
    const [host, port] = server.transport.address.split(':');
    const socket = connectPlain({ host, port: Number(port) }).on('error', () => {});
    // Node.js sends no such alert, so it only provides the ClientHello. TLS 1.2 does not encrypt the alert.
    const hello = new Duplex({ read() {}, write: (bytes: Buffer, _encoding, done) => socket.write(bytes, done) });
    const client = connect({ socket: hello, maxVersion: 'TLSv1.2' }).on('error', () => {});
    open.push({ close: () => [client.destroy(), socket.destroy()] });
    socket.once('data', () => socket.write(Uint8Array.of(21, 3, 3, 0, 2, 2, alert)));
    await expectLogged(server, refused("it does not trust this server's certificate"));
  });

  test('a connection that is reset before its first byte does not affect others', async () => {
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

  test.each(rows)('rejects both clients and peers: $who', async (row) => {
    const server = await start(kind, '1', 'server' in row ? row.server : own);
    const { address } = server.transport;
    const channel = connectors[kind](row.credentials ? { tls: row.credentials } : {}).connect(address);
    open.push(channel);
    await expect(channel.request(Uint8Array.of(1))).rejects.toMatchObject({ code: 'RAFT_CHANNEL_LOST' });
    await expectLogged(server, row.log);

    server.log.length = 0;
    const peer = await start(kind, '2', row.credentials);
    peer.transport.setPeers('g', new Map([['1', address]]));
    await expectLogged(peer, /^warn cannot reach peer 1 /);
    await expectLogged(server, row.log);
  });

  test.each([
    ['is for another node', authority.issue('3', ['3', '127.0.0.1']), 'is not valid for node "2" \\(names: "3"\\)'],
    ['is client-only', authority.issue('2', [], { kind: 'client' }), 'is for clients only, not for node "2"'],
  ])('rejects a peer whose certificate %s', async (_, certificate, reason) => {
    const server = await start(kind, '1', own);
    const peer = await start(kind, '2', certificate);
    peer.transport.setPeers('g', new Map([['1', server.transport.address]]));
    const line = new RegExp(`^warn refused peer "2" from 127\\.0\\.0\\.1:\\d+: its certificate ${reason}`);
    await expectLogged(server, line);
    await expectLogged(peer, new RegExp(`its certificate ${reason}`));

    // The same certificate is valid for a client.
    const channel = connectors[kind]({ tls: certificate }).connect(server.transport.address);
    open.push(channel);
    expect(await channel.request(Uint8Array.of(1))).toEqual(Uint8Array.of(1));
  });
});
