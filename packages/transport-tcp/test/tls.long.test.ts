import { connect } from 'node:net';
import { InvalidArgumentError } from '@raft/core';
import type { Message } from '@raft/core';
import { transportSuite } from '@raft/testkit';
import type { TransportWorld } from '@raft/testkit';
import { tcpConnector, tcpTransport } from '@raft/transport-tcp';
import type { TcpTls } from '@raft/transport-tcp';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { skipStalls } from '../../../tests/support/stall-free-clock.js';
import { makeAuthority } from '../../../tests/support/certificates.js';
import { until } from '../../../tests/support/until.js';
import { numbered, turn } from '../../testkit/src/transport-suite/world.js';
import { withinTimers } from '../../../tests/support/timers.js';
import { rawConnect } from './support/raw.js';
import { tcpWorld } from './support/world.js';
import type { TcpWorld } from './support/world.js';

skipStalls();

const onCall = (call: { payload: Uint8Array; respond(payload: Uint8Array): void }): void => call.respond(call.payload);

describe('mutual TLS', () => {
  const authority = makeAuthority('ours');
  const ours: TcpTls = authority.issue('node');
  const named: TcpTls = authority.issue('node', ['raft.example']);
  const theirs: TcpTls = makeAuthority('theirs').issue('node');
  let world: TcpWorld;

  beforeEach(() => {
    world = tcpWorld();
  });
  afterEach(() => world.dispose());

  interface Started {
    readonly transport: ReturnType<typeof tcpTransport>;
    readonly address: string;
    readonly log: string[];
    readonly received: Message[];
  }

  async function start(nodeId: string, options: Partial<Parameters<typeof world.start>[0]> = {}): Promise<Started> {
    const log: string[] = [];
    const received: Message[] = [];
    const node = await world.start({
      nodeId,
      logger: (level, message) => void log.push(`${level} ${message}`),
      ...options,
      limits: { minBackoffMs: 5, maxBackoffMs: 20, ...options.limits },
    });
    node.transport.attach('g', { receive: (messages) => void received.push(...messages) });
    return { ...node, log, received };
  }

  test('passes the conformance tests for transports', async () => {
    const open = (): TransportWorld => {
      const plain = tcpWorld();
      const start: TransportWorld['start'] = (options) =>
        plain.start({ tls: ours, limits: { peerTimeoutMs: 1500 }, ...options });
      return { ...plain, start, connector: () => plain.connector({ tls: ours }) };
    };
    for (const { name, run } of transportSuite({ name: 'tls', open, patienceMs: 30_000 }).cases) {
      await run().catch((error: unknown) => Promise.reject(new Error(name, { cause: error })));
    }
  });

  test('verifies the server name against its certificate', async () => {
    const a = await start('1', { tls: named, onCall });
    const wrong = world.connector({ tls: named }).connect(a.address).request(Uint8Array.of(5));
    await expect(wrong).rejects.toMatchObject({ code: 'RAFT_CHANNEL_LOST', delivered: 'no' });
    const tls = { ...named, serverName: 'raft.example' };
    expect(await world.connector({ tls }).connect(a.address).request(Uint8Array.of(5))).toEqual(Uint8Array.of(5));
  });

  test('rejects a client without a certificate signed by the cluster CA', async () => {
    const a = await start('1', { tls: ours, onCall });
    const half = { ...theirs, ca: ours.ca };
    for (const options of [{}, { tls: theirs }, { tls: half }]) {
      const request = world.connector(options).connect(a.address).request(Uint8Array.of(5));
      await expect(request).rejects.toMatchObject({ code: 'RAFT_CHANNEL_LOST', delivered: 'no' });
    }
    const b = await start('2', { tls: half });
    b.transport.setPeers('g', new Map([['1', a.address]]));
    await until(() => b.log.some((line) => line.includes('peer 1')), 'it is rejected');
    b.transport.send('g', [numbered('2', '1', 1)]);
    for (let i = 0; i < 50; i += 1) await turn();
    expect(a.received).toEqual([]);
    expect(a.log).toContainEqual(expect.stringMatching(/^warn refused a connection from 127\.0\.0\.1: /));
  });

  test('with node ids in the certificates, no node can impersonate another', async () => {
    const as = (name: string): TcpTls => ({ ...authority.issue(name), verifyNodeIds: true });
    const [one, two] = [as('1'), as('2')];
    const a = await start('1', { tls: one, onCall });
    const b = await start('2', { tls: two });
    // This node claims to be node 3 but has node 2's certificate.
    const c = await start('3', { tls: two });
    for (const { transport } of [b, c]) transport.setPeers('g', new Map([['1', a.address]]));
    a.transport.setPeers('g', new Map([['3', c.address]]));
    await until(() => {
      b.transport.send('g', [numbered('2', '1', 5)]);
      return a.received.length > 0;
    }, 'the real node 2 connects');
    const refused = /its certificate is not valid for node "3" \(names: "2"\)/;
    await until(
      () => a.log.some((line) => line.startsWith('warn refused peer "3"') && refused.test(line)),
      'node 1 rejects the impostor',
    );
    await until(
      () => c.log.some((line) => line.startsWith('warn refused by peer 1') && refused.test(line)),
      'the impostor logs the rejection',
    );
    await until(
      () => a.log.some((line) => line.startsWith('warn cannot reach peer 3') && refused.test(line)),
      'node 1 refuses to connect to the impostor',
    );
    const wrong = world.connector({ tls: two, nodeId: '2' }).connect(a.address).request(Uint8Array.of(5));
    await expect(wrong).rejects.toMatchObject({ code: 'RAFT_CHANNEL_LOST', delivered: 'no' });
    const right = world.connector({ tls: two, nodeId: '1' }).connect(a.address).request(Uint8Array.of(5));
    expect(await right).toEqual(Uint8Array.of(5));
  });

  test('closes promptly, even during a stalled TLS handshake', async () => {
    const a = await start('1', { tls: ours });
    const silent = await rawConnect(a.address);
    await withinTimers(1500, () => a.transport.close());
    await silent.closed;
  });

  test('closes a connection whose TLS handshake times out', async () => {
    const a = await start('1', { tls: ours, limits: { handshakeTimeoutMs: 100 } });
    const silent = connect(Number(a.address.split(':')[1]), '127.0.0.1');
    silent.on('error', () => {});
    await new Promise((resolve) => silent.once('close', resolve));
    expect(a.log).toContainEqual(expect.stringMatching(/^warn refused a connection from /));
  });

  test('rejects an invalid certificate at construction', () => {
    const tls = { ...ours, cert: 'nonsense' };
    const listen = '127.0.0.1:0';
    expect(() => tcpTransport({ nodeId: '1', clusterId: 'c', listen, tls })).toThrow(InvalidArgumentError);
    expect(() => tcpConnector({ tls })).toThrow(/invalid tls option/);
  });
});
