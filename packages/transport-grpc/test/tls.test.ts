import { connect } from 'node:net';
import { Client, credentials, status } from '@grpc/grpc-js';
import { InvalidArgumentError } from '@raft/core';
import { describe, expect, onTestFinished, test } from 'vitest';
import { until } from '../../../tests/support/until.js';
import { grpcConnector, grpcTransport } from '../src/index.js';
import type { GrpcTls } from '../src/index.js';
import { makeAuthority } from '../../../tests/support/certificates.js';
import { withinTimers } from '../../../tests/support/timers.js';
import { numbered, openChannel, startNode } from './support/nodes.js';
import { rawUnary } from './support/raw.js';

describe('mutual TLS', () => {
  const authority = makeAuthority('ours');
  const ours: GrpcTls = authority.issue('node');
  const named: GrpcTls = authority.issue('node', ['raft.example']);
  const theirs: GrpcTls = makeAuthority('theirs').issue('node');

  const onCall = (call: { payload: Uint8Array; respond(payload: Uint8Array): void }): void =>
    call.respond(call.payload);

  test('carries messages and calls', async () => {
    const [a, b] = [await startNode({ tls: ours, onCall }), await startNode({ nodeId: '2', tls: ours })];
    a.transport.setPeers('g', new Map([['2', b.address]]));
    a.transport.send('g', [numbered('1', '2', 7)]);
    await until(() => b.received.length === 1, 'the message arrives');
    expect(await openChannel(a.address, { tls: ours }).request(Uint8Array.of(5))).toEqual(Uint8Array.of(5));
  });

  test('serves ordinary gRPC clients that have a certificate', async () => {
    const a = await startNode({ tls: named });
    const options = { 'grpc.ssl_target_name_override': 'raft.example' };
    const [ca, key, cert] = [named.ca, named.key, named.cert].map((pem) => Buffer.from(pem));
    const client = new Client(a.address, credentials.createSsl(ca, key, cert), options);
    onTestFinished(() => client.close());
    // The health service reports: status = SERVING.
    expect(await rawUnary(client, '/grpc.health.v1.Health/Check', new Uint8Array(0))).toEqual(Buffer.of(8, 1));
    const remote = new Client(a.address, credentials.createSsl(ca), options);
    onTestFinished(() => remote.close());
    await expect(rawUnary(remote, '/grpc.health.v1.Health/Check', new Uint8Array(0))).rejects.toMatchObject({
      code: status.UNAVAILABLE,
    });
  });

  test('verifies the server name against its certificate', async () => {
    const a = await startNode({ tls: named, onCall });
    const wrong = openChannel(a.address, { tls: named }).request(Uint8Array.of(5));
    await expect(wrong).rejects.toMatchObject({ code: 'RAFT_CHANNEL_LOST', delivered: 'no' });
    const right = openChannel(a.address, { tls: { ...named, serverName: 'raft.example' } }).request(Uint8Array.of(5));
    expect(await right).toEqual(Uint8Array.of(5));
  });

  test('rejects a client without a certificate signed by the cluster CA', async () => {
    const a = await startNode({ tls: ours, onCall });
    const half = { ...theirs, ca: ours.ca };
    for (const options of [{}, { tls: theirs }, { tls: half }]) {
      const request = openChannel(a.address, options).request(Uint8Array.of(5));
      await expect(request).rejects.toMatchObject({ code: 'RAFT_CHANNEL_LOST', delivered: 'no' });
    }
    const b = await startNode({ nodeId: '2', tls: half });
    b.transport.setPeers('g', new Map([['1', a.address]]));
    await until(() => b.log.some((line) => line.startsWith('warn cannot reach peer 1')), 'it is rejected');
  });

  test('with node ids in the certificates, no node can impersonate another', async () => {
    const as = (name: string): GrpcTls => ({ ...authority.issue(name), verifyNodeIds: true });
    const [one, two] = [as('1'), as('2')];
    const a = await startNode({ tls: one, onCall });
    const b = await startNode({ nodeId: '2', tls: two });
    // This node claims to be node 3 but has node 2's certificate.
    const c = await startNode({ nodeId: '3', tls: two });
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
    const wrong = openChannel(a.address, { tls: two, nodeId: '2' }).request(Uint8Array.of(5));
    await expect(wrong).rejects.toMatchObject({ code: 'RAFT_CHANNEL_LOST', delivered: 'no' });
    expect(await openChannel(a.address, { tls: two, nodeId: '1' }).request(Uint8Array.of(5))).toEqual(Uint8Array.of(5));
  });

  test('rejects an invalid certificate at construction', () => {
    const tls = { ...ours, cert: 'nonsense' };
    const listen = '127.0.0.1:0';
    expect(() => grpcTransport({ nodeId: '1', clusterId: 'c', listen, tls })).toThrow(InvalidArgumentError);
    expect(() => grpcConnector({ tls })).toThrow(/invalid tls option/);
  });

  test('closes promptly, even during a stalled TLS handshake', async () => {
    const a = await startNode({ tls: ours, onCall });
    const [host = '', port = ''] = a.address.split(':');
    const socket = connect(Number(port), host);
    socket.on('error', () => {});
    await new Promise((resolve) => socket.once('connect', resolve));
    await withinTimers(1000, () => a.transport.close());
    socket.destroy();
  });
});
