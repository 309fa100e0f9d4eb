import { UsageError } from './usage-error.js';

/** A file as it was named: `--tls-ca`, or `RAFT_TLS_CA`. */
export interface NamedFile {
  readonly name: string;
  readonly path: string;
}

export type TlsPart = 'ca' | 'cert' | 'key';
export const tlsParts: readonly TlsPart[] = ['ca', 'cert', 'key'];
export type TlsFileNames = Readonly<Record<TlsPart, NamedFile>>;

/** The content of each file, for messages. */
export const tlsContents: Readonly<Record<TlsPart, string>> = {
  ca: 'the certificate of your authority',
  cert: "this side's certificate",
  key: 'the private key of that certificate',
};

export type TlsFlag = `tls-${TlsPart}`;

/**
 * Reads the three flags, of which all are given or none. `file` returns the one of a flag. Throws {@link UsageError}.
 */
export function readTlsFlags(file: (flag: TlsFlag) => NamedFile | undefined): TlsFileNames | undefined {
  const given = { ca: file('tls-ca'), cert: file('tls-cert'), key: file('tls-key') };
  const { ca, cert, key } = given;
  if (ca !== undefined && cert !== undefined && key !== undefined) return { ca, cert, key };
  const present = tlsParts.flatMap((part) => given[part]?.name ?? []);
  if (present.length === 0) return undefined;
  const missing = tlsParts.filter((part) => given[part] === undefined);
  const wanted = missing.map((part) => `--tls-${part} with ${tlsContents[part]}`).join(' and ');
  throw new UsageError(`${present.join(' and ')} alone is no TLS: add ${wanted}`);
}
