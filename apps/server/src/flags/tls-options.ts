import type { Logger } from '@raft/core';
import { openTlsFiles, readTlsFlags, tlsFlags as files } from '@raft/cli';
import type { NamedFile, TlsFileNames, TlsFiles, TlsFlag } from '@raft/cli';
import { parseAddress } from './addresses.js';
import type { Flag, FlagValues } from './flags.js';
import { UsageError } from '../usage-error.js';

export const tlsFlags: Readonly<Record<TlsFlag | 'tls-optional', Flag>> = {
  ...files,
  'tls-optional': {
    describe: 'Accepts peers and clients without TLS too, while a cluster moves to TLS node by node',
    switch: true,
  },
};

export interface TlsOptions {
  readonly files: TlsFileNames;
  readonly optional: boolean;
}

/** Undefined for a server without TLS. Throws {@link UsageError}. */
export function readTls(values: FlagValues): TlsOptions | undefined {
  const names = readTlsFiles(values);
  const optional = values.isSet('tls-optional');
  if (names !== undefined) return { files: names, optional };
  if (!optional) return undefined;
  throw new UsageError(`${values.nameOf('tls-optional')} needs certificates: add --tls-ca, --tls-cert and --tls-key`);
}

/** Throws {@link UsageError}. */
export function readTlsFiles(values: FlagValues): TlsFileNames | undefined {
  return readTlsFlags((flag): NamedFile | undefined => {
    const path = values.text(flag);
    return path === undefined ? undefined : { name: values.nameOf(flag), path };
  });
}

/** Reads the files. Returns undefined for a server without TLS. Throws {@link UsageError}. */
export async function openCertificates(
  { tls, id, advertise }: { readonly tls: TlsOptions | undefined; readonly id: string; readonly advertise: string },
  logger: Logger,
): Promise<TlsFiles | undefined> {
  if (tls === undefined) return undefined;
  const files = await openTlsFiles(tls.files, { nodeId: id, optional: tls.optional });
  // No peer connects to a host that stands for every address of the machine.
  const { host } = parseAddress(advertise, '--advertise');
  const isReachable = host !== '0.0.0.0' && host !== '::';
  for (const risk of files.describeRisks(isReachable ? host : undefined)) logger('warn', risk);
  return files;
}
