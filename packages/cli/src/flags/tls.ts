import { readTlsParts, tlsParts } from '../tls-flags.js';
import type { TlsFileNames, TlsFlag, TlsPart } from '../tls-flags.js';
import { UsageError } from '../usage-error.js';
import type { CommandLine } from './command-line.js';
import { text } from './flag.js';
import type { Flag } from './flag.js';

export const tlsFileFlags: Readonly<Record<TlsFlag, Flag<string | undefined>>> = {
  'tls-ca': text('tls-ca', 'PEM file with the CA certificate to trust'),
  'tls-cert': text('tls-cert', 'PEM file with the certificate to present'),
  'tls-key': text('tls-key', 'PEM file with the private key of that certificate'),
};

/** Returns undefined if none of the three flags is given. Throws a `UsageError` if a required one is missing. */
export function readTlsFiles(line: CommandLine): TlsFileNames | undefined;
export function readTlsFiles(line: CommandLine, required: readonly TlsPart[]): Partial<TlsFileNames> | undefined;
export function readTlsFiles(
  line: CommandLine,
  required: readonly TlsPart[] = tlsParts,
): Partial<TlsFileNames> | undefined {
  return readTlsParts((name) => line.file(tlsFileFlags[name]), required);
}

export const tlsCrlFlag: Flag<string | undefined> = text('tls-crl', 'PEM file with the revocation list of each CA');

/** Adds the file of `--tls-crl` to the others. Throws a `UsageError` if it is set without TLS. */
export function withTlsCrl(
  line: CommandLine,
  files: Partial<TlsFileNames> | undefined,
): Partial<TlsFileNames> | undefined {
  const crl = line.file(tlsCrlFlag);
  if (crl === undefined) return files;
  if (files === undefined) throw new UsageError(`${crl.name} requires TLS; add --tls-ca, --tls-cert and --tls-key`);
  return { ...files, crl };
}
