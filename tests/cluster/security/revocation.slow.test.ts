import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { connect } from 'node:tls';
import type { TlsConfig } from '@raft/net';
import { tlsForDiscovery, TlsIdentity } from '@raft/net/internal';
import { grpcConnector, grpcTransport } from '@raft/transport-grpc';
import { tcpConnector, tcpTransport } from '@raft/transport-tcp';
import { describe, expect, onTestFinished, test } from 'vitest';
import { temporaryDirectory } from '../../support/cleanup.js';
import { certify, revoke } from '../../support/pki.js';
import type { Signed } from '../../support/pki.js';
import { freeBasePort } from '../../support/ports.js';
import { startNode } from '../support/node.js';

const issuer = certify({ name: 'ours', isCa: true });
const otherIssuer = certify({ name: 'other', isCa: true });
const issue = (name: string): Signed => certify({ name, issuer, names: ['IP:127.0.0.1'] });
const [node, alice, bob] = [issue('1'), issue('alice'), issue('bob')];
const tlsOf = ({ cert, key }: Signed, crl?: TlsConfig['crl']) => ({ ca: issuer.cert, cert, key, crl });

describe.each([
  ['tcp', tcpTransport, tcpConnector],
  ['grpc', grpcTransport, grpcConnector],
] as const)('a revocation list over %s', (_, createTransport, connector) => {
  async function serve(tls: TlsConfig) {
    const log: string[] = [];
    const transport = createTransport({
      nodeId: '1',
      clusterId: 'raft',
      listen: '127.0.0.1:0',
      tls,
      onCall: (call) => call.respond(Uint8Array.of(1)),
      logger: (_, message) => void log.push(message),
    });
    onTestFinished(() => transport.close());
    await transport.start();
    async function ask(tls: TlsConfig): Promise<string> {
      const channel = connector({ tls }).connect(transport.address);
      onTestFinished(() => channel.close());
      return channel.request(Uint8Array.of(1), { timeoutMs: 20_000 }).then(
        () => 'served',
        (error: Error) => error.message,
      );
    }
    return { ask, log };
  }

  test('keeps out a revoked client, even if its list is not the first in the text', async () => {
    const { ask, log } = await serve(tlsOf(node, revoke(otherIssuer, []) + revoke(issuer, [bob])));
    expect(await ask(tlsOf(alice))).toBe('served');
    expect(await ask(tlsOf(bob))).not.toBe('served');
    await expect.poll(() => log.join()).toContain('its certificate has been revoked');
  });

  test('keeps a client from using a revoked server', async () => {
    const { ask } = await serve(tlsOf(node));
    expect(await ask(tlsOf(alice, [Buffer.from(revoke(issuer, [bob]))]))).toBe('served');
    expect(await ask(tlsOf(alice, revoke(issuer, [node])))).toContain('revoked');
  });

  test('is read for each new connection, also with discovery', async () => {
    const tls = tlsOf(node, revoke(issuer, []));
    const { ask } = await serve(tlsForDiscovery(tls, '127.0.0.1:1'));
    expect(await ask(tlsOf(bob))).toBe('served');
    tls.crl = revoke(issuer, [bob]);
    expect(await ask(tlsOf(bob))).not.toBe('served');
  });
});

const list = revoke(issuer, []);

test.each([
  ['crl does not contain a PEM revocation list', ''],
  ['crl does not contain a PEM revocation list', []],
  ['crl does not contain a PEM revocation list', [list, 'crl.pem']],
  ['crl is truncated', list + list.slice(0, 80)],
  ['crl contains a corrupt revocation list', list.replace(/\n.*\n/, '\n')],
  ['crl expired on', revoke(issuer, [], -1)],
])('refuses a list that cannot work: %s', (message, crl) => {
  expect(() => new TlsIdentity(tlsOf(node, crl), () => {})).toThrow(message);
});

test('raft-server reloads --tls-crl for both ports, and does not resume the session of a revoked client', async () => {
  const directory = temporaryDirectory();
  const files = { ca: issuer.cert, cert: node.cert, key: node.key, crl: list };
  const flags = Object.entries(files).flatMap(([part, pem]) => {
    writeFileSync(join(directory, part), pem, { mode: 0o600 });
    return [`--tls-${part}`, join(directory, part)];
  });
  const port = await freeBasePort();
  const member = ['--id', '1', '--peers', `1=127.0.0.1:${port}`, '--storage', 'inmemory'];
  await expect(startNode([...member, ...flags.slice(-2)])).rejects.toThrow('--tls-crl requires TLS');
  const server = await startNode([...member, '--etcd-listen', `127.0.0.1:${port + 1}`, ...flags]);
  onTestFinished(() => server.close());

  const sessions = new Map<number, Buffer>();
  /** Both ports send HTTP/2 settings to a client that they accept. */
  async function isAccepted(client: Signed, to: number): Promise<boolean> {
    const { ca, cert, key } = tlsOf(client);
    const session = client === bob ? sessions.get(to) : undefined;
    const socket = connect({
      host: '127.0.0.1',
      port: to,
      ca,
      cert,
      key,
      ALPNProtocols: ['h2'],
      ...(session && { session }),
    });
    if (client === bob) socket.on('session', (ticket) => sessions.set(to, ticket));
    socket.write('PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n');
    const outcomes = [once(socket, 'data').then(() => true), once(socket, 'close').then(() => false)];
    return Promise.race(outcomes)
      .catch(() => false)
      .finally(() => socket.destroy());
  }
  const onBothPorts = (client: Signed) => Promise.all([port, port + 1].map((to) => isAccepted(client, to)));

  expect(await onBothPorts(bob)).toEqual([true, true]);
  expect(sessions.size).toBe(2);
  writeFileSync(join(directory, 'crl'), revoke(issuer, [bob]));
  await expect.poll(() => server.log.join(), { timeout: 20_000 }).toContain('reloaded TLS certificates');
  expect(await onBothPorts(bob)).toEqual([false, false]);
  expect(await onBothPorts(alice)).toEqual([true, true]);
});
