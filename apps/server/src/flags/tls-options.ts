import { readdir } from 'node:fs/promises';
import type { Logger } from '@raft/core';
import {
  choice,
  openTlsFiles,
  parseAddress,
  readTlsFiles,
  tlsCrlFlag,
  tlsFileFlags,
  toggle,
  withTlsCrl,
} from '@raft/cli/internal';
import type { CommandLine, FlagTable, TlsFileNames, TlsFiles } from '@raft/cli/internal';
import { isSafeWithoutTls } from '../auth/exposure.js';
import type { Ports } from '../auth/exposure.js';
import { readAuthOptions } from '../auth/options.js';
import { detectStorage } from '../storages.js';
import { UsageError } from '../usage-error.js';

const tlsOptional = toggle('tls-optional', 'Also accept connections without TLS, while a cluster migrates to TLS');
const tlsClientAuth = choice(
  'tls-client-auth',
  'What clients and peers must present over TLS',
  ['certificate', 'token'],
  { default: 'certificate' },
);

export const tlsFlags: FlagTable = { ...tlsFileFlags, tlsCrlFlag, tlsClientAuth, tlsOptional };

export interface TlsOptions {
  readonly files: Partial<TlsFileNames>;
  readonly clientAuth: 'certificate' | 'token';
  readonly optional: boolean;
}

/** Returns undefined for a server without TLS. Throws {@link UsageError}. */
export function readTls(line: CommandLine): TlsOptions | undefined {
  const clientAuth = line.get(tlsClientAuth);
  const optional = line.get(tlsOptional);
  const files = withTlsCrl(line, clientAuth === 'token' ? readForTokens(line) : readForCertificates(line));
  if (files !== undefined) return { files, clientAuth, optional };
  if (!optional) return undefined;
  throw new UsageError(`${line.source(tlsOptional)} requires certificates; add --tls-ca, --tls-cert and --tls-key`);
}

function readForCertificates(line: CommandLine): TlsFileNames | undefined {
  const has = (name: keyof typeof tlsFileFlags): boolean => line.file(tlsFileFlags[name]) !== undefined;
  // Someone who has only a server certificate and tokens would otherwise list a public CA as the CA of the clients.
  if (has('tls-cert') && has('tls-key') && !has('tls-ca') && readAuthOptions(line).authTokens !== undefined) {
    throw new UsageError(
      'incomplete TLS configuration: add --tls-ca with the CA that signs client certificates, ' +
        'or --tls-client-auth token if clients have only tokens',
    );
  }
  return readTlsFiles(line);
}

/** Without client certificates, anyone can complete the TLS handshake, so tokens must protect the port. */
function readForTokens(line: CommandLine): Partial<TlsFileNames> {
  const invalid = (reason: string): Error => new UsageError(`${line.source(tlsClientAuth)} token ${reason}`);
  const files = readTlsFiles(line, ['cert', 'key']);
  const { authTokens, clusterToken, clusterTokenOptional } = readAuthOptions(line);
  if (files === undefined) throw invalid('requires a certificate; add --tls-cert and --tls-key');
  if (authTokens === undefined) {
    throw invalid('requires client tokens, or anyone could read and write; add --auth-tokens FILE');
  }
  if (clusterToken === undefined) {
    throw invalid('requires a cluster token, or anyone could connect as a peer; add --cluster-token-file FILE');
  }
  if (clusterTokenOptional) {
    throw invalid('cannot be combined with --cluster-token-optional; finish rolling out the cluster token first');
  }
  return files;
}

interface CertificateOptions extends Ports {
  readonly tls: TlsOptions | undefined;
  readonly id: string;
  readonly advertise: string;
  readonly peers: ReadonlyMap<string, string> | undefined;
  readonly directory: string;
  readonly discovery?: object | undefined;
}

/** Reads the files. Returns undefined for a server without TLS. Throws {@link UsageError}. */
export async function openCertificates(options: CertificateOptions, logger: Logger): Promise<TlsFiles | undefined> {
  const { tls, id, advertise } = options;
  if (tls === undefined) return undefined;
  const { clientAuth, optional } = tls;
  // With tokens, the certificate proves only the host name, which is all that a public CA certifies.
  // With discovery, it is issued before the ID is generated, so it proves only that its holder may be a member.
  const member = options.discovery ? { usages: ['serverAuth', 'clientAuth'] as const } : { nodeId: id };
  const purpose = clientAuth === 'token' ? { usages: ['serverAuth' as const] } : member;
  const files = await openTlsFiles(tls.files, { ...purpose, clientAuth, optional, strict: await isNewPeer(options) });
  // Peers never connect to a wildcard address. With discovery, they also accept the names in --discover.
  const host = options.discovery ? undefined : parseAddress(advertise, '--advertise').host;
  const isReachable = host !== '0.0.0.0' && host !== '::';
  for (const risk of files.describeRisks(isReachable ? host : undefined)) logger('warn', risk, { event: 'tls_risk' });
  if (!options.insecure && !isSafeWithoutTls(options) && (await hasPublicRoot(files.ca))) {
    logger(
      'warn',
      `ANYONE with a client certificate from a public CA can connect to ${options.listen || 'this node'}: --tls-ca contains a public CA. ` +
        'List only your own CA there, or set both --auth-tokens and --cluster-token-file',
      { event: 'tls_risk' },
    );
  }
  return files;
}

/**
 * A node can only check its certificate against its own CA file, and that failure is not proof of a mistake: a single
 * node may use separate CAs for itself and its clients, and during a CA rotation the peers may already trust more. So
 * it is fatal only on the first start of a node that has peers, and never keeps an existing member from restarting.
 */
async function isNewPeer({ id, peers, directory }: CertificateOptions): Promise<boolean> {
  if (peers?.size === 1 && peers.has(id)) return false;
  // A directory that cannot be read is reported when the storage backend opens it.
  const files = await readdir(directory).catch((): string[] => []);
  return detectStorage(files) === undefined;
}

async function hasPublicRoot(ca: Uint8Array): Promise<boolean> {
  const { rootCertificates } = await import('node:tls');
  const compact = (pem: string): string => pem.replaceAll(/\s/g, '');
  const trusted = compact(Buffer.from(ca).toString());
  return rootCertificates.some((root) => trusted.includes(compact(root)));
}
