import { InvalidArgumentError } from '@raft/core';
import { checkObject, checkOptional } from '@raft/core/internal';
import type { TlsConfig } from './tls.js';

const supported: readonly (keyof TlsConfig)[] = [
  'ca',
  'cert',
  'key',
  'crl',
  'clientAuth',
  'minVersion',
  'serverName',
  'verifyNodeIds',
  'optional',
];

/** Options of `node:tls` that would have no effect. Other properties are allowed, because getters may need them. */
const unsupported = [
  'ALPNCallback',
  'ALPNProtocols',
  'SNICallback',
  'allowPartialTrustChain',
  'checkServerIdentity',
  'ciphers',
  'clientCertEngine',
  'dhparam',
  'ecdhCurve',
  'enableTrace',
  'handshakeTimeout',
  'honorCipherOrder',
  'maxVersion',
  'minDHSize',
  'passphrase',
  'pfx',
  'privateKeyEngine',
  'privateKeyIdentifier',
  'pskCallback',
  'pskIdentityHint',
  'requestOCSP',
  'secureContext',
  'secureOptions',
  'secureProtocol',
  'session',
  'sessionIdContext',
  'sessionTimeout',
  'sigalgs',
  'ticketKeys',
];

/** Throws {@link InvalidArgumentError} for an option that would not do what it says. Does not check the certificates. */
export function checkTlsOptions(tls: TlsConfig): void {
  checkObject('tls', tls);
  const { clientAuth = 'certificate', minVersion = 'TLSv1.2' } = tls;
  if (clientAuth !== 'certificate' && clientAuth !== 'token')
    throw new InvalidArgumentError('invalid tls.clientAuth: must be "certificate" or "token"');
  if (minVersion !== 'TLSv1.2' && minVersion !== 'TLSv1.3')
    throw new InvalidArgumentError('invalid tls.minVersion: must be "TLSv1.2" or "TLSv1.3"');
  checkOptional('tls.serverName', tls.serverName, 'string');
  checkOptional('tls.verifyNodeIds', tls.verifyNodeIds, 'boolean');
  checkOptional('tls.optional', tls.optional, 'boolean');

  const valueOf = (name: string): unknown => Reflect.get(tls, name) ?? undefined;
  // These two may state what happens anyway.
  const fixed = { rejectUnauthorized: true, requestCert: clientAuth === 'certificate' };
  const ignored =
    unsupported.find((name) => valueOf(name) !== undefined) ??
    Object.entries(fixed).find(([name, value]) => (valueOf(name) ?? value) !== value)?.[0];
  if (ignored !== undefined)
    throw new InvalidArgumentError(`tls.${ignored} is not supported; the options are ${supported.join(', ')}`);
  for (const name of Object.keys(tls)) {
    const meant = supported.find((known) => known !== name && known.toLowerCase() === name.toLowerCase());
    if (meant !== undefined && valueOf(name) !== undefined)
      throw new InvalidArgumentError(`unknown option tls.${name}; did you mean ${meant}?`);
  }
}
