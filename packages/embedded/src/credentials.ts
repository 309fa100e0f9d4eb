import { InvalidArgumentError } from '@raft/core';
import type { ClientTokens, Logger } from '@raft/core';
import { tokenLookup } from '@raft/core/internal';
import type { TlsConfig } from '@raft/net';
import { describeOpenPort, isLocalOnly, TlsIdentity } from '@raft/net/internal';

interface Credentials {
  readonly clusterTokens: readonly string[] | undefined;
  readonly tls: TlsConfig | undefined;
  readonly insecure: boolean;
  readonly logger: Logger;
}

/** Only members of a larger cluster need credentials, so the variable that holds `discover` is probably unset. */
export function checkSingleNode({ clusterTokens, tls }: Credentials): void {
  if (clusterTokens === undefined && tls === undefined) return;
  const option = clusterTokens === undefined ? 'tls' : 'clusterToken';
  throw new InvalidArgumentError(
    `${option} requires discover or peers: without them, this instance opens no port, and shares no locks or data with any other`,
  );
}

/**
 * Throws {@link InvalidArgumentError} unless the credentials are valid and protect the port. This cannot be left to the
 * transport, because a `shared` worker creates one only when it takes over, after a deploy has stopped the old workers.
 */
export function checkCredentials(
  { clientTokens }: { readonly clientTokens?: ClientTokens | undefined },
  { clusterTokens, insecure, logger, tls }: Credentials,
  listen: string,
): void {
  const hasToken = clusterTokens !== undefined;
  if (tls !== undefined) {
    const { requiresCertificate } = new TlsIdentity(tls, logger);
    const invalid = (reason: string): Error => new InvalidArgumentError(`tls.clientAuth "token" ${reason}`);
    if (!requiresCertificate && !hasToken)
      throw invalid('requires clusterToken: otherwise anyone can connect as a peer');
    if (!requiresCertificate && insecure)
      throw invalid('cannot be combined with insecure; finish rolling out the clusterToken first');
    if (!requiresCertificate && tls.verifyNodeIds === true)
      throw invalid('cannot verify node IDs: verifyNodeIds needs client certificates');
  }
  if (clientTokens !== undefined) {
    if (!hasToken && tls === undefined)
      throw new InvalidArgumentError(
        'clientTokens requires clusterToken or tls: otherwise anyone can connect as a peer',
      );
    tokenLookup(clientTokens ?? {});
  }
  const warn = (message: string): void => logger('warn', message, { event: 'unprotected_port' });
  if (hasToken) {
    if (insecure) warn('peers without the clusterToken can connect; remove insecure once all instances have the token');
  } else if (!insecure && !isLocalOnly(listen)) {
    if (tls === undefined) {
      const remedy = 'set clusterToken (check that its environment variable is set) or tls';
      throw new InvalidArgumentError(describeOpenPort(listen, 'read and change all data', remedy));
    }
    if (tls.optional === true)
      warn(
        `anyone who can reach ${listen} can read and change all data; remove tls.optional once all instances use TLS`,
      );
  }
}
