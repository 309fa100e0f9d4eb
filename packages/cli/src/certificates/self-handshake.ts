import { Duplex } from 'node:stream';
import { connect, createServer } from 'node:tls';
import type { SecureContextOptions, TLSSocket } from 'node:tls';

/** A handshake takes milliseconds. This only bounds the wait if a runtime never completes it. */
const timeoutMs = 10_000;

/**
 * Runs a TLS handshake in memory with the same credentials on both sides, which applies every rule that a peer applies
 * except for the host name. Resolves with the error code, or undefined on success. `isMutual` also verifies the
 * certificate as a client certificate.
 */
export async function handshakeWithSelf(options: SecureContextOptions, isMutual: boolean): Promise<string | undefined> {
  const end = (other: () => Duplex): Duplex =>
    new Duplex({
      read() {},
      write(chunk: Buffer, _, done) {
        other().push(chunk);
        done();
      },
    });
  const near: Duplex = end(() => far);
  const far: Duplex = end(() => near);
  let timer: NodeJS.Timeout | undefined;
  try {
    return await new Promise((resolve) => {
      const fail = (error: NodeJS.ErrnoException): void => resolve(error.code ?? error.message);
      timer = setTimeout(resolve, timeoutMs, 'ETIMEDOUT');
      // The server does not reject the client, because it would then report a reset instead of the reason.
      createServer({ ...options, requestCert: isMutual, rejectUnauthorized: false })
        .on('tlsClientError', fail)
        .on('secureConnection', (socket: TLSSocket) => {
          socket.on('error', fail);
          resolve(isMutual && !socket.authorized ? String(socket.authorizationError) : undefined);
        })
        .emit('connection', far);
      connect({ ...options, socket: near, rejectUnauthorized: true, checkServerIdentity: () => undefined }).on(
        'error',
        fail,
      );
    });
  } finally {
    clearTimeout(timer);
    near.destroy();
    far.destroy();
  }
}
