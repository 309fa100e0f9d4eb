import { once } from 'node:events';
import { connect, createServer } from 'node:net';
import type { AddressInfo, Socket } from 'node:net';
import nodeTls, { TLSSocket } from 'node:tls';
import type { SecureVersion } from 'node:tls';
import { parseAddress } from '@raft/net/internal';
import type { TlsConfig } from '@raft/net';
import { grpcConnector, grpcTransport } from '@raft/transport-grpc';
import { tcpConnector, tcpTransport } from '@raft/transport-tcp';
import type { TcpTransportOptions } from '@raft/transport-tcp';
import { describe, expect, onTestFinished, test } from 'vitest';
import { makeAuthority } from '../../support/certificates.js';
import { until } from '../../support/until.js';
import { virtualClock } from '../../support/virtual-clock.js';

const tls = makeAuthority('ours').issue('node');
const payload = Uint8Array.of(5);

async function listen(accepted: (socket: Socket) => void): Promise<string> {
  const server = createServer((socket) => accepted(socket.on('error', () => {})));
  onTestFinished(() => void server.close());
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return `127.0.0.1:${(server.address() as AddressInfo).port}`;
}

/** Terminates TLS for `target`, and calls `delay` before it responds to each step of the handshake. */
function slowProxy(target: string, delay: () => void): Promise<string> {
  return listen((socket) =>
    socket.once('readable', () => {
      // The gRPC transport first checks that the port is open.
      if (socket.readableLength === 0) return void socket.destroy();
      delay();
      const secure = new TLSSocket(socket, { ...tls, isServer: true, ALPNProtocols: ['h2'] });
      secure.on('error', () => {});
      secure.once('readable', () => {
        delay();
        const upstream = connect(parseAddress(target)).on('error', () => {});
        secure.on('close', () => upstream.destroy());
        secure.pipe(upstream).pipe(secure);
      });
    }),
  );
}

describe.each([
  ['tcp', tcpTransport, tcpConnector],
  ['grpc', grpcTransport, grpcConnector],
] as const)('%s', (_, makeTransport, makeConnector) => {
  type Options = Pick<TcpTransportOptions, 'tls' | 'clock'>;

  async function serve(nodeId: string, options: Options = {}) {
    const log: string[] = [];
    const transport = makeTransport({
      ...options,
      nodeId,
      clusterId: 'test',
      listen: '127.0.0.1:0',
      logger: (_level, message) => void log.push(message),
      onCall: (call) => call.respond(call.payload),
    });
    transport.attach('g', { receive() {} });
    onTestFinished(() => transport.close());
    await transport.start();
    return { transport, address: transport.address, log };
  }

  function request(address: string, options: Options): Promise<Uint8Array> {
    const channel = makeConnector(options).connect(address);
    onTestFinished(() => channel.close());
    return channel.request(payload, { timeoutMs: 60_000 });
  }

  test('a client connects if each step of the handshake takes less than the timeout', async () => {
    const clock = virtualClock();
    const delay = (): void => clock.advanceSync(2900);
    const response = request(await slowProxy((await serve('1')).address, delay), { tls, clock });
    delay();
    expect(await response).toEqual(payload);
  });

  test('a peer connects if each step of the handshake takes less than the timeout', async () => {
    const clock = virtualClock();
    // A second connection follows the first, which would time out if the clock kept jumping.
    const delaysMs = [2900, 2900];
    const address = await slowProxy((await serve('1')).address, () => clock.advanceSync(delaysMs.pop() ?? 0));
    const { transport, log } = await serve('2', { tls, clock });
    transport.setPeers('g', new Map([['1', address]]));
    const vote = { type: 'requestVoteResponse', term: 1, preVote: false, granted: true, storeId: '' } as const;
    transport.send('g', [{ ...vote, from: '2', to: '1' }]);
    await until(() => log.some((line) => line.includes('peer 1')), 'the attempt ends');
    expect(log).toContainEqual(expect.stringContaining('connected to peer 1'));
  });

  test('gives up on a server that accepts the connection and stays silent for one timeout', async () => {
    const clock = virtualClock();
    const address = await listen((socket) => socket.once('data', () => clock.advanceSync(3000)));
    await expect(request(address, { tls, clock })).rejects.toThrow('no handshake within 3000 ms');
  });

  describe.each<[SecureVersion, string | undefined]>([
    ['TLSv1.2', 'TLSv1.3'],
    ['TLSv1.3', undefined],
    ['TLSv1.3', 'TLSv1.2'],
  ])('with the default %s and minVersion %s', (nodeDefault, minVersion) => {
    const older = { ...tls, minVersion: 'TLSv1.2', maxVersion: 'TLSv1.2', ALPNProtocols: ['h2'] as string[] } as const;

    function configure(): TlsConfig {
      const previous = nodeTls.DEFAULT_MIN_VERSION;
      nodeTls.DEFAULT_MIN_VERSION = nodeDefault;
      onTestFinished(() => void (nodeTls.DEFAULT_MIN_VERSION = previous));
      return { ...tls, minVersion };
    }

    test('a server requires TLS 1.3', async () => {
      const { address, log } = await serve('1', { tls: configure() });
      const socket = nodeTls.connect({ ...parseAddress(address), ...older });
      onTestFinished(() => void socket.destroy());
      await expect(once(socket, 'secureConnect')).rejects.toThrow('protocol version');
      await until(() => log.some((line) => line.includes('does not support TLS 1.3')), 'the refusal is logged');
      expect(await request(address, { tls })).toEqual(payload);
    });

    test('a client requires TLS 1.3', async () => {
      const server = nodeTls.createServer(older, (socket) => socket.destroy());
      const address = await listen((socket) => server.emit('connection', socket));
      await expect(request(address, { tls: configure() })).rejects.toThrow('none of the TLS versions');
    });
  });
});
