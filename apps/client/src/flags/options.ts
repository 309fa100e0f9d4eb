import {
  choice,
  custom,
  duration,
  readTlsFiles,
  text,
  tlsCrlFlag,
  tlsFileFlags,
  toggle,
  UsageError,
  withTlsCrl,
} from '@raft/cli/internal';
import type { CommandLine, Flag, NamedFile, Program, TlsFileNames } from '@raft/cli/internal';
import type { Cluster } from '../connection/transports.js';
import type { Encoding } from '../encoding.js';
import { parseServers } from './addresses.js';

export type Output = 'text' | 'json' | 'raw';

/** The options of every command. */
export interface CommonOptions extends Cluster {
  readonly timeoutMs: number;
  /** Without `--timeout`, slow commands have longer timeouts. */
  readonly isTimeoutGiven: boolean;
  readonly output: Output;
  readonly encoding: Encoding;
}

/** The options as given. Without `--peers` or `--transport` the client looks for a cluster on this machine. */
export type GivenOptions = Omit<CommonOptions, keyof Cluster> & {
  readonly [Key in 'addresses' | 'transport']: Cluster[Key] | undefined;
} & { readonly certificates: Partial<TlsFileNames> | undefined; readonly tokenFile: NamedFile | undefined };

const connection = {
  addresses: custom('peers', 'Servers: host:port,host:port or "1=host:port,2=host:port"', parseServers, {
    defaultDescription: 'a cluster on this machine',
  }),
  transport: choice('transport', 'Transport of the servers', ['grpc', 'tcp'], { defaultDescription: 'grpc' }),
  timeoutMs: duration('timeout', 'Time until a request fails', {
    min: 1,
    max: 3_600_000,
    default: 5000,
    // A few hundred milliseconds is a common way to fail fast.
    maxSeconds: 180,
    defaultDescription: '5s, or up to 1m while a large value is transferred',
  }),
};
export const outputFlag: Flag<Output> = choice(
  'output',
  "Output format; raw is a value's exact bytes",
  ['text', 'json', 'raw'],
  { default: 'text' },
);
const format = {
  output: outputFlag,
  encoding: choice('encoding', 'Encoding of keys and values', ['utf8', 'base64'], { default: 'utf8' }),
};
const tls = toggle('tls', 'Use TLS, and trust the public CAs unless --tls-ca is set');
const tokenFile = text('token-file', 'File with the access token', { defaultDescription: 'the token in RAFT_TOKEN' });

export const groups: Program['groups'] = {
  Connection: connection,
  Security: { tls, ...tlsFileFlags, tlsCrlFlag, tokenFile },
  Format: format,
};

/** Throws a `UsageError`. */
export function readCommon(line: CommandLine): GivenOptions {
  return {
    ...line.read({ ...connection, ...format }),
    isTimeoutGiven: line.raw(connection.timeoutMs) !== undefined,
    certificates: withTlsCrl(line, line.get(tls) ? (readTlsFiles(line, []) ?? {}) : readTlsFiles(line, ['ca'])),
    tokenFile: line.file(tokenFile),
  };
}

/** For a command whose keys are text. A variable is ignored, because it is meant for the key-value commands. */
export function rejectBase64(line: CommandLine): void {
  if (line.hasArgument(format.encoding) && line.get(format.encoding) === 'base64')
    throw new UsageError(`${line.command} does not accept --encoding base64: the keys of rows are text`);
}
