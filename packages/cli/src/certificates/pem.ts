import { createPrivateKey, X509Certificate } from 'node:crypto';
import type { KeyObject } from 'node:crypto';
import { closeSync, existsSync, openSync, readSync, statSync } from 'node:fs';
import { parseRevocationLists } from '@raft/net/internal';
import type { CertificateList } from '@raft/net/internal';
import { readTextFile } from '../text-file.js';
import { tlsContents } from '../tls-flags.js';
import type { NamedFile, TlsFileNames } from '../tls-flags.js';
import { UsageError } from '../usage-error.js';

/** The certificates in a file, and their canonical PEM text. */
export interface CertificateFile extends CertificateList {
  readonly pem: string;
}

export interface KeyFile {
  readonly source: string;
  readonly pem: string;
  readonly key: KeyObject;
}

type Part = keyof TlsFileNames;

interface Block {
  readonly label: string;
  /** Undefined if the END line is missing. */
  readonly body: string | undefined;
}

/** Throws a {@link UsageError} that says what the file contains instead. */
export function readCertificates(file: NamedFile, part: 'ca' | 'cert'): CertificateFile {
  const { source, blocks } = readBlocks(file, part, /^(?:TRUSTED |X509 )?CERTIFICATE$/);
  const parse = (block: Block, at: number): X509Certificate => {
    try {
      return new X509Certificate(format(block));
    } catch {
      throw new UsageError(`${source}: certificate ${at + 1} is ${describeCorrupt(block)}`);
    }
  };
  const [first, ...more] = blocks;
  const certificates = [parse(first, 0), ...more.map((block, at) => parse(block, at + 1))] as const;
  return { source, pem: blocks.map(format).join(''), certificates };
}

/** Throws a {@link UsageError} that says what the file contains instead. */
export function readKey(file: NamedFile): KeyFile {
  const { source, blocks } = readBlocks(file, 'key', /^(?!OPENSSH).*PRIVATE KEY$/);
  const [block] = blocks;
  if (block.label.startsWith('ENCRYPTED') || block.body?.includes('ENCRYPTED') === true) {
    throw new UsageError(
      `${source} is protected by a passphrase, which is not supported; write a copy that only this user can read with "openssl pkey -in FILE -out NEW_FILE"`,
    );
  }
  const pem = format(block);
  try {
    return { source, pem, key: createPrivateKey(pem) };
  } catch {
    throw new UsageError(`${source}: the private key is ${describeCorrupt(block)}`);
  }
}

/** Throws a {@link UsageError} if the lists in the file cannot work. */
export function readRevocationLists(file: NamedFile): string[] {
  const { source, blocks } = readBlocks(file, 'crl', /^X509 CRL$/);
  try {
    return parseRevocationLists(blocks.map(format).join(''));
  } catch (error) {
    throw new UsageError(`${source} ${(error as Error).message}`);
  }
}

const nouns: Readonly<Record<Part, string>> = {
  ca: 'certificate',
  cert: 'certificate',
  key: 'key',
  crl: 'revocation list',
};

function readBlocks(file: NamedFile, part: Part, wanted: RegExp): { source: string; blocks: [Block, ...Block[]] } {
  const source = `${file.name} ${file.path}`;
  const text = readText(file, part, source);
  const all = splitBlocks(text);
  const [first, ...more] = all.filter(({ label }) => wanted.test(label));
  if (first !== undefined) return { source, blocks: [first, ...more] };
  const found = describeContents(text, all);
  const missing = `does not contain a PEM ${nouns[part]}`;
  throw new UsageError(`${source} ${missing}${found ? ` (${found})` : ''}; specify a file with ${tlsContents[part]}`);
}

function readText({ name, path }: NamedFile, part: Part, source: string): string {
  try {
    return readTextFile(path, source).text;
  } catch (error) {
    if (error instanceof UsageError) {
      const binary = describeBinary(path, part);
      throw binary === undefined ? error : new UsageError(`${source} ${binary}`);
    }
    const { code } = error as NodeJS.ErrnoException;
    // Include the path only if the file exists. The value may be the key itself, in any encoding or in a bundle.
    const what = existsSync(path) ? `cannot read ${source}` : `${name} is not the path of a readable file`;
    throw new UsageError(`${what} (${code}); specify a file with ${tlsContents[part]}`);
  }
}

/** Finds the blocks in one pass. They may be indented, surrounded by other text, or joined without a line break. */
function splitBlocks(text: string): Block[] {
  const markers = [...text.matchAll(/-----(BEGIN|END) ([A-Z\d ]{1,40})-----/g)];
  return markers.flatMap(({ 0: marker, 1: kind, 2: label = '', index }, at) => {
    if (kind === 'END') return [];
    const next = markers[at + 1];
    const isClosed = next?.[1] === 'END' && next[2] === label;
    return [{ label, body: isClosed ? text.slice(index + marker.length, next.index) : undefined }];
  });
}

/** OpenSSL silently ignores a block that is not laid out as it expects, so it only gets this canonical form. */
function format({ label, body = '' }: Block): string {
  const lines = body.replaceAll(/\s/g, '').match(/.{1,64}/g) ?? [];
  return [`-----BEGIN ${label}-----`, ...lines, `-----END ${label}-----\n`].join('\n');
}

function describeCorrupt({ body }: Block): string {
  if (body === undefined) return 'truncated: its END line is missing; copy the whole file again';
  if (body.includes('\\n')) return 'escaped as in JSON; replace each \\n with a line break';
  return 'corrupt or of an unsupported type; copy the file again';
}

const contents: readonly (readonly [suffix: string, description: string])[] = [
  ['CERTIFICATE REQUEST', 'a certificate signing request, which a CA must sign first'],
  ['OPENSSH PRIVATE KEY', 'an SSH key'],
  ['PRIVATE KEY', 'a private key'],
  ['PUBLIC KEY', 'a public key'],
  ['CERTIFICATE', 'a certificate'],
  ['PKCS7', 'a PKCS#7 bundle; convert it with "openssl pkcs7 -print_certs -in FILE"'],
  ['CRL', 'a certificate revocation list'],
];

function describeContents(text: string, blocks: readonly Block[]): string | undefined {
  if (text.trim() === '') return 'it is empty';
  // This is "-----BEGIN" in base64, which is how a Kubernetes Secret stores it.
  if (text.includes('LS0tLS1CRUdJT')) return 'it is base64-encoded; decode it first';
  const found = contents.find(([suffix]) => blocks.some(({ label }) => label.endsWith(suffix)));
  return found && `it contains ${found[1]}`;
}

/** Recognizes DER and PKCS#12 by their first bytes. A pipe cannot be read again. */
function describeBinary(path: string, part: Part): string | undefined {
  if (!statSync(path).isFile()) return undefined;
  const head = Buffer.alloc(8);
  const fd = openSync(path, 'r');
  try {
    readSync(fd, head);
  } finally {
    closeSync(fd);
  }
  const hex = head.toString('hex');
  // Both are an ASN.1 sequence. In PKCS#12, its first element is the version number 3.
  if (part !== 'crl' && /^30(?:80|82.{4}|83.{6})020103/.test(hex)) {
    const only = { ca: '-cacerts -nokeys', cert: '-nokeys', key: '-nocerts -nodes' }[part];
    return `is a PKCS#12 archive, not PEM; convert it with "openssl pkcs12 -in FILE ${only} -out NEW_FILE"`;
  }
  if (!/^30(?:8[12]|..02)/.test(hex)) return undefined;
  const command = { ca: 'x509', cert: 'x509', key: 'pkey', crl: 'crl' }[part];
  return `is DER, not PEM; convert it with "openssl ${command} -inform DER -in FILE -out NEW_FILE"`;
}
