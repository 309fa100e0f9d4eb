import { existsSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { isIP } from 'node:net';
import { join } from 'node:path';
import { readCertificates, readKey } from '@raft/cli/internal';
import { makeDirectory } from '../node/data-directory.js';
import { UsageError } from '../usage-error.js';
import { issue } from './x509.js';
import type { CertificateRequest, Issuer } from './x509.js';

export interface CertificatesOptions {
  readonly directory: string;
  /** The host of each node, keyed by node ID. */
  readonly nodes: ReadonlyMap<string, string>;
  /** Names of clients. */
  readonly clients: readonly string[];
  readonly days: number;
}

/** Paths of a certificate and its key. */
interface Pair {
  readonly cert: string;
  readonly key: string;
}

const caName = 'raft test authority';
const caDays = 3650;
/** Added to every node certificate, so that local clients can connect. */
const localNames = ['localhost', '127.0.0.1', '::1'];

export const caFile = 'ca.pem';

export function pairOf(directory: string, name: string): Pair {
  return { cert: join(directory, `${name}.pem`), key: join(directory, `${name}.key`) };
}

/**
 * Creates a CA and the node and client certificates, and returns one output line for each. Existing files are never
 * overwritten, so a later call only adds certificates. Throws {@link UsageError}.
 */
export async function makeCertificates({ directory, nodes, clients, days }: CertificatesOptions): Promise<string[]> {
  await makeDirectory(directory).catch((error: NodeJS.ErrnoException) => {
    throw new UsageError(`cannot create ${directory} (${error.code}); choose another directory`);
  });
  const requests: (CertificateRequest & { readonly file: string })[] = [
    ...[...nodes].map(([id, host]) => ({
      file: `node-${id}`,
      kind: 'node' as const,
      commonName: id,
      days,
      names: [...new Set([id, host, ...localNames])],
    })),
    ...clients.map((commonName) => ({ file: commonName, kind: 'client' as const, commonName, days })),
  ];
  const ca = pairOf(directory, 'ca');
  const lines = [await provide(ca, { kind: 'ca', commonName: caName, days: caDays })];
  const issuer = readIssuer(ca);
  for (const request of requests) lines.push(await provide(pairOf(directory, request.file), request, issuer));
  return lines;
}

/** Creates a certificate unless it already exists. */
async function provide({ cert, key }: Pair, request: CertificateRequest, issuer?: Issuer): Promise<string> {
  const alreadyExists = existsSync(cert) && existsSync(key);
  if (!alreadyExists) {
    const issued = issue(request, issuer);
    await writeNew(key, issued.key, 0o600);
    await writeNew(cert, issued.cert, 0o644);
  }
  const [certificate] = readCertificates({ name: 'existing file', path: cert }, 'cert').certificates;
  const isNamed = (name: string): boolean =>
    (isIP(name) === 0 ? certificate.checkHost(name) : certificate.checkIP(name)) !== undefined;
  const missing = request.names?.find((name) => !localNames.includes(name) && !isNamed(name));
  if (missing !== undefined) {
    throw new UsageError(
      `${cert} already exists and is not valid for ${missing}; to generate a new certificate, remove this file and ${key}`,
    );
  }
  if (Date.parse(certificate.validTo) < Date.now()) {
    throw new UsageError(
      `${cert} expired on ${certificate.validTo}; to generate a new certificate, remove this file and ${key}`,
    );
  }
  const what = { ca: 'CA', node: `node ${request.commonName}`, client: 'client' }[request.kind];
  const until = new Date(certificate.validTo).toISOString().slice(0, 10);
  return `${alreadyExists ? 'kept' : 'created'} ${cert}, ${key}: ${what}, valid until ${until}`;
}

async function writeNew(file: string, text: string, mode: number): Promise<void> {
  await writeFile(file, text, { flag: 'wx', mode }).catch((error: NodeJS.ErrnoException) => {
    const what =
      error.code === 'EEXIST'
        ? 'already exists without its matching key or certificate'
        : `cannot be written (${error.code})`;
    throw new UsageError(`${file} ${what}; remove it, or choose another directory`);
  });
}

function readIssuer({ cert, key }: Pair): Issuer {
  const [certificate] = readCertificates({ name: 'existing file', path: cert }, 'ca').certificates;
  if (certificate.subject !== `CN=${caName}`) {
    throw new UsageError(
      `${cert} was not created by this command; use the tool that created it, or choose another directory`,
    );
  }
  const issuer = { commonName: caName, key: readKey({ name: 'existing file', path: key }).key };
  if (certificate.checkPrivateKey(issuer.key)) return issuer;
  throw new UsageError(`${key} does not match ${cert}; restore the key of that CA, or choose another directory`);
}
