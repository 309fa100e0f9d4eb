import { join, resolve } from 'node:path';
import { openTlsFiles } from '@raft/cli/internal';
import { caFile, makeCertificates, pairOf } from '../certs/make.js';
import type { ClusterOptions } from './options.js';
import type { TlsFlagValues } from './state.js';

/** The TLS files for each node and for clients. */
export interface ClusterCertificates {
  node(id: string): TlsFlagValues;
  readonly client: TlsFlagValues;
}

/** Creates any missing certificates. Returns undefined for a cluster without TLS. Throws {@link UsageError}. */
export async function certificatesFor({
  tls,
  nodes,
  directory,
}: ClusterOptions): Promise<ClusterCertificates | undefined> {
  if (tls === undefined) return undefined;
  if (tls !== 'make') {
    // Validate first, so that a key passed instead of a file name cannot leak into cluster.json or the nodes'
    // arguments.
    await openTlsFiles(tls);
    const { ca, cert, key } = tls;
    const given = { 'tls-ca': resolve(ca.path), 'tls-cert': resolve(cert.path), 'tls-key': resolve(key.path) };
    return { node: () => given, client: given };
  }
  const folder = join(directory, 'certs');
  const ids = Array.from({ length: nodes }, (_, at) => String(at + 1));
  await makeCertificates({
    directory: folder,
    nodes: new Map(ids.map((id) => [id, '127.0.0.1'])),
    clients: ['client'],
    days: 365,
  });
  const filesOf = (name: string): TlsFlagValues => {
    const { cert, key } = pairOf(folder, name);
    return { 'tls-ca': join(folder, caFile), 'tls-cert': cert, 'tls-key': key };
  };
  return { node: (id) => filesOf(`node-${id}`), client: filesOf('client') };
}
