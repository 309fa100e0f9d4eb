import { UsageError } from './usage-error.js';

/** A file path and the setting that it came from, such as `--tls-ca` or `RAFT_TLS_CA`. */
export interface NamedFile {
  readonly name: string;
  readonly path: string;
}

export type TlsPart = 'ca' | 'cert' | 'key';
export const tlsParts: readonly TlsPart[] = ['ca', 'cert', 'key'];
export type TlsFileNames = Readonly<Record<TlsPart, NamedFile>> & { readonly crl?: NamedFile };

/** The content of each file, for messages. */
export const tlsContents: Readonly<Record<keyof TlsFileNames, string>> = {
  ca: 'the CA certificate',
  cert: 'the certificate to present',
  key: 'the private key of that certificate',
  crl: 'the revocation list of each CA',
};

export type TlsFlag = `tls-${TlsPart}`;

/**
 * Reads the three TLS flags, which must be set together or not at all. `file` looks up one flag. Throws
 * {@link UsageError}.
 */
export function readTlsFlags(file: (flag: TlsFlag) => NamedFile | undefined): TlsFileNames | undefined {
  return readTlsParts(file, tlsParts) as TlsFileNames | undefined;
}

/** Like {@link readTlsFlags}, but only the `required` files must be set. A certificate always needs its key. */
export function readTlsParts(
  file: (flag: TlsFlag) => NamedFile | undefined,
  required: readonly TlsPart[],
): Partial<TlsFileNames> | undefined {
  const given: { [Part in TlsPart]?: NamedFile } = {};
  for (const part of tlsParts) {
    const found = file(`tls-${part}`);
    if (found !== undefined) given[part] = found;
  }
  const present = tlsParts.flatMap((part) => given[part]?.name ?? []);
  if (present.length === 0) return undefined;
  const hasIdentity = given.cert !== undefined || given.key !== undefined;
  const isNeeded = (part: TlsPart): boolean => required.includes(part) || (hasIdentity && part !== 'ca');
  const missing = tlsParts.filter((part) => given[part] === undefined && isNeeded(part));
  if (missing.length === 0) return given;
  const wanted = missing.map((part) => `--tls-${part} with ${tlsContents[part]}`).join(' and ');
  throw new UsageError(`incomplete TLS configuration: got only ${present.join(' and ')}; add ${wanted}`);
}
