import { UsageError } from './usage-error.js';

/** A file path and the setting that it came from, such as `--tls-ca` or `RAFT_TLS_CA`. */
export interface NamedFile {
  readonly name: string;
  readonly path: string;
}

export type TlsPart = 'ca' | 'cert' | 'key';
export const tlsParts: readonly TlsPart[] = ['ca', 'cert', 'key'];
export type TlsFileNames = Readonly<Record<TlsPart, NamedFile>>;

/** The content of each file, for messages. */
export const tlsContents: Readonly<Record<TlsPart, string>> = {
  ca: 'the CA certificate',
  cert: 'the certificate to present',
  key: 'the private key of that certificate',
};

export type TlsFlag = `tls-${TlsPart}`;

/**
 * Reads the three TLS flags, which must be set together or not at all. `file` looks up one flag. Throws
 * {@link UsageError}.
 */
export function readTlsFlags(file: (flag: TlsFlag) => NamedFile | undefined): TlsFileNames | undefined {
  const given = { ca: file('tls-ca'), cert: file('tls-cert'), key: file('tls-key') };
  const { ca, cert, key } = given;
  if (ca !== undefined && cert !== undefined && key !== undefined) return { ca, cert, key };
  const present = tlsParts.flatMap((part) => given[part]?.name ?? []);
  if (present.length === 0) return undefined;
  const missing = tlsParts.filter((part) => given[part] === undefined);
  const wanted = missing.map((part) => `--tls-${part} with ${tlsContents[part]}`).join(' and ');
  throw new UsageError(`incomplete TLS configuration: got only ${present.join(' and ')}; add ${wanted}`);
}
