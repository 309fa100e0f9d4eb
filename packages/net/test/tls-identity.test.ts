import { X509Certificate } from 'node:crypto';
import { tlsForDiscovery, TlsIdentity } from '@raft/net/internal';
import type { MutualTls } from '@raft/net';
import { expect, test } from 'vitest';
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
