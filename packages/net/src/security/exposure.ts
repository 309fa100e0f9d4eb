import { InvalidArgumentError } from '@raft/core';
import type { Address, CallHandler, Logger } from '@raft/core';
import { checkOptional } from '@raft/core/internal';
import type { NetworkTransportOptions } from '../network-transport.js';
import type { TokenOptions } from '../server/unauthenticated.js';
import type { ClusterToken } from './cluster-secret.js';
import type { TlsIdentity } from './tls-identity.js';

const loopback = /^(localhost|127(\.(25[0-5]|2[0-4]\d|1\d\d|[1-9]?\d)){3}|\[::1\]):\d+$/i;

/** Whether only this machine can connect. Any other name may resolve to a network address, now or later. */
export function isLocalOnly(address: Address): boolean {
  return loopback.test(address);
}

/**
 * Describes why a port is refused. The last sentence matters: a member that suddenly requires credentials cannot talk to
 * the others.
 */
export function describeOpenPort(address: string, risk: string, remedy: string): string {
  return (
    `cannot listen on ${address}: anyone who can reach it could ${risk}; ${remedy}, or listen on a loopback address. ` +
    'For a running cluster, see "Protect a running cluster" in docs/operations/security.md'
  );
}

/** A rollout needs optional credentials, so they only cause a warning. */
export function warnOfRollout(logger: Logger, address: string, risk: string, options: string): void {
  const message = `anyone who can reach ${address} can ${risk}; remove ${options} once the rollout is complete`;
  /**
   * @event unprotected_port The port that the line names is open to anyone. Finish [the
   * rollout](docs/operations/security.md#protect-a-running-cluster), or protect the [status
   * pages](docs/operations/security.md#status-pages).
   */
  logger('warn', message, { event: 'unprotected_port' });
}

/** Keeps a transport from opening its port to unauthenticated peers and clients on other machines. */
export class Exposure {
  readonly #listen: Address;
  readonly #needsTokens: boolean;
  readonly #hasTokenCheck: boolean;
  readonly #hasAuth: boolean;
  readonly #hasOptionalTls: boolean;
  readonly #logger: Logger;
  #hasWarned = false;

  constructor(options: TokenOptions & NetworkTransportOptions, tls: TlsIdentity | undefined, logger: Logger) {
    checkOptional('insecure', options.insecure, 'boolean');
    this.#listen = options.listen;
    this.#logger = logger;
    this.#hasOptionalTls = tls?.requiresCertificate === true && tls.isOptional;
    const requiresCertificate = tls?.requiresCertificate === true && !tls.isOptional;
    this.#needsTokens = options.insecure !== true && !requiresCertificate && !isLocalOnly(options.listen);
    this.#hasTokenCheck = Boolean(options.isValidToken);
    this.#hasAuth = options.auth !== undefined;
  }

  /** Throws {@link InvalidArgumentError} if anyone could connect as a peer. */
  checkPeers(token: ClusterToken | undefined, credentials = 'clusterToken or tls'): void {
    if (!this.#needsTokens || (token && token.optional !== true)) return;
    const risk = 'connect as a peer and change all data';
    if (token) this.#warn(risk, this.#hasAuth ? 'auth.insecure' : 'clusterToken.optional');
    else this.#refuse(risk, `pass auth to startNode, set the transport's ${credentials}`);
  }

  /** Throws {@link InvalidArgumentError} if a call handler or a unary service would serve anyone. */
  checkClients({ checksTokens }: Pick<CallHandler, 'checksTokens'>): void {
    if (this.#hasAuth && checksTokens !== true)
      throw new InvalidArgumentError(
        'cannot serve clients: the node has auth, but a service does not set checksTokens',
      );
    // The transport cannot look into a custom handler. An application that sets `isValidToken` must reject other clients.
    if (!this.#needsTokens || (checksTokens ?? this.#hasTokenCheck)) return;
    this.#refuse(
      'send requests as a client, because clusterToken applies only to peers',
      checksTokens === false
        ? "set the service's tokens or the transport's tls"
        : "check caller.token in your handler and set the transport's isValidToken, set its tls",
    );
  }

  #refuse(risk: string, remedy: string): void {
    if (!this.#hasOptionalTls) throw new InvalidArgumentError(describeOpenPort(this.#listen, risk, remedy));
    this.#warn(risk, 'tls.optional');
  }

  #warn(risk: string, option: string): void {
    if (!this.#hasWarned) warnOfRollout(this.#logger, this.#listen, risk, option);
    this.#hasWarned = true;
  }
}
