import { createPrivateKey, X509Certificate } from 'node:crypto';
import { once } from 'node:events';
import type { AddressInfo } from 'node:net';
import nodeTls, { connect, createServer } from 'node:tls';
import type { TLSSocket } from 'node:tls';
import { tlsForDiscovery, TlsIdentity } from '@raft/net/internal';
import type { MutualTls } from '@raft/net';
import { expect, onTestFinished, test } from 'vitest';
import { makeAuthority } from '../../../tests/support/certificates.js';

test('rotates certificates through getters, and keeps the previous ones if the new ones cannot be loaded', () => {
  const authority = makeAuthority('ours');
  const [old, renewed] = [authority.issue('1'), authority.issue('1')];
  let now: () => MutualTls = () => old;
  const log: string[] = [];
  const tls: MutualTls = {
    get ca() {
      return now().ca;
    },
    get cert() {
      return now().cert;
    },
    get key() {
      return now().key;
    },
  };
  const identity = new TlsIdentity(tls, (level, message) => void log.push(`${level} ${message}`));
  const first = identity.material;
  expect(identity.material).toBe(first);

  now = () => ({ ...renewed, key: old.key });
  expect([identity.material, identity.material]).toEqual([first, first]);
  expect(log.splice(0)).toEqual([
    expect.stringMatching(/^error cannot load the new certificates, keeping the previous ones: .*key values mismatch/),
  ]);
  now = () => {
    throw new Error('no such file');
  };
  expect(identity.material).toBe(first);
  expect(log).toEqual(['error cannot load the new certificates, keeping the previous ones: no such file']);

  now = () => renewed;
  expect(identity.material).not.toBe(first);
  expect(identity.material.options.cert).toEqual(Buffer.from(renewed.cert));
});

test.each([
  ['node', undefined],
  ['client', 'its certificate is for clients only, not for node "1"'],
] as const)('checks the usage of a %s certificate even if the runtime omits it, as Deno does', (kind, reason) => {
  const credentials = makeAuthority('ours').issue('1', [], { kind });
  const peer = { subject: { CN: '1' }, raw: new X509Certificate(credentials.cert).raw };
  expect(new TlsIdentity({ ...credentials, verifyNodeIds: true }, () => {}).validateNode(peer, '1')).toBe(reason);
});

test.each([
  ['node', undefined],
  ['client', 'its certificate is for clients only, not for node "generated"'],
] as const)('with discovery, checks only the usage of a %s certificate', (kind, reason) => {
  const credentials = makeAuthority('ours').issue('app', [], { kind });
  const peer = { subject: { CN: 'app' }, raw: new X509Certificate(credentials.cert).raw };
  for (const tls of [credentials, { ...credentials, serverName: 'app' }]) {
    const identity = new TlsIdentity(tlsForDiscovery(tls, '127.0.0.1:7001'), () => {});
    expect(identity.validateNode(peer, 'generated')).toBe(reason);
  }
});

test('reloads a ca array only when its entries change, and keeps the previous CAs if it becomes empty', () => {
  const ca = [makeAuthority('old').ca];
  const events: unknown[] = [];
  const identity = new TlsIdentity({ ca }, (_level, _message, fields) => void events.push(fields?.['event']), 'client');
  const first = identity.material;
  expect(identity.material).toBe(first);

  ca.push(makeAuthority('new').ca);
  const second = identity.material;
  expect(second.options.ca).toEqual(ca.map((pem) => Buffer.from(pem)));

  ca.length = 0;
  expect(identity.material).toBe(second);
  expect(identity.material).toBe(second);
  expect(events).toEqual(['tls_reload_failed']);
});

const valid = makeAuthority('ours').issue('1');

test.each([
  ['strings without a trailing newline', (pem: string) => pem.trimEnd()],
  ['Buffers', (pem: string) => Buffer.from(pem)],
  ['Uint8Arrays', (pem: string) => new TextEncoder().encode(pem)],
])('trusts every CA in an array of %s', async (_, convert) => {
  const other = makeAuthority('other').issue('2');
  const ca = [valid.ca, other.ca].map((pem) => convert(pem));
  const server = createServer({ ...new TlsIdentity({ ...valid, ca }, () => {}).material.options, requestCert: true });
  onTestFinished(() => void server.close());
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const { port, address: host } = server.address() as AddressInfo;
  const socket = connect({
    host,
    port,
    ...new TlsIdentity({ ...other, ca }, () => {}, 'client').connectOptions(host, ''),
  });
  onTestFinished(() => void socket.destroy());
  const [[accepted]] = await Promise.all([once(server, 'secureConnection'), once(socket, 'secureConnect')]);
  expect([socket.authorized, (accepted as TLSSocket).authorized]).toEqual([true, true]);
});

const encryption = { type: 'pkcs8', format: 'pem', cipher: 'aes-256-cbc', passphrase: 'secret' } as const;

test.each([
  ['ca is an empty array', { ca: [] }],
  ['invalid ca[1]: must be a string or Uint8Array, got undefined', { ca: [valid.ca, undefined] }],
  ['invalid ca: must be a string or Uint8Array, got null', { ca: null }],
  ['invalid cert: must be a string or Uint8Array, got an array', { cert: [valid.cert] }],
  ['invalid key: must be a string or Uint8Array, got an array', { key: [{ pem: valid.key }] }],
  ['key is encrypted', { key: createPrivateKey(valid.key).export(encryption) }],
])('names the cause: %s', (message, change) => {
  expect(() => new TlsIdentity({ ...valid, ...change } as MutualTls, () => {}, 'client')).toThrow(message);
});

test.each([
  ['tls.ciphers is not supported', { ciphers: 'HIGH' }],
  ['tls.checkServerIdentity is not supported', { checkServerIdentity() {} }],
  ['tls.maxVersion is not supported', { maxVersion: 'TLSv1.2' }],
  ['tls.rejectUnauthorized is not supported', { rejectUnauthorized: false }],
  ['tls.requestCert is not supported', { requestCert: true, clientAuth: 'token' }],
  ['did you mean serverName?', { servername: 'host' }],
  ['did you mean verifyNodeIds?', { verifyNodeIDs: true }],
  ['invalid tls.verifyNodeIds', { verifyNodeIds: 'true' }],
  ['invalid tls.minVersion', { minVersion: 'TLSv1.1' }],
  ['invalid tls.minVersion', { minVersion: '1.3' }],
])('refuses an option that would have no effect: %s', (message, tls) => {
  expect(() => new TlsIdentity(tls as never, () => {}, 'client')).toThrow(message);
});

test('accepts unset options, options that state what happens anyway, and the state of getters', () => {
  const tls = { ...valid, ciphers: undefined, requestCert: true, rejectUnauthorized: true, directory: 'certs' };
  expect(new TlsIdentity(tls, () => {}).requiresCertificate).toBe(true);
});

test('requires TLS 1.2 even if the default is lower', () => {
  const previous = nodeTls.DEFAULT_MIN_VERSION;
  nodeTls.DEFAULT_MIN_VERSION = 'TLSv1';
  onTestFinished(() => void (nodeTls.DEFAULT_MIN_VERSION = previous));
  expect(new TlsIdentity({}, () => {}, 'client').material.options.minVersion).toBe('TLSv1.2');
});

test('keeps minVersion when the certificates are rotated', () => {
  const tls = { ...valid, minVersion: 'TLSv1.3' };
  const identity = new TlsIdentity(tls, () => {});
  const renewed = makeAuthority('new').issue('1');
  Object.assign(tls, renewed);
  expect(identity.material.options).toMatchObject({ cert: Buffer.from(renewed.cert), minVersion: 'TLSv1.3' });
});
