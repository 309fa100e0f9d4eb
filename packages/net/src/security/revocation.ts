import { createSecureContext } from 'node:tls';
import { realTime } from '@raft/core/internal';
import { signedFields } from './der.js';

const [utcTime, generalizedTime] = [0x17, 0x18];

/**
 * Returns the certificate revocation lists in a PEM text, one per entry, because Node.js reads only the first list of
 * each. Throws if they could not protect a connection, or would make every connection fail.
 */
export function parseRevocationLists(pem: string): string[] {
  if (process.versions['bun'] !== undefined || process.versions['deno'] !== undefined)
    throw new Error('is supported only on Node.js');
  const lists = pem.match(/-----BEGIN X509 CRL-----[^-]*-----END X509 CRL-----/g) ?? [];
  if (lists.length === 0) throw new Error('does not contain a PEM revocation list');
  if (lists.length < pem.split('-----BEGIN X509 CRL-----').length - 1) throw new Error('is truncated');
  try {
    createSecureContext({ ca: [], crl: lists });
  } catch (cause) {
    throw new Error('contains a corrupt revocation list', { cause });
  }
  // An expired list does no harm if it belongs to a CA that is no longer used.
  const expiresAt = Math.max(...lists.map(nextUpdateOf));
  if (expiresAt < realTime.wallNow())
    throw new Error(`expired on ${new Date(expiresAt).toISOString()}, so every connection would fail`);
  return lists;
}

/** The second time in a list is its optional `nextUpdate` (RFC 5280, section 5.1). */
function nextUpdateOf(list: string): number {
  const der = Buffer.from(list.split('-----')[2]!, 'base64');
  const time = signedFields(der).filter(({ tag }) => tag === utcTime || tag === generalizedTime)[1];
  if (time === undefined) return Infinity;
  const digits = Buffer.from(time.content).toString();
  const century = time.tag === generalizedTime ? '' : digits < '50' ? '20' : '19';
  return Date.parse((century + digits).replace(/^(\d{4})(\d\d)(\d\d)(\d\d)(\d\d)/, '$1-$2-$3T$4:$5:'));
}
