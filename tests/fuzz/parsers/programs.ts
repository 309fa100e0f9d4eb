import { UsageError } from '@raft/cli';
import { readArguments, tidyArguments } from '@raft/cli/compat';
import { parseServers } from '../../../apps/client/src/flags/addresses.js';
import { readConfigure } from '../../../apps/client/src/flags/configure-request.js';
import type { ConfigureRequest } from '../../../apps/client/src/flags/configure-request.js';
import { readMembers } from '../../../apps/client/src/flags/members-request.js';
import { parseTokens, roles } from '../../../apps/server/src/auth/tokens.js';
import { parsePeers } from '../../../apps/server/src/flags/addresses.js';
import { parseConfig } from '../../../apps/server/src/flags/config-text.js';
import { UsageError as ServerUsageError } from '../../../apps/server/src/usage-error.js';
import type { Parser } from '../parser.js';
import { list, name } from './values.js';

const isDocumented = (error: unknown): boolean => error instanceof UsageError || error instanceof ServerUsageError;
const encode = (text: string): Uint8Array => Buffer.from(text);
const decode = (input: Uint8Array): string => Buffer.from(input).toString();

const peers: Parser<ReadonlyMap<string, string>> = {
  name: 'program peers',
  make: (dice) =>
    new Map(
      [0, ...list(dice, 4, (i) => i + 1)].map((i) => [
        `${i}`,
        `${dice.pick(['host', '127.0.0.1', '[::1]'])}:${7001 + i}`,
      ]),
    ),
  write: (value) => encode([...value].map((each) => each.join('=')).join(',')),
  read: (input) => parsePeers(decode(input), '--peers'),
  isDocumented,
};

const servers: Parser<readonly string[]> = {
  name: 'program servers',
  make: (dice) => ['host:7001', ...list(dice, 3, (i) => `host-${i}:${dice.whole(1, 65_535)}`)],
  write: (value) => encode(value.join(',')),
  read: (input) => parseServers(decode(input)),
  isDocumented,
};

const settings: Parser<ConfigureRequest> = {
  name: 'program settings',
  make: (dice) => ({
    server: '2',
    changes: { heartbeatIntervalMs: dice.whole(1, 1000), electionTimeoutMs: { min: dice.whole(1, 99), max: 100 } },
  }),
  write({ server, changes }) {
    const { heartbeatIntervalMs, electionTimeoutMs, ...others } = changes;
    if (Object.keys(others).length > 0) return undefined;
    return encode(
      [
        ...(server === undefined ? [] : [server]),
        ...(heartbeatIntervalMs === undefined ? [] : [`heartbeat-interval=${heartbeatIntervalMs}`]),
        ...(electionTimeoutMs === undefined
          ? []
          : [`election-timeout=${electionTimeoutMs.min}-${electionTimeoutMs.max}`]),
      ].join(' '),
    );
  },
  read: (input) => readConfigure(decode(input).split(' '), false),
  isDocumented,
};

/** The words of a command line: `members …`, whose request is read from what the flags leave. */
const commandLine: Parser<unknown> = {
  name: 'program arguments',
  make: (dice) => dice.pick(['add 4=host:7004', 'remove 1', 'replace 2 5=host:7005', 'list', 'plan promote 3']),
  write: (value) => (typeof value === 'string' ? encode(value) : undefined),
  read(input) {
    const flags = { peers: {}, json: { switch: true as const } };
    const text = decode(input);
    readMembers(readArguments(tidyArguments(text.split(' '), flags), flags).words);
    return text;
  },
  isDocumented,
};

const tokens: Parser<ReturnType<typeof parseTokens>> = {
  name: 'program tokens',
  make: (dice) =>
    list(dice, 4, () => ({
      name: name(dice),
      role: dice.pick(roles),
      hash: Buffer.from(Array.from({ length: 32 }, () => dice.whole(0, 255))),
    })),
  write: (value) =>
    encode(value.map((one) => `${one.name} ${one.role} ${one.hash.toString('hex')} # note\r\n`).join('')),
  read: (input) => parseTokens(decode(input), 'FILE'),
  isDocumented,
};

const flagNames = ['id', 'peers', 'http-hosts', 'lease-reads'];

/** Writes a value as a map, a list or a plain text where its form allows that, so that mutations reach each of them. */
function yamlOf(text: string): string {
  if (text.length > 100) return JSON.stringify(text);
  if (/^1=\w+,2=\w+$/.test(text)) return text.replaceAll(/,?(\d)=/g, '\n  $1: ');
  if (/^\w+(,\w+)+$/.test(text)) return `[${text}]`;
  return /^\w+$/.test(text) ? `${text} # note` : JSON.stringify(text);
}

const config: Parser<ReadonlyMap<string, string>> = {
  name: 'program config',
  make: (dice) =>
    new Map(list(dice, 4, () => [dice.pick(flagNames), dice.pick(['007', 'one,two', '1=a,2=b', name(dice)])])),
  write: (value) => encode([...value].map(([flag, text]) => `${flag}: ${yamlOf(text)}\n`).join('')),
  read: (input) => parseConfig(decode(input), 'FILE', flagNames),
  isDocumented,
};

export const programParsers: readonly Parser[] = [peers, servers, settings, commandLine, tokens, config];
