import { isIP } from 'node:net';
import type { Socket } from 'node:net';
import { connect } from 'node:tls';
import { CallCredentials, ChannelCredentials } from '@grpc/grpc-js';
import type { ChannelOptions } from '@grpc/grpc-js';
import type { TlsIdentity } from '@raft/net/internal';

export interface Server {
  readonly host: string;
  /** The expected id of the other side, empty for any. */
  readonly nodeId: string;
}

type SecureConnector = ReturnType<ChannelCredentials['_createSecureConnector']>;
type Target = Parameters<ChannelCredentials['_createSecureConnector']>[0];

/**
 * Credentials of one client, with TLS if there is an identity. They keep its sockets, so that these can be closed at
 * once: grpc-js closes a connection gracefully, which takes for ever if the other side does not answer.
 */
export class OwnedCredentials extends ChannelCredentials {
  readonly #identity: TlsIdentity | undefined;
  readonly #server: Server;
  readonly #sockets = new Set<Socket>();
  /** The latest socket. */
  socket: Socket | undefined;
  #destroyed = false;

  constructor(identity: TlsIdentity | undefined, server: Server) {
    super();
    this.#identity = identity;
    this.#server = server;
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
        return this.#identity === undefined
          ? { socket, secure: false }
          : { socket: await this.#secure(socket, this.#identity), secure: true };
      },
      waitForReady: async () => {},
      getCallCredentials: () => callCredentials,
      destroy: () => {},
    };
  }

  /** Closes the sockets, and later ones as they are made. */
  destroy(): void {
    this.#destroyed = true;
    for (const socket of this.#sockets) socket.destroy();
  }

  /** Rejects if the server does not prove who it is. */
  async #secure(socket: Socket, identity: TlsIdentity): Promise<Socket> {
    const { host, nodeId } = this.#server;
    const name = identity.serverName ?? host;
    const check = identity.serverCheck(nodeId);
    const secure = connect({
      socket,
      secureContext: identity.material.context,
      ALPNProtocols: ['h2'],
      // TLS has no field for an address.
      ...(isIP(name) === 0 ? { servername: name } : {}),
      checkServerIdentity: (_, certificate) => check(name, certificate),
    });
    return new Promise((resolve, reject) => {
      secure.once('secureConnect', () => resolve(secure));
      secure.on('error', reject).once('close', () => reject(new Error('closed during the handshake')));
    });
  }
}
