import type { Socket } from 'node:net';
import { createServer } from 'node:tls';
import type { TLSSocket } from 'node:tls';
import type { ThrottledLog } from '../log/throttled-log.js';
import type { TlsIdentity } from './tls-identity.js';

export interface TlsAcceptorOptions {
  readonly identity: TlsIdentity;
  /** What is spoken inside, for clients that ask (ALPN). */
  readonly protocol?: string;
  /** Milliseconds until the handshake must be complete. */
  readonly handshakeTimeoutMs: number;
  readonly log: ThrottledLog;
  /** Receives sockets whose other side has proved who it is, and with `optional` plain ones too. */
  readonly accepted: (socket: Socket) => void;
}

/** The first byte of a connection with TLS: a record of the handshake. */
const handshakeRecord = 22;

/** Returns a function that takes each accepted socket and performs the handshake. A failed one is logged and closed. */
export function tlsAcceptor(options: TlsAcceptorOptions): (socket: Socket) => void {
  const { identity, protocol, handshakeTimeoutMs, log, accepted } = options;
  let { material } = identity;
  const refused = (socket: Socket, reason: string): void =>
    log('tls', 10, 'warn', `refused a connection from ${addresses.get(socket) ?? 'unknown'}: ${reason}`);
  /** Of the other sides: a socket that has closed no longer knows it. */
  const addresses = new WeakMap<Socket, string | undefined>();
  // This server never listens: it gets its connections one by one.
  const server = createServer({
    ...material.options,
    requestCert: true,
    rejectUnauthorized: true,
    handshakeTimeout: handshakeTimeoutMs,
    ...(protocol === undefined ? {} : { ALPNProtocols: [protocol] }),
  });
  server.on('secureConnection', (socket) => {
    // HTTP/2 leaves errors after the end of its session to others, and an unhandled one ends the process.
    socket.on('error', () => {});
    accepted(socket);
  });
  server.on('tlsClientError', (error: NodeJS.ErrnoException, socket) => {
    const below = Reflect.get(socket, '_parent') as Socket;
    // A client may connect only to see whether a server listens.
    const isProbe = below.bytesRead === 0 && error.code === 'ECONNRESET';
    if (!isProbe) refused(below, describeFailure(error, socket));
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
    // It may be reset before it has another owner.
    socket.on('error', () => {});
    addresses.set(socket, socket.remoteAddress);
    accept(socket);
  };

  /** The first byte shows whether a connection has TLS. */
  function acceptEither(socket: Socket): void {
    const deadline = setTimeout(() => {
      refused(socket, `no handshake within ${handshakeTimeoutMs} ms`);
      socket.destroy();
    }, handshakeTimeoutMs);
    socket.once('close', () => clearTimeout(deadline));
    socket.once('readable', () => {
      clearTimeout(deadline);
      const bytes = socket.read() as Buffer | null;
      // The other side has closed without a word.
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
  CERT_HAS_EXPIRED: 'its certificate has expired',
  CERT_NOT_YET_VALID: 'its certificate is not valid yet',
  // What Node.js reports for a client that presents none.
  UNSPECIFIED: 'it has no certificate',
  ERR_SSL_PEER_DID_NOT_RETURN_A_CERTIFICATE: 'it has no certificate',
  ERR_SSL_WRONG_VERSION_NUMBER: 'it does not speak TLS',
  ERR_SSL_HTTP_REQUEST: 'it does not speak TLS',
  ERR_SSL_UNSUPPORTED_PROTOCOL: 'it speaks no TLS from 1.2 on',
  ECONNRESET: 'it closed the connection during the handshake',
};

function describeFailure(error: NodeJS.ErrnoException, { authorizationError }: TLSSocket): string {
  const why = (authorizationError as unknown as string | null) ?? undefined;
  const code = why ?? error.code ?? '';
  return rejections[code] ?? (why === undefined ? error.message : `its certificate is of no known authority (${why})`);
}
