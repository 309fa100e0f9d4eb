import type { Socket } from 'node:net';
import { connect } from 'node:tls';
import { CallCredentials, ChannelCredentials } from '@grpc/grpc-js';
import type { ChannelOptions } from '@grpc/grpc-js';
import type { TlsIdentity } from '@raft/net/internal';

export interface Server {
  readonly host: string;
  /** The expected node ID of the server, or an empty string to accept any node. */
  readonly nodeId: string;
}

type SecureConnector = ReturnType<ChannelCredentials['_createSecureConnector']>;
type Target = Parameters<ChannelCredentials['_createSecureConnector']>[0];

/**
 * Channel credentials for one client, using TLS if an identity is given. They track the client's sockets so that these
 * can be destroyed immediately. grpc-js only closes connections gracefully, which hangs if the server does not respond.
 */
export class OwnedCredentials extends ChannelCredentials {
  readonly #identity: TlsIdentity | undefined;
  readonly #server: Server;
  readonly #onStep: () => void;
  readonly #sockets = new Set<Socket>();
  /** The latest socket. */
  socket: Socket | undefined;
  /** The error of the TLS socket, if any. grpc-js passes on only its text. */
  error: Error | undefined;
  #destroyed = false;

  /** `onStep` is called when a socket has connected, and when it has completed the TLS handshake. */
  constructor(identity: TlsIdentity | undefined, server: Server, onStep: () => void) {
    super();
    this.#identity = identity;
    this.#server = server;
    this.#onStep = onStep;
  }

  override _isSecure(): boolean {
    return this.#identity !== undefined;
  }

  override _equals(other: ChannelCredentials): boolean {
    return other === this;
  }

  override _createSecureConnector(
    _target: Target,
    _options: ChannelOptions,
    callCredentials: CallCredentials = CallCredentials.createEmpty(),
  ): SecureConnector {
    return {
      connect: async (socket) => {
        if (this.#destroyed) socket.destroy();
        this.#sockets.add(socket);
        this.socket = socket;
        this.#onStep();
        return this.#identity === undefined
          ? { socket, secure: false }
          : { socket: await this.#secure(socket, this.#identity), secure: true };
      },
      waitForReady: async () => {},
      getCallCredentials: () => callCredentials,
      destroy: () => {},
    };
  }

  /** Destroys all current sockets and any that are created later. */
  destroy(): void {
    this.#destroyed = true;
    for (const socket of this.#sockets) socket.destroy();
  }

  /** Performs the TLS handshake. Rejects if the server's identity cannot be verified. */
  async #secure(socket: Socket, identity: TlsIdentity): Promise<Socket> {
    const { host, nodeId } = this.#server;
    const secure = connect({ socket, ALPNProtocols: ['h2'], ...identity.connectOptions(host, nodeId) });
    return new Promise((resolve, reject) => {
      secure.once('secureConnect', () => {
        this.#onStep();
        resolve(secure);
      });
      secure
        .on('error', (error) => reject((this.error ??= error)))
        .once('close', () => reject(new Error('the connection was closed during the TLS handshake')));
    });
  }
}
