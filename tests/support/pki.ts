import { generateKeyPairSync, randomBytes, sign, X509Certificate } from 'node:crypto';
import type { KeyObject } from 'node:crypto';

// Creates certificates of any shape, including wrong ones. For ordinary ones, see certificates.ts.

export interface Shape {
  /** The common name. Default: an empty subject. */
  readonly name?: string | undefined;
  /** Default: self-signed. */
  readonly issuer?: Signed;
  /** Subject alternative names, such as `DNS:1`, `IP:127.0.0.1` and `URI:spiffe://a/b`. */
  readonly names?: readonly string[] | undefined;
  readonly isCa?: boolean;
  readonly pathLength?: number;
  /** A name constraint: the only DNS domain that this CA may sign. */
  readonly permits?: string;
  readonly purposes?: readonly (keyof typeof purposeIds)[];
  readonly keyUsage?: readonly (keyof typeof keyUsageBits)[];
  /** The start and end of the validity period, in days from now. */
  readonly days?: readonly [number, number];
  /** Default: a new ECDSA key. */
  readonly pair?: Pair;
  readonly hash?: 'sha1' | 'sha256';
}

interface Pair {
  readonly publicKey: KeyObject;
  readonly privateKey: KeyObject;
}

export interface Signed {
  readonly name: string | undefined;
  readonly pair: Pair;
  readonly cert: string;
  readonly key: string;
  readonly expiresAt: number;
}

const purposeIds = { serverAuth: '2b06010505070301', clientAuth: '2b06010505070302' };
const keyUsageBits = { digitalSignature: 0x80, keyEncipherment: 0x20, keyCertSign: 0x04 };
const algorithms: Readonly<Record<string, string>> = {
  'ec sha256': '06082a8648ce3d040302',
  'ec sha1': '06072a8648ce3d0401',
  'rsa sha256': '06092a864886f70d01010b0500',
  'ed25519 sha256': '06032b6570',
};

export function certify(shape: Shape): Signed {
  const { name, pair = generateKeyPairSync('ec', { namedCurve: 'P-256' }), days = [-1, 90], hash = 'sha256' } = shape;
  const issuer = shape.issuer ?? { name, pair };
  const { privateKey } = issuer.pair;
  const algorithm = der(0x30, hex(algorithms[`${privateKey.asymmetricKeyType} ${hash}`] ?? ''));
  const at = (day: number): number => Math.floor(Date.now() / 1000 + day * 86_400) * 1000;
  const expiresAt = at(days[1]);
  const body = der(
    0x30,
    hex('a003020102'),
    der(0x02, hex('01'), randomBytes(8)),
    algorithm,
    subject(issuer.name),
    der(0x30, time(at(days[0])), time(expiresAt)),
    subject(name),
    pair.publicKey.export({ type: 'spki', format: 'der' }),
    der(0xa3, der(0x30, ...extensions(shape))),
  );
  const signature = sign(privateKey.asymmetricKeyType === 'ed25519' ? null : hash, body, privateKey);
  const cert = pemOf('CERTIFICATE', der(0x30, body, algorithm, der(0x03, hex('00'), signature)));
  return { name, pair, cert, key: pair.privateKey.export({ type: 'pkcs8', format: 'pem' }), expiresAt };
}

/** Creates the revocation list of `issuer`, which expires `days` from now. */
export function revoke(issuer: Signed, revoked: readonly Signed[], days = 1): string {
  const algorithm = der(0x30, hex(algorithms['ec sha256']!));
  const issuedAt = time(Math.floor(Date.now() / 1000 - 7 * 86_400) * 1000);
  const entry = ({ cert }: Signed): Buffer =>
    der(0x30, der(0x02, hex(new X509Certificate(cert).serialNumber)), issuedAt);
  const entries = revoked.length === 0 ? [] : [der(0x30, ...revoked.map(entry))];
  const expiresAt = time(Math.floor(Date.now() / 1000 + days * 86_400) * 1000);
  const body = der(0x30, algorithm, subject(issuer.name), issuedAt, expiresAt, ...entries);
  const signature = sign('sha256', body, issuer.pair.privateKey);
  return pemOf('X509 CRL', der(0x30, body, algorithm, der(0x03, hex('00'), signature)));
}

export const pemOf = (label: string, bytes: Buffer): string =>
  `-----BEGIN ${label}-----\n${bytes.toString('base64').replaceAll(/.{64}(?=.)/g, '$&\n')}\n-----END ${label}-----\n`;

function extensions({ name, names, isCa, pathLength, permits, purposes, keyUsage }: Shape): Buffer[] {
  const extension = (id: string, isCritical: boolean, value: Buffer): Buffer =>
    der(0x30, der(0x06, hex(`551d${id}`)), hex(isCritical ? '0101ff' : ''), der(0x04, value));
  const limit = pathLength === undefined ? [] : [der(0x02, Buffer.of(pathLength))];
  const bits = keyUsage?.reduce((sum, usage) => sum | keyUsageBits[usage], 0) ?? 0;
  return [
    extension('13', true, der(0x30, hex(isCa === true ? '0101ff' : ''), ...limit)),
    names && extension('11', name === undefined, der(0x30, ...names.map(generalName))),
    keyUsage && extension('0f', true, der(0x03, Buffer.of(Math.log2(bits & -bits), bits))),
    purposes && extension('25', false, der(0x30, ...purposes.map((purpose) => der(0x06, hex(purposeIds[purpose]))))),
    permits === undefined
      ? undefined
      : extension('1e', true, der(0x30, der(0xa0, der(0x30, generalName(`DNS:${permits}`))))),
  ].filter((value) => value !== undefined);
}

function generalName(text: string): Buffer {
  const value = text.slice(text.indexOf(':') + 1);
  if (text.startsWith('IP:')) return der(0x87, Buffer.from(value.split('.').map(Number)));
  return der(text.startsWith('URI:') ? 0x86 : 0x82, Buffer.from(value));
}

const subject = (name: string | undefined): Buffer =>
  name === undefined ? der(0x30) : der(0x30, der(0x31, der(0x30, hex('0603550403'), der(0x0c, Buffer.from(name)))));

const time = (at: number): Buffer =>
  der(
    0x17,
    Buffer.from(
      new Date(at)
        .toISOString()
        .slice(2)
        .replaceAll(/[-:T]|\.000/g, ''),
    ),
  );

const hex = (text: string): Buffer => Buffer.from(text, 'hex');

function der(tag: number, ...parts: readonly Buffer[]): Buffer {
  const content = Buffer.concat(parts);
  const { length } = content;
  const size = length < 0x80 ? [length] : length < 0x100 ? [0x81, length] : [0x82, length >> 8, length & 0xff];
  return Buffer.concat([Buffer.of(tag, ...size), content]);
}
