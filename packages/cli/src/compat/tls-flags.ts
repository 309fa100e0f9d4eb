import { tlsContents } from '../tls-flags.js';
import type { TlsFlag } from '../tls-flags.js';

/** The TLS flags shared by all commands. */
export const tlsFlags: Readonly<Record<TlsFlag, { readonly describe: string }>> = {
  'tls-ca': { describe: `TLS: file with ${tlsContents.ca} (PEM); requires --tls-cert and --tls-key` },
  'tls-cert': { describe: `TLS: file with ${tlsContents.cert}` },
  'tls-key': { describe: `TLS: file with ${tlsContents.key}` },
};
