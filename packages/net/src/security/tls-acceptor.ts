import type { Socket } from 'node:net';
import { createServer } from 'node:tls';
import type { SecureVersion, TLSSocket } from 'node:tls';
import { realTime } from '@raft/core/internal';
import type { ThrottledLog } from '../log/throttled-log.js';
import { revocationFailures } from './tls.js';
import type { TlsIdentity } from './tls-identity.js';

export interface TlsAcceptorOptions {
  readonly identity: TlsIdentity;
  /** The application protocols to offer through ALPN. */
  readonly protocol?: string | readonly string[];
  /** Time allowed for the TLS handshake, in milliseconds. */
  readonly handshakeTimeoutMs: number;
  readonly log: ThrottledLog;
  /** Receives sockets that completed the TLS handshake, and also plaintext sockets if TLS is `optional`. */
  readonly accepted: (socket: Socket) => void;
}

/** The first byte of a TLS connection: the content type of a handshake record. */
const handshakeRecord = 22;

/** Returns a function that runs the TLS handshake on an accepted socket. On failure, it logs and closes the socket. */
export function tlsAcceptor(options: TlsAcceptorOptions): (socket: Socket) => void {
  const { identity, protocol, handshakeTimeoutMs, log, accepted } = options;
  let { material } = identity;
  const refused = (socket: Socket, reason: string): void =>
    log('tls', 10, 'warn', `refused a connection from ${addresses.get(socket) ?? 'unknown'}: ${reason}`, {
      event: 'connection_refused',
    });
  /** Remote addresses, saved because a closed socket no longer reports its own. */
  const addresses = new WeakMap<Socket, string | undefined>();
  // This server never listens. Connections are passed to it through the `connection` event.
  const server = createServer({
    ...material.options,
    requestCert: identity.requiresCertificate,
    rejectUnauthorized: true,
    handshakeTimeout: handshakeTimeoutMs,
    ...(protocol === undefined ? {} : { ALPNProtocols: [protocol].flat() }),
  });
  server.on('secureConnection', (socket) => {
    // HTTP/2 does not handle socket errors after its session ends, and an unhandled error would crash the process.
    socket.on('error', () => {});
    accepted(socket);
  });
  server.on('tlsClientError', (error: NodeJS.ErrnoException, socket) => {
    const below = Reflect.get(socket, '_parent') as Socket;
    // Do not log clients that connect only to check whether the port is open.
    const isProbe = below.bytesRead === 0 && error.code === 'ECONNRESET';
    if (!isProbe) refused(below, describeFailure(error, socket, material.options.minVersion));
    socket.destroy();
  });
  const secure = (socket: Socket): void => {
    if (identity.material !== material) {
      material = identity.material;
      server.setSecureContext(material.options);
    }
    server.emit('connection', socket);
  };
  const accept = identity.isOptional ? acceptEither : secure;
  return (socket) => {
    // The socket may be reset before anything else attaches an error handler.
    socket.on('error', () => {});
    addresses.set(socket, socket.remoteAddress);
    accept(socket);
  };

  /** Detects from the first byte whether a connection uses TLS. */
  function acceptEither(socket: Socket): void {
    const deadline = realTime.setTimeout(() => {
      refused(socket, `no handshake within ${handshakeTimeoutMs} ms`);
      socket.destroy();
    }, handshakeTimeoutMs);
    socket.once('close', () => deadline.cancel());
    socket.once('readable', () => {
      deadline.cancel();
      const bytes = socket.read() as Buffer | null;
      // The other side closed the connection without sending anything.
      if (bytes === null) return void socket.destroy();
      socket.unshift(bytes);
      if (bytes[0] === handshakeRecord) return secure(socket);
      const line = `accepted a connection without TLS from ${addresses.get(socket)}`;
      log(line, 'seldom', 'info', line);
      accepted(socket);
    });
  }
}

const rejections: Readonly<Record<string, string>> = {
  ...revocationFailures,
  CERT_HAS_EXPIRED: 'its certificate has expired',
  CERT_NOT_YET_VALID: 'its certificate is not valid yet',
  // Node.js reports this code when the client presents no certificate.
  UNSPECIFIED: 'it sent no certificate',
  ERR_SSL_PEER_DID_NOT_RETURN_A_CERTIFICATE: 'it sent no certificate',
  ERR_SSL_WRONG_VERSION_NUMBER: 'it is not using TLS',
  ERR_SSL_HTTP_REQUEST: 'it is not using TLS',
  ERR_SSL_TLSV1_ALERT_UNKNOWN_CA: "it does not trust this server's certificate",
  'ERR_SSL_SSL/TLS_ALERT_BAD_CERTIFICATE': "it does not trust this server's certificate",
  'ERR_SSL_SSL/TLS_ALERT_CERTIFICATE_UNKNOWN': "it does not trust this server's certificate",
  ECONNRESET: "it closed the connection during the handshake; it may not trust this server's certificate",
};

function describeFailure(
  error: NodeJS.ErrnoException,
  { authorizationError }: TLSSocket,
  minVersion?: SecureVersion,
): string {
  const why = (authorizationError as unknown as string | null) ?? undefined;
  const code = why ?? error.code ?? '';
  if (code === 'ERR_SSL_UNSUPPORTED_PROTOCOL') return `it does not support ${minVersion?.replace('v', ' ')} or later`;
  return (
    rejections[code] ?? (why === undefined ? error.message : `its certificate is not signed by a trusted CA (${why})`)
  );
}
