import type { Logger } from '@raft/core';
import { openTlsFiles } from '@raft/cli';
import type { TlsFileNames, TlsFiles } from '@raft/cli';
import { parseAddress, readTlsFiles, tlsFileFlags, toggle } from '@raft/cli/internal';
import type { CommandLine, FlagTable } from '@raft/cli/internal';
import { UsageError } from '../usage-error.js';

const tlsOptional = toggle('tls-optional', 'Also accept connections without TLS, while a cluster migrates to TLS');

export const tlsFlags: FlagTable = { ...tlsFileFlags, tlsOptional };

export interface TlsOptions {
  readonly files: TlsFileNames;
  readonly optional: boolean;
}

/** Returns undefined for a server without TLS. Throws {@link UsageError}. */
export function readTls(line: CommandLine): TlsOptions | undefined {
  const files = readTlsFiles(line);
  const optional = line.get(tlsOptional);
  if (files !== undefined) return { files, optional };
  if (!optional) return undefined;
  throw new UsageError(`${line.source(tlsOptional)} requires certificates; add --tls-ca, --tls-cert and --tls-key`);
}

/** Reads the files. Returns undefined for a server without TLS. Throws {@link UsageError}. */
export async function openCertificates(
  { tls, id, advertise }: { readonly tls: TlsOptions | undefined; readonly id: string; readonly advertise: string },
  logger: Logger,
): Promise<TlsFiles | undefined> {
  if (tls === undefined) return undefined;
  const files = await openTlsFiles(tls.files, { nodeId: id, optional: tls.optional });
  // Peers never connect to a wildcard address.
  const { host } = parseAddress(advertise, '--advertise');
  const isReachable = host !== '0.0.0.0' && host !== '::';
  for (const risk of files.describeRisks(isReachable ? host : undefined)) logger('warn', risk);
  return files;
}
