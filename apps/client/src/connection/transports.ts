import { ChannelError, RaftError } from '@raft/core';
import { type Connector, silent } from '@raft/core';
import { KvClient } from '@raft/kv';
import type { TlsFiles } from '@raft/cli/internal';

export type TransportName = 'grpc' | 'tcp';

/** The servers of a cluster, and their transport. */
export interface Cluster {
  /** `host:port` of each. */
  readonly addresses: readonly string[];
  readonly transport: TransportName;
  /** Undefined for a cluster without TLS. */
  readonly tls?: TlsFiles | undefined;
}

/** Loads only the transport in use, which halves the run time of a command. */
export async function connectorFor({ transport, tls }: Pick<Cluster, 'transport' | 'tls'>): Promise<Connector> {
  // A failed command explains why it could not connect.
  const options = { logger: silent, ...(tls && { tls: tls.config }) };
  return transport === 'grpc'
    ? (await import('@raft/transport-grpc')).grpcConnector(options)
    : (await import('@raft/transport-tcp')).tcpConnector(options);
}

export const otherTransport: Readonly<Record<TransportName, TransportName>> = { grpc: 'tcp', tcp: 'grpc' };

/**
 * Whether an error indicates that the server uses the other transport. The other transport is tried only in that case,
 * because each mismatched attempt leaves a warning in the server's log.
 */
export function suggestsOtherTransport(error: unknown): boolean {
  return error instanceof ChannelError && error.failure === 'otherTransport';
}

const probeTimeoutMs = 1000;

/** Requests the status of a server once. Returns the error, or undefined if the server responds. */
export async function probeServer(
  address: string,
  cluster: Pick<Cluster, 'transport' | 'tls'>,
  signal?: AbortSignal,
): Promise<RaftError | undefined> {
  const client = new KvClient({ peers: [address], connector: await connectorFor(cluster), timeoutMs: probeTimeoutMs });
  try {
    await client.status(address, { signal });
    return undefined;
  } catch (error) {
    // An authentication error proves that the server is up. The actual command sends the token.
    if (error instanceof RaftError) return error.code === 'RAFT_UNAUTHENTICATED' ? undefined : error;
    throw error;
  } finally {
    client.close();
  }
}

/** Shortens a transport error for a message that already includes the address. */
export function shortReason(error: unknown, address: string): string {
  if (error instanceof ChannelError && error.failure === 'noListener') return 'connection refused';
  // The client has withdrawn a request from a server that it was still connecting to.
  if (error instanceof ChannelError && error.code === 'RAFT_ABORTED' && error.delivered === 'no')
    return 'did not respond';
  const message = error instanceof Error ? error.message : String(error);
  const after = message.includes(address) ? message.slice(message.indexOf(address) + address.length) : message;
  return /^[^:]*: (.+)$/s.exec(after)?.[1] ?? after.trim();
}
