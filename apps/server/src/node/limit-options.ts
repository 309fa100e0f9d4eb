import type { Logger } from '@raft/core';
import { openFileBudget } from '@raft/cli';
import type { TcpLimits } from '@raft/transport-tcp';
import type { Flag, FlagValues } from '../flags/flags.js';
import { readNumber } from '../flags/numbers.js';
import type { NumberRange } from '../flags/numbers.js';

/** Both network transports have them; gRPC calls a frame a message. */
export type ConnectionLimits = Omit<TcpLimits, 'minBackoffMs' | 'maxBackoffMs'>;

type LimitFlag =
  | `max-${'clients' | 'per-address' | 'handshakes' | 'client-requests'}`
  | `max-${'frame' | 'header' | 'client-request' | 'client-reply' | 'queued'}-bytes`
  | `${'idle' | 'silence' | 'frame' | 'handshake' | 'peer'}-timeout`;

const defaultMaxClients = 4096;

/** The limits of connections that an operator changes. docs/transports.md lists them all. */
export const limitFlags: Readonly<Record<LimitFlag, Flag>> = {
  'max-clients': {
    describe: 'Clients that are connected at a time; more are rejected',
    default: String(defaultMaxClients),
  },
  'max-per-address': {
    describe: 'Connections from one address, of nodes and clients alike; more are closed',
    default: 'no limit of their own',
  },
  'idle-timeout': {
    describe: 'Once --max-clients are connected, one that has asked nothing for so many milliseconds makes room',
    default: '10000',
  },
  'silence-timeout': {
    describe: 'Milliseconds after which a client that stops within a request, or reads no answer, is disconnected',
    default: '5000',
  },
  'frame-timeout': {
    describe: 'Milliseconds in which one frame, or message of gRPC, has to arrive, and a client has to read one',
    default: '300000',
  },
  'max-client-request-bytes': {
    describe: 'Bytes of requests in flight of one client; beyond this no more are read from it',
    default: '16777216',
  },
  'max-client-requests': { describe: 'The same limit as a number of requests', default: '16384' },
  'max-client-reply-bytes': {
    describe: 'Bytes of answers that wait for one client to read them',
    default: '256 MiB over tcp, 64 MiB over grpc',
  },
  'max-queued-bytes': { describe: 'Bytes of messages that wait for one peer; more are dropped', default: '67108864' },
  'max-frame-bytes': { describe: 'Longer frames, or messages of gRPC, are rejected', default: '67108864' },
  'max-header-bytes': {
    describe: 'A longer handshake, or longer headers of gRPC, close the connection',
    default: '4096 over tcp, 65535 over grpc',
  },
  'max-handshakes': { describe: 'Connections without a handshake; beyond this the oldest is closed', default: '1024' },
  'handshake-timeout': { describe: 'Milliseconds in which a connection has to shake hands', default: '3000' },
  'peer-timeout': { describe: 'Milliseconds of silence after which a peer is unreachable', default: '3000' },
};

const connections = { min: 1, max: 1_000_000, unit: 'connections' };
const milliseconds = { min: 1, max: 2 ** 31 - 1, unit: 'milliseconds' };
/** The largest entry, of 4 MiB, has to fit together with the messages before it, or the log would stand still. */
const messageBytes = { min: 8 * 1024 * 1024, max: 2 ** 31 - 1, unit: 'bytes' };
const limits: Readonly<Record<keyof ConnectionLimits, readonly [LimitFlag, NumberRange]>> = {
  maxClients: ['max-clients', connections],
  maxConnectionsPerAddress: ['max-per-address', connections],
  idleTimeoutMs: ['idle-timeout', milliseconds],
  silenceTimeoutMs: ['silence-timeout', milliseconds],
  frameTimeoutMs: ['frame-timeout', milliseconds],
  maxClientRequestBytes: ['max-client-request-bytes', { min: 1024, max: 2 ** 31 - 1, unit: 'bytes' }],
  maxClientRequests: ['max-client-requests', { min: 1, max: 1_000_000, unit: 'requests' }],
  maxClientReplyBytes: ['max-client-reply-bytes', messageBytes],
  maxQueuedBytes: ['max-queued-bytes', messageBytes],
  maxFrameBytes: ['max-frame-bytes', messageBytes],
  maxHeaderBytes: ['max-header-bytes', { min: 1024, max: 65_535, unit: 'bytes' }],
  maxHandshakes: ['max-handshakes', connections],
  handshakeTimeoutMs: ['handshake-timeout', milliseconds],
  peerTimeoutMs: ['peer-timeout', milliseconds],
};

/** Limits without a flag have the transport's defaults. Throws `UsageError`. */
export function readLimits(values: FlagValues): ConnectionLimits {
  return Object.fromEntries(
    Object.entries(limits).flatMap(([name, [flag, range]]) => {
      const value = readNumber(values, flag, range);
      return value === undefined ? [] : [[name, value]];
    }),
  );
}

/** Logs it if the open file limit allows fewer clients than `--max-clients`: as a warning if that flag was given. */
export function logClientLimit({ maxClients }: ConnectionLimits, logger: Logger): void {
  const { limit, clients } = openFileBudget();
  const wanted = maxClients ?? defaultMaxClients;
  if (clients >= wanted) return;
  logger(
    maxClients === undefined ? 'info' : 'warn',
    `the open file limit of ${limit} allows at most ${clients} clients instead of ${wanted}; raise it with ulimit -n or LimitNOFILE`,
  );
}
