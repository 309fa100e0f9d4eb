import { generateKeyPairSync, X509Certificate } from 'node:crypto';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { openTlsFiles } from '@raft/cli/internal';
import type { TlsFileNames, TlsFiles, TlsFilesOptions } from '@raft/cli/internal';
import { afterAll, afterEach, describe, expect, test, vi } from 'vitest';
import { certify, pemOf } from '../../../tests/support/pki.js';
import type { Shape, Signed } from '../../../tests/support/pki.js';

type Files = Partial<Record<keyof TlsFileNames, string | Buffer | undefined>>;

const directory = mkdtempSync(join(tmpdir(), 'raft-certificates-'));
afterAll(() => rmSync(directory, { recursive: true, force: true }));
afterEach(() => {
  vi.useRealTimers();
  vi.restoreAllMocks();
});

function write(files: Files): Partial<TlsFileNames> {
  const given = Object.entries(files).flatMap(([part, contents]) => {
    if (contents === undefined) return [];
    writeFileSync(join(directory, part), contents, { mode: 0o600 });
    return [[part, { name: `--tls-${part}`, path: join(directory, part) }] as const];
  });
  return Object.fromEntries(given);
}

const strictNode: TlsFilesOptions = { nodeId: '1', strict: true };
const open = async (files: Files, options = strictNode): Promise<TlsFiles> => openTlsFiles(write(files), options);

const authority = (name: string, shape: Shape = {}): Signed =>
  certify({ name, isCa: true, keyUsage: ['keyCertSign'], days: [-10, 900], ...shape });
const root = authority('root');
const other = authority('other');
const middle = authority('middle', { issuer: root });
const leaf = (shape: Shape = {}): Signed =>
  certify({ name: '1', names: ['DNS:host'], issuer: root, purposes: ['serverAuth', 'clientAuth'], ...shape });

/** The files of a node whose certificate is signed by the first of `issuers`. The last one is the CA file. */
function filesOf(shape: Shape = {}, issuers = [root]): Record<'ca' | 'cert' | 'key', string> {
  const { cert, key } = leaf({ issuer: issuers[0] ?? root, ...shape });
  const certs = issuers.map((issuer) => issuer.cert);
  return { ca: certs.pop() ?? '', cert: cert + certs.join(''), key };
}

const under = (shape: Shape): Files => filesOf({}, [authority('middle', { issuer: root, ...shape }), root]);
const rsa = generateKeyPairSync('rsa', { modulusLength: 2048 });
const ed25519 = generateKeyPairSync('ed25519');
const node = leaf();
const good = { ca: root.cert, cert: node.cert, key: node.key };
const deep = leaf({ issuer: middle });
const chained = { ca: root.cert, cert: deep.cert + middle.cert, key: deep.key };
const selfSigned = certify({ name: '1' });
const expired = [-9, -2] as const;
const future = [2, 9] as const;
const locked = { format: 'pem', cipher: 'aes-128-cbc', passphrase: 'secret' } as const;
const each = (change: (text: string) => string | Buffer): Files => ({
  ca: change(chained.ca),
  cert: change(chained.cert),
  key: change(chained.key),
});

describe('a node starts without warnings', () => {
  test.each<[string, Files]>([
    ['an empty subject', filesOf({ name: undefined, names: ['DNS:1', 'DNS:host'] })],
    [
      "cert-manager's defaults: an empty subject, RSA in PKCS#1, no extended key usage, and a chain",
      {
        ca: root.cert,
        cert:
          certify({
            issuer: middle,
            names: ['DNS:1', 'DNS:host'],
            keyUsage: ['digitalSignature', 'keyEncipherment'],
            pair: rsa,
          }).cert + middle.cert,
        key: rsa.privateKey.export({ type: 'pkcs1', format: 'pem' }),
      },
    ],
    ['an RSA CA and a PKCS#8 key', filesOf({ pair: rsa }, [authority('rsa', { pair: rsa })])],
    ['Ed25519', filesOf({ pair: ed25519 }, [authority('ed', { pair: generateKeyPairSync('ed25519') })])],
    [
      'a SEC1 key after its parameters',
      {
        ...good,
        key:
          pemOf('EC PARAMETERS', Buffer.from('06082a8648ce3d030107', 'hex')) +
          node.pair.privateKey.export({ type: 'sec1', format: 'pem' }),
      },
    ],
    ['the key and the chain in one file', { ...chained, cert: deep.key + chained.cert, key: chained.cert + deep.key }],
    ['the root before the intermediate', { ...chained, cert: deep.cert + root.cert + middle.cert }],
    ['the intermediate in the CA file', { ...chained, cert: deep.cert, ca: middle.cert + root.cert }],
    ['two CAs during rotation', { ...good, ca: other.cert + root.cert }],
    [
      'an expired and a future CA',
      { ...good, ca: authority('a', { days: expired }).cert + root.cert + authority('b', { days: [2, 999] }).cert },
    ],
    [
      'a CA next to its expired copy',
      { ...good, ca: authority('root', { pair: root.pair, days: expired }).cert + root.cert },
    ],
    [
      'an expired cross-signed root in the chain',
      { ...good, cert: node.cert + authority('root', { pair: root.pair, issuer: other, days: expired }).cert },
    ],
    ['a root that signed itself with SHA-1', filesOf({}, [authority('old', { hash: 'sha1' })])],
    [
      'a self-signed certificate as its own CA',
      (({ cert, key }) => ({ ca: cert, cert, key }))(certify({ name: '1', names: ['DNS:host'] })),
    ],
    ['names within the name constraints', under({ permits: 'host' })],
    ['a byte order mark and CRLF', each((text) => `\uFEFF${text.replaceAll('\n', '\r\n')}`)],
    ['CR line endings', each((text) => text.replaceAll('\n', '\r'))],
    ['UTF-16', each((text) => Buffer.from(`\uFEFF${text}`, 'utf16le'))],
    ['indentation from a YAML file', each((text) => text.replaceAll(/^/gm, '    '))],
    ['text around the blocks', each((text) => `Bag Attributes\n  friendlyName: é\n${text}# end\n`)],
    ['files joined without a line break', { ...chained, cert: deep.cert.trim() + middle.cert }],
  ])('with %s', async (_, files) => {
    expect((await open(files)).describeRisks('host')).toEqual([]);
  });

  test("in a runtime where keyUsage is not the extended key usage, like Deno's", async () => {
    vi.spyOn(X509Certificate.prototype, 'keyUsage', 'get').mockReturnValue(['DigitalSignature']);
    expect((await open(good)).describeRisks('host')).toEqual([]);
  });
});

describe('files that cannot work are rejected', () => {
  test.each<[string, Files, RegExp]>([
    ['swapped files', { cert: node.key, key: node.cert }, /^--tls-cert .*\(it contains a private key\)/],
    ['a key as the CA', { ca: root.key }, /^--tls-ca .*\(it contains a private key\)/],
    ['the CA and the certificate swapped', { ca: node.cert, cert: root.cert }, /^--tls-key .* does not match/],
    ['a reversed chain', { ...chained, cert: middle.cert + deep.cert }, /wrong order: .* belongs to certificate 2/],
    ['the leaf as the CA', { ca: node.cert }, /^--tls-ca .* a server or client certificate but no root CA/],
    ['an intermediate as the CA', { ...chained, ca: middle.cert }, /an intermediate CA but no root CA/],
    ['an encrypted PKCS#8 key', { key: rsa.privateKey.export({ type: 'pkcs8', ...locked }) }, /passphrase/],
    ['an encrypted PKCS#1 key', { key: rsa.privateKey.export({ type: 'pkcs1', ...locked }) }, /passphrase/],
    ['a public key', { key: rsa.publicKey.export({ type: 'spki', format: 'pem' }) }, /it contains a public key/],
    ['an SSH key', { key: pemOf('OPENSSH PRIVATE KEY', Buffer.of(1)) }, /it contains an SSH key/],
    ['a CSR', { cert: pemOf('CERTIFICATE REQUEST', Buffer.of(1)) }, /certificate signing request/],
    ['PKCS#7', { cert: pemOf('PKCS7', Buffer.of(1)) }, /openssl pkcs7/],
    ['a DER certificate', { cert: new X509Certificate(node.cert).raw }, /is DER, not PEM; .*openssl x509/],
    ['a DER key', { key: ed25519.privateKey.export({ type: 'pkcs8', format: 'der' }) }, /is DER, .*openssl pkey/],
    ['PKCS#12', { cert: Buffer.from('308204100201033082', 'hex') }, /is a PKCS#12 archive/],
    ['an empty file', { ca: '' }, /it is empty/],
    ['base64 from a Secret', { cert: Buffer.from(node.cert).toString('base64') }, /it is base64-encoded/],
    ['JSON', { cert: JSON.stringify({ cert: node.cert }) }, /escaped as in JSON/],
    ['a truncated chain', { cert: node.cert + middle.cert.slice(0, 200) }, /certificate 2 is truncated/],
    ['a corrupt certificate', { cert: node.cert.replace('MII', 'AAA') }, /certificate 1 is corrupt/],
    ['an oversized file', { ca: root.cert.repeat(3000) }, /larger than 1 MiB/],
    ['a megabyte of BEGIN lines', { ca: '-----BEGIN CERTIFICATE-----\n'.repeat(37_000) }, /is truncated/],
    ['an expired leaf', filesOf({ days: expired }), /^--tls-cert \S+ expired on/],
    ['a future leaf', filesOf({ days: future }), /^--tls-cert \S+ is not valid before/],
    ['an expired CA', filesOf({}, [authority('a', { days: expired })]), /^--tls-ca \S+ expired on/],
    ['a future CA', filesOf({}, [authority('a', { days: future })]), /^--tls-ca \S+ is not valid before/],
    ['512-bit RSA', filesOf({ pair: generateKeyPairSync('rsa', { modulusLength: 512 }) }), /too weak/],
    ['clientAuth only', filesOf({ purposes: ['clientAuth'] }), /for clients only.* needs serverAuth/],
    ['a wildcard for the node ID', filesOf({ name: 'a', names: ['DNS:*'] }), /"\*"\); .* an exact DNS name/],
    ['only a URI', filesOf({ name: undefined, names: ['URI:spiffe://a/1'] }), /\(names: none\)/],
  ])('%s', async (_, files, message) => {
    await expect(open({ ...good, ...files }, { nodeId: '1' })).rejects.toThrow(message);
  });
});

describe('a certificate that peers will reject is an error if strict, and otherwise a warning', () => {
  const limited = authority('limited', { pathLength: 0 });
  const old = authority('old', { days: expired });
  test.each<[string, Files, RegExp]>([
    ['a missing intermediate', { ...chained, cert: deep.cert }, /the issuer "CN=middle" is in neither file/],
    ['the wrong CA', { ...good, ca: other.cert }, /the issuer "CN=root" is in neither file/],
    ['the wrong CA for a full chain', { ...good, cert: node.cert + root.cert, ca: other.cert }, /root CA is "CN=root"/],
    ['a regenerated CA', { ...good, ca: authority('root').cert }, /"CN=root" in that file has a different key/],
    ['a missing root', { ...chained, ca: middle.cert + other.cert }, /intermediate CA but not its root/],
    ['self-signed', { ca: root.cert, cert: selfSigned.cert, key: selfSigned.key }, /it is self-signed/],
    ['a CA without CA:TRUE', filesOf({}, [certify({ name: 'a' })]), /^--tls-ca .* lack CA:TRUE/],
    ['an intermediate without CA:TRUE', under({ isCa: false }), /"CN=middle" cannot sign .* lack CA:TRUE/],
    ['an intermediate without keyCertSign', under({ keyUsage: ['digitalSignature'] }), /lacks keyCertSign/],
    ['an expired intermediate', under({ days: expired }), /"CN=middle" expired on/],
    ['a future intermediate', under({ days: future }), /"CN=middle" is not valid before/],
    ['an expired CA next to a new one', { ...filesOf({}, [old]), ca: old.cert + root.cert }, /"CN=old" expired on/],
    ['serverAuth only', filesOf({ purposes: ['serverAuth'] }), /extended key usage lacks clientAuth/],
    ['a serverAuth-only intermediate', under({ purposes: ['serverAuth'] }), /"CN=middle" .* lacks clientAuth/],
    ['no digitalSignature', filesOf({ keyUsage: ['keyEncipherment'] }), /lacks digitalSignature/],
    ['RSA with no digitalSignature', filesOf({ keyUsage: ['keyEncipherment'], pair: rsa }), /lacks digitalSignature/],
    ['a name constraint', under({ permits: 'example.com' }), /name constraints/],
    ['a path length', filesOf({}, [authority('a', { issuer: limited }), limited]), /pathlen/],
    ['secp256k1', filesOf({ pair: generateKeyPairSync('ec', { namedCurve: 'secp256k1' }) }), /its key type/],
  ])('%s', async (_, files, message) => {
    await expect(open(files)).rejects.toThrow(message);
    const [risk = ''] = (await open(files, { nodeId: '1' })).describeRisks();
    expect(risk.replace('peers with the same CA will reject this node: ', '')).toMatch(message);
  });
});

test('rejects SHA-1', async () => {
  await expect(open(filesOf({ hash: 'sha1' }))).rejects.toThrow(/weak hash, such as SHA-1/);
});

test.each<[readonly string[] | undefined, string, boolean]>([
  [['DNS:*.raft.test'], 'a.raft.test', true],
  [['DNS:*.raft.test'], 'a.b.raft.test', false],
  [['IP:10.0.0.1'], '10.0.0.1', true],
  [['DNS:10.0.0.1'], '10.0.0.1', false],
  [['URI:spiffe://host'], 'host', false],
  [undefined, 'one', true],
  [['DNS:host'], 'one', false],
])('the common name "one" with %j is valid for %s: %s', async (names, host, isValid) => {
  const files = await open(filesOf({ name: 'one', names: names }), { nodeId: 'one', strict: true });
  expect(files.describeRisks(host)).toEqual(isValid ? [] : [expect.stringContaining(`is not valid for ${host}`)]);
});

describe('other roles', () => {
  const server: TlsFilesOptions = { usages: ['serverAuth'], strict: true };
  test.each<[string, Files, TlsFilesOptions]>([
    ['a client whose certificate is from another CA', { ...good, ca: other.cert }, { strict: true }],
    ['a client without a certificate', { ca: root.cert }, {}],
    ['a client without a CA', { ...good, ca: undefined }, {}],
    ['a server that needs only serverAuth', filesOf({ purposes: ['serverAuth'] }, [middle, root]), server],
  ])('accepts %s', async (_, files, options) => {
    expect((await open(files, options)).describeRisks()).toEqual([]);
  });

  test.each<[string, Files, TlsFilesOptions, RegExp]>([
    ['a client with a server certificate', filesOf({ purposes: ['serverAuth'] }), {}, /lacks clientAuth/],
    ['a server with a client certificate', filesOf({ purposes: ['clientAuth'] }), server, /lacks serverAuth/],
    ['a private CA that is not given', { ...chained, ca: undefined }, server, /root CAs .* with --tls-ca/],
  ])('rejects %s', async (_, files, options, message) => {
    await expect(open(files, options)).rejects.toThrow(message);
  });
});

describe('expiry', () => {
  const soon = authority('soon', { days: [-1, 30] });
  const soonMiddle = authority('soon', { days: [-1, 30], issuer: root });
  test.each<[string, Files, Signed]>([
    ['the leaf', good, node],
    ['an intermediate', filesOf({}, [soonMiddle, root]), soonMiddle],
    ['the CA', { ...filesOf({}, [soon]), ca: root.cert + soon.cert }, soon],
    ['the leaf, not an unused CA', { ...good, ca: soon.cert + root.cert }, node],
    [
      'the leaf, not a renewed CA',
      { ...good, ca: authority('root', { pair: root.pair, days: [-1, 5] }).cert + root.cert },
      node,
    ],
    [
      'the leaf, not a cross-signed root of a public CA',
      {
        key: deep.key,
        cert: chained.cert + authority('root', { pair: root.pair, issuer: other, days: expired }).cert,
      },
      deep,
    ],
    ['the CA of the clients', { ...good, ca: soon.cert }, soon],
  ])('comes from %s', async (_, files, first) => {
    expect((await open(files, { nodeId: '1' })).expiresAt).toBe(first.expiresAt);
  });

  test('is logged once as a warning and once as an error', async () => {
    vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval', 'Date'] });
    const files = await open(filesOf({}, [soonMiddle, root]));
    const log: unknown[] = [];
    const stop = files.watch((level, message, fields) => void log.push([level, message, fields]));
    for (const days of [-15, -13, -1, 0, 1]) {
      vi.setSystemTime(soonMiddle.expiresAt + days * 86_400_000);
      vi.advanceTimersByTime(2000);
    }
    stop();
    expect(log).toEqual([
      ['warn', expect.stringMatching(/"CN=soon" expires on/), { event: 'tls_expiring' }],
      ['error', expect.stringMatching(/"CN=soon" expired on/), { event: 'tls_expired' }],
    ]);
  });
});

describe('a renewal without its intermediate', () => {
  test.each<[string, Files, number, RegExp, string]>([
    ['does not replace a working certificate', good, 0, /^error cannot reload .* in neither file/, node.cert],
    ['replaces an expired one', filesOf({ days: [-1, 20] }), 21, /^warn peers .* in neither file/, deep.cert],
    ['replaces one with the same problem', filesOf({ issuer: middle }), 0, /^warn peers .* neither file/, deep.cert],
  ])('%s', async (_, before, days, line, inUse) => {
    vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval', 'Date'] });
    const files = await open(before, { nodeId: '1' });
    vi.setSystemTime(Date.now() + days * 86_400_000);
    const log: string[] = [];
    const stop = files.watch((level, message) => void log.push(`${level} ${message}`));
    write({ ...chained, cert: deep.cert });
    await vi.waitFor(() => {
      vi.advanceTimersByTime(1000);
      expect(log.at(-1)).toMatch(line);
    });
    stop();
    expect(Buffer.from(files.cert).toString()).toBe(inUse);
  });
});
