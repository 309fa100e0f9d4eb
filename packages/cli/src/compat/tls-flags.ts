import { tlsContents } from '../tls-flags.js';
import type { TlsFlag } from '../tls-flags.js';

/** The flags of every program that speaks TLS. */
export const tlsFlags: Readonly<Record<TlsFlag, { readonly describe: string }>> = {
  'tls-ca': { describe: `TLS: file with ${tlsContents.ca} (PEM); needs the next two` },
  'tls-cert': { describe: `TLS: file with ${tlsContents.cert}` },
  'tls-key': { describe: `TLS: file with ${tlsContents.key}` },
};
