import { createHash, createPublicKey, generateKeyPairSync, randomBytes, sign } from 'node:crypto';
import type { KeyObject } from 'node:crypto';
import { isIP, isIPv4 } from 'node:net';

// Node.js can parse certificates but not create them. This file implements the subset of DER and RFC 5280 needed here.

export interface CertificateRequest {
  readonly commonName: string;
  readonly days: number;
  /** A `ca` signs other certificates. A `node` is both server and client. A `client` cannot authenticate as a node. */
  readonly kind: 'ca' | 'node' | 'client';
  /** Subject alternative names: host names and IP addresses. */
  readonly names?: readonly string[];
}

export interface Issuer {
  readonly commonName: string;
  readonly key: KeyObject;
}

export interface Issued {
  readonly cert: string;
  readonly key: string;
}

/** Generates a key pair and its certificate. The certificate is self-signed if there is no issuer. */
export function issue(request: CertificateRequest, issuer?: Issuer): Issued {
  const pair = generateKeyPairSync('ec', { namedCurve: 'prime256v1' });
  const { commonName, key } = issuer ?? { commonName: request.commonName, key: pair.privateKey };
  const now = Date.now();
  const body = sequence(
    der(0xa0, integer(Buffer.from([2]))),
    integer(Buffer.concat([Buffer.from([1]), randomBytes(15)])),
    ecdsaWithSha256,
    name(commonName),
    // Backdate by an hour to allow for clock skew.
    sequence(time(now - 3_600_000), time(now + request.days * 86_400_000)),
    name(request.commonName),
    pair.publicKey.export({ type: 'spki', format: 'der' }),
    der(0xa3, sequence(...extensions(request, pair.publicKey, createPublicKey(key)))),
  );
  const certificate = sequence(body, ecdsaWithSha256, bits(sign('sha256', body, key)));
  const lines = certificate.toString('base64').replaceAll(/.{64}(?=.)/g, '$&\n');
  return {
    cert: `-----BEGIN CERTIFICATE-----\n${lines}\n-----END CERTIFICATE-----\n`,
    key: pair.privateKey.export({ type: 'pkcs8', format: 'pem' }),
  };
}

function extensions({ kind, names = [] }: CertificateRequest, own: KeyObject, issuer: KeyObject): Buffer[] {
  const isCa = kind === 'ca';
  const [serverAuth, clientAuth] = [oid('1.3.6.1.5.5.7.3.1'), oid('1.3.6.1.5.5.7.3.2')];
  return [
    extension('2.5.29.19', true, sequence(...(isCa ? [yes] : []))),
    // keyCertSign and cRLSign, or digitalSignature.
    extension('2.5.29.15', true, der(0x03, Buffer.from(isCa ? [1, 0x06] : [7, 0x80]))),
    extension('2.5.29.14', false, octets(keyId(own))),
    extension('2.5.29.35', false, sequence(der(0x80, keyId(issuer)))),
    ...(isCa ? [] : [extension('2.5.29.37', false, sequence(...(kind === 'node' ? [serverAuth] : []), clientAuth))]),
    ...(names.length === 0 ? [] : [extension('2.5.29.17', false, sequence(...names.map(alternativeName)))]),
  ];
}

function der(tag: number, ...parts: readonly Uint8Array[]): Buffer {
  const content = Buffer.concat(parts);
  const { length } = content;
  const size = length < 0x80 ? [length] : length < 0x100 ? [0x81, length] : [0x82, length >> 8, length & 0xff];
  return Buffer.concat([Buffer.from([tag, ...size]), content]);
}

const sequence = (...parts: readonly Uint8Array[]): Buffer => der(0x30, ...parts);
/** `bytes` must not begin with a set bit, which would make the number negative. */
const integer = (bytes: Uint8Array): Buffer => der(0x02, bytes);
const octets = (bytes: Uint8Array): Buffer => der(0x04, bytes);
const bits = (bytes: Uint8Array): Buffer => der(0x03, Buffer.from([0]), bytes);
const yes = der(0x01, Buffer.from([0xff]));

function oid(text: string): Buffer {
  const [first = 0, second = 0, ...rest] = text.split('.').map(Number);
  const bytes = rest.flatMap((arc) => (arc < 0x80 ? [arc] : [(arc >> 7) | 0x80, arc & 0x7f]));
  return der(0x06, Buffer.from([first * 40 + second, ...bytes]));
}

const ecdsaWithSha256 = sequence(Buffer.from('06082a8648ce3d040302', 'hex'));

function name(commonName: string): Buffer {
  return sequence(der(0x31, sequence(oid('2.5.4.3'), der(0x0c, Buffer.from(commonName)))));
}

/** Years from 2050 on have four digits. */
function time(at: number): Buffer {
  const digits = new Date(at).toISOString().replaceAll(/[-:T]|\.\d+/g, '');
  return digits < '2050' ? der(0x17, Buffer.from(digits.slice(2))) : der(0x18, Buffer.from(digits));
}

function extension(id: string, isCritical: boolean, value: Uint8Array): Buffer {
  return sequence(oid(id), ...(isCritical ? [yes] : []), octets(value));
}

/** Computes the key identifier: the hash of the EC point, which is at the end of the encoded key. */
function keyId(key: KeyObject): Buffer {
  const encoded = key.export({ type: 'spki', format: 'der' });
  return createHash('sha1')
    .update(encoded.subarray(encoded.length - 65))
    .digest();
}

function alternativeName(text: string): Buffer {
  return isIP(text) === 0 ? der(0x82, Buffer.from(text)) : der(0x87, addressBytes(text));
}

function addressBytes(address: string): Buffer {
  if (isIPv4(address)) return Buffer.from(address.split('.').map(Number));
  // URL parsing normalizes an embedded IPv4 address to hexadecimal groups.
  const [head = '', tail] = new URL(`http://[${address}]/`).hostname.slice(1, -1).split('::');
  const groups = (text = ''): string[] => (text === '' ? [] : text.split(':'));
  const [first, last] = [groups(head), groups(tail)];
  const all = [...first, ...Array.from({ length: 8 - first.length - last.length }, () => '0'), ...last];
  return Buffer.from(all.map((group) => group.padStart(4, '0')).join(''), 'hex');
}
