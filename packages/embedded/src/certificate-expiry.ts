import { X509Certificate } from 'node:crypto';
import type { Logger } from '@raft/core';
import { describeThrown, realTime } from '@raft/core/internal';
import type { TlsConfig } from '@raft/net';
import { buildChain, ExpiryWarning, firstToExpire, TlsIdentity } from '@raft/net/internal';
import type { CertificateList, Link } from '@raft/net/internal';

const checkIntervalMs = 60_000;

/** Warns before a certificate in `tls` expires, until `signal` aborts. */
export function watchExpiry(tls: TlsConfig, isInThread: boolean, logger: Logger, signal: AbortSignal): void {
  if (signal.aborted) return;
  const warning = new ExpiryWarning(
    isInThread
      ? 'renew it and restart the instances one at a time, because thread: true copies tls at startup'
      : 'renew it, and restart the instances one at a time unless tls has getters that return the new one',
  );
  // Like the transport, this follows getters, and keeps the previous certificates if the new ones are invalid.
  let identity: TlsIdentity | undefined;
  let parsed: TlsIdentity['material'] | undefined;
  let link: Link | undefined;
  function check(): void {
    try {
      const { material } = (identity ??= new TlsIdentity(tls, logger));
      if (material !== parsed) {
        [parsed, link] = [material, undefined];
        const cert = parse('tls.cert', material.options.cert?.toString());
        const ca = parse('tls.ca', material.options.ca?.toString());
        link = firstToExpire(cert && buildChain(cert, ca), ca);
      }
    } catch (error) {
      // The connections may still work. For example, OpenSSL tolerates a corrupt certificate at the end of `ca`.
      logger('warn', `cannot check when the TLS certificates expire: ${describeThrown(error)}`, {
        event: 'tls_risk',
        error,
      });
    }
    warning.check(link, realTime.wallNow(), logger);
  }
  check();
  const timer = realTime.setInterval(check, checkIntervalMs, { ref: false });
  signal.addEventListener('abort', () => timer.cancel());
}

function parse(source: string, pem = ''): CertificateList | undefined {
  const blocks = pem.match(/-----BEGIN ((?:TRUSTED |X509 )?CERTIFICATE)-----[^-]*-----END \1-----/g) ?? [];
  const [first, ...more] = blocks.map((block) => new X509Certificate(block));
  return first && { source, certificates: [first, ...more] };
}
