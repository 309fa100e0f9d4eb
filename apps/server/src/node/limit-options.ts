import type { Logger } from '@raft/core';
import { duration, integer, openFileBudget, size } from '@raft/cli/internal';
import type { CommandLine, Flag } from '@raft/cli/internal';
import type { TcpLimits } from '@raft/transport-tcp';

/** Both network transports have these limits. gRPC calls a frame a message. */
export type ConnectionLimits = Omit<TcpLimits, 'minBackoffMs' | 'maxBackoffMs'>;

const defaultMaxClients = 4096;
const connections = { min: 1, max: 1_000_000, unit: 'connections' };
const requests = { ...connections, unit: 'requests' };
const milliseconds = { min: 1, max: 2 ** 31 - 1 };
const bytes = { min: 1024, max: 2 ** 31 - 1 };
/** The largest entry (4 MiB) must fit together with the messages before it, or replication would stall. */
const messageBytes = { ...bytes, min: 8 * 1024 * 1024 };

/** The transport applies the default, so it is only described here. */
function usually<Bounds>(defaultDescription: string, bounds: Bounds): Bounds & { defaultDescription: string } {
  return { ...bounds, defaultDescription };
}

/** docs/library/transports.md explains these limits. */
export const limitFlags: Readonly<Record<keyof ConnectionLimits, Flag<number | undefined>>> = {
  maxClients: integer(
    'max-clients',
    'Maximum connected clients; more are rejected',
    usually(`${defaultMaxClients}`, connections),
  ),
  maxConnectionsPerAddress: integer(
    'max-per-address',
    'Maximum peer and client connections per address',
    usually('no limit', connections),
  ),
  idleTimeoutMs: duration(
    'idle-timeout',
    'Maximum idle time once --max-clients is reached',
    usually('10s', milliseconds),
  ),
  silenceTimeoutMs: duration(
    'silence-timeout',
    'Maximum time a client may stall in a transfer',
    usually('5s', milliseconds),
  ),
  frameTimeoutMs: duration(
    'frame-timeout',
    'Maximum time to transfer a frame or gRPC message',
    usually('5m', milliseconds),
  ),
  maxClientRequestBytes: size(
    'max-client-request-bytes',
    'Maximum request bytes in flight per client',
    usually('16MiB', bytes),
  ),
  maxClientRequests: integer(
    'max-client-requests',
    'Maximum requests in flight per client',
    usually('16384', requests),
  ),
  maxClientReplyBytes: size(
    'max-client-reply-bytes',
    'Maximum unread response bytes per client',
    usually('256MiB over tcp, 64MiB over grpc', messageBytes),
  ),
  maxQueuedBytes: size(
    'max-queued-bytes',
    'Maximum bytes queued per peer; more are dropped',
    usually('64MiB', messageBytes),
  ),
  maxFrameBytes: size('max-frame-bytes', 'Maximum size of a frame or gRPC message', usually('64MiB', messageBytes)),
  maxHeaderBytes: size(
    'max-header-bytes',
    'Maximum size of a handshake or gRPC headers',
    usually('4096 over tcp, 65535 over grpc', { ...bytes, max: 65_535 }),
  ),
  maxHandshakes: integer(
    'max-handshakes',
    'Maximum pending handshakes; the oldest is closed first',
    usually('1024', connections),
  ),
  handshakeTimeoutMs: duration(
    'handshake-timeout',
    'Maximum time for each handshake step',
    usually('3s', milliseconds),
  ),
  peerTimeoutMs: duration('peer-timeout', 'Maximum silence before a peer is unreachable', usually('3s', milliseconds)),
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
  /** @event open_file_limit The open file limit allows fewer clients than configured. Raise `ulimit -n`. */
  logger(
    maxClients === undefined ? 'info' : 'warn',
    `the open file limit of ${limit} allows at most ${clients} clients instead of ${wanted}; raise it with ulimit -n or LimitNOFILE`,
    { event: 'open_file_limit' },
  );
}
