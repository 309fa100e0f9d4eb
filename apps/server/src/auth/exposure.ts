import { describeOpenPort, isLocalOnly } from '@raft/net/internal';
import type { AuthOptions } from './options.js';
import { UsageError } from '../usage-error.js';

/** A server's ports and their protection. */
export interface Ports extends Pick<AuthOptions, 'authTokens' | 'clusterToken' | 'clusterTokenOptional' | 'insecure'> {
  readonly transport: { readonly listens: boolean };
  readonly listen: string;
  readonly etcdListen: string | undefined;
  readonly http: string | undefined;
  readonly tls: { readonly optional: boolean } | undefined;
}

const isOnNetwork = (address: string | undefined): address is string => address !== undefined && !isLocalOnly(address);

/** Throws {@link UsageError} if a port on the network has neither TLS nor tokens. */
export function checkPorts({ authTokens, clusterToken, etcdListen, insecure, listen, tls, transport }: Ports): void {
  if (insecure || tls !== undefined) return;
  const missing = [...(authTokens ? [] : ['--auth-tokens']), ...(clusterToken ? [] : ['--cluster-token-file'])];
  if (transport.listens && isOnNetwork(listen) && missing.length > 0) {
    const risk = authTokens ? 'connect as a peer and change all data' : 'read, write and remove members';
    throw new UsageError(describeOpenPort(listen, risk, `add ${missing.join(' and ')}, use TLS`));
  }
  if (isOnNetwork(etcdListen) && !authTokens) {
    const remedy = 'add --auth-tokens, use TLS';
    throw new UsageError(describeOpenPort(`--etcd-listen ${etcdListen}`, 'read and write', remedy));
  }
}

/** Whether tokens would keep the network out of the main port if anyone could pass the TLS handshake. */
export function isSafeWithoutTls({ authTokens, clusterToken, clusterTokenOptional, listen }: Ports): boolean {
  return isLocalOnly(listen) || (authTokens !== undefined && clusterToken !== undefined && !clusterTokenOptional);
}

/**
 * Returns warnings about the open ports that {@link checkPorts} allows. A rollout needs the flags that make credentials
 * optional, and probes need `--http`, which has no TLS.
 */
export function describeOpenPorts(ports: Ports): string[] {
  const { authTokens, clusterTokenOptional, etcdListen, http, insecure, listen, tls, transport } = ports;
  if (insecure) return [];
  const warnings: string[] = [];
  if (tls?.optional !== false) {
    const flags = [...(tls ? ['--tls-optional'] : []), ...(clusterTokenOptional ? ['--cluster-token-optional'] : [])];
    const remedy = `Remove ${flags.join(' and ')} once the rollout is complete`;
    if (transport.listens && !isSafeWithoutTls(ports))
      warnings.push(`ANYONE who can reach ${listen} can read and change all data. ${remedy}`);
    if (isOnNetwork(etcdListen) && !authTokens)
      warnings.push(`ANYONE who can reach --etcd-listen ${etcdListen} can read and write. ${remedy}`);
  }
  if (isOnNetwork(http) && !authTokens) {
    warnings.push(
      `ANYONE who can reach --http ${http} can read the members' state and metrics. Add --auth-tokens, or use a loopback address`,
    );
  }
  return warnings;
}
