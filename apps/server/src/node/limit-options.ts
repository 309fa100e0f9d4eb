import type { Logger } from '@raft/core';
import { openFileBudget } from '@raft/cli';
import { integer } from '@raft/cli/internal';
import type { CommandLine, Flag } from '@raft/cli/internal';
import type { TcpLimits } from '@raft/transport-tcp';

/** Both network transports have these limits. gRPC calls a frame a message. */
export type ConnectionLimits = Omit<TcpLimits, 'minBackoffMs' | 'maxBackoffMs'>;

const defaultMaxClients = 4096;
const connections = { min: 1, max: 1_000_000, unit: 'connections' };
const requests = { ...connections, unit: 'requests' };
const milliseconds = { min: 1, max: 2 ** 31 - 1, unit: 'milliseconds' };
const bytes = { min: 1024, max: 2 ** 31 - 1, unit: 'bytes' };
/** The largest entry (4 MiB) must fit together with the messages before it, or replication would stall. */
const messageBytes = { ...bytes, min: 8 * 1024 * 1024 };

/** The transport applies the default, so it is only described here. */
function limit(name: string, describe: string, bounds: typeof bytes, usual: number | string): Flag<number | undefined> {
  return integer(name, describe, { ...bounds, defaultDescription: String(usual) });
}

/** docs/transports.md explains these limits. */
export const limitFlags: Readonly<Record<keyof ConnectionLimits, Flag<number | undefined>>> = {
  maxClients: limit('max-clients', 'Maximum connected clients; more are rejected', connections, defaultMaxClients),
  maxConnectionsPerAddress: limit(
    'max-per-address',
    'Maximum peer and client connections per address',
    connections,
    'no limit',
  ),
  idleTimeoutMs: limit('idle-timeout', 'Maximum idle time in ms once --max-clients is reached', milliseconds, 10_000),
  silenceTimeoutMs: limit('silence-timeout', 'Maximum time in ms a client may stall in a transfer', milliseconds, 5000),
  frameTimeoutMs: limit(
    'frame-timeout',
    'Maximum time in ms to transfer a frame or gRPC message',
    milliseconds,
    300_000,
  ),
  maxClientRequestBytes: limit(
    'max-client-request-bytes',
    'Maximum request bytes in flight per client',
    bytes,
    2 ** 24,
  ),
  maxClientRequests: limit('max-client-requests', 'Maximum requests in flight per client', requests, 16_384),
  maxClientReplyBytes: limit(
    'max-client-reply-bytes',
    'Maximum unread response bytes per client',
    messageBytes,
    '256 MiB over tcp, 64 MiB over grpc',
  ),
  maxQueuedBytes: limit('max-queued-bytes', 'Maximum bytes queued per peer; more are dropped', messageBytes, 2 ** 26),
  maxFrameBytes: limit('max-frame-bytes', 'Maximum size of a frame or gRPC message', messageBytes, 2 ** 26),
  maxHeaderBytes: limit(
    'max-header-bytes',
    'Maximum size of a handshake or gRPC headers',
    { ...bytes, max: 65_535 },
    '4096 over tcp, 65535 over grpc',
  ),
  maxHandshakes: limit('max-handshakes', 'Maximum pending handshakes; the oldest is closed first', connections, 1024),
  handshakeTimeoutMs: limit('handshake-timeout', 'Maximum time in ms to complete a handshake', milliseconds, 3000),
  peerTimeoutMs: limit('peer-timeout', 'Maximum silence in ms before a peer is unreachable', milliseconds, 3000),
};

/** Returns only the limits that were given. Throws a `UsageError`. */
export function readLimits(line: CommandLine): ConnectionLimits {
  return Object.fromEntries(Object.entries(line.read(limitFlags)).filter(([, value]) => value !== undefined));
}

/** Logs if the open file limit allows fewer clients than `--max-clients`. It is a warning if that flag was set. */
export function logClientLimit({ maxClients }: ConnectionLimits, logger: Logger): void {
  const { limit, clients } = openFileBudget();
  const wanted = maxClients ?? defaultMaxClients;
  if (clients >= wanted) return;
  logger(
    maxClients === undefined ? 'info' : 'warn',
    `the open file limit of ${limit} allows at most ${clients} clients instead of ${wanted}; raise it with ulimit -n or LimitNOFILE`,
  );
}
