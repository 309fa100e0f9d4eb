import { readTlsFlags, UsageError } from '@raft/cli';
import type { TlsFileNames } from '@raft/cli';
import { parseServers } from './addresses.js';
import type { Encoding } from '../encoding.js';
import { nameOf } from './flags.js';
import type { CommandLine, CommonFlag } from './flags.js';
import { wholeNumber } from './numbers.js';
import type { Cluster } from '../connection/transports.js';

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
} & { readonly certificates: TlsFileNames | undefined };

/** Throws {@link UsageError}. */
export function readCommon(line: CommandLine): GivenOptions {
  const text = (flag: CommonFlag): string | undefined => {
    const given = line.flags[flag];
    if (given === '') throw new UsageError(`${nameOf(flag, line)} is empty: give it a value or leave it out`);
    return given === true ? undefined : given;
  };
  const oneOf = <T extends string>(flag: CommonFlag, names: readonly T[]): T | undefined => {
    const given = text(flag);
    const found = names.find((name) => name === given?.toLowerCase());
    if (found !== undefined || given === undefined) return found;
    throw new UsageError(
      `${nameOf(flag, line)} ${JSON.stringify(given)} is unknown: use ${names.join(', ').replace(/, (\w+)$/, ' or $1')}`,
    );
  };
  const peers = text('peers');
  return {
    addresses: peers === undefined ? undefined : parseServers(peers, nameOf('peers', line)),
    transport: oneOf('transport', ['grpc', 'tcp']),
    timeoutMs: wholeNumber(nameOf('timeout', line), text('timeout'), 1, 3_600_000) ?? 5000,
    isTimeoutGiven: text('timeout') !== undefined,
    output: oneOf('output', ['text', 'json', 'raw']) ?? 'text',
    encoding: oneOf('encoding', ['utf8', 'base64']) ?? 'utf8',
    certificates: readTlsFlags((flag) => {
      const path = text(flag);
      return path === undefined ? undefined : { name: nameOf(flag, line), path };
    }),
  };
}
