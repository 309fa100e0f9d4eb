import { nearest, plainValue, readArguments, tidyArguments, tlsFlags, UsageError } from '@raft/cli';
import type { Arguments, TlsFlag } from '@raft/cli';
import { program } from './program.js';

export type CommonFlag = 'peers' | 'transport' | 'timeout' | 'output' | 'encoding' | TlsFlag | 'token-file';
export type SpecialFlag =
  | ('op' | 'key' | 'value' | 'value-file')
  | ('absent' | 'expect' | 'expect-revision')
  | ('prefix' | 'limit' | 'after' | 'consistency' | 'from-revision')
  | ('server' | 'all' | 'expected' | 'fail-if-behind' | 'allow-unreachable' | 'no-session')
  | ('file' | 'from-line')
  | ('clients' | 'value-size' | 'duration' | 'warm-up' | 'keys' | 'reads');
export type FlagName = CommonFlag | SpecialFlag;

interface Flag {
  readonly describe: string;
  readonly switch?: true;
  readonly default?: string;
}

const common: Readonly<Record<CommonFlag, Flag>> = {
  peers: {
    describe: 'Servers: host:port,host:port or "1=host:port,2=host:port"',
    default: 'a cluster on this machine',
  },
  transport: { describe: 'How to reach them: grpc or tcp', default: 'grpc' },
  timeout: { describe: 'Milliseconds until a request fails', default: '5000, up to 60000 while a long value moves' },
  output: { describe: 'text, json, or raw: the very bytes of a value that get finds', default: 'text' },
  encoding: { describe: 'How keys and values are given and shown: utf8 or base64', default: 'utf8' },
  ...tlsFlags,
  'token-file': {
    describe: 'File with the token that shows the servers what this client may do',
    default: 'the token in RAFT_TOKEN',
  },
};

export const commonFlags: readonly CommonFlag[] = Object.keys(common) as CommonFlag[];

const special: Readonly<Record<SpecialFlag, Flag>> = {
  op: { describe: 'The command, in another place: --op get --key K' },
  key: { describe: 'The key, in another place' },
  value: { describe: 'The value, in another place' },
  'value-file': { describe: 'Reads the value from a file, or from stdin with -' },
  absent: { describe: 'cas: only if the key is absent', switch: true },
  expect: { describe: 'cas: only if this is the value' },
  'expect-revision': { describe: 'cas: only if this is the revision' },
  prefix: { describe: 'list: the prefix, in another place; watch: all keys with this prefix' },
  limit: { describe: 'list: this many keys at most (1000); watch: ends after this many changes' },
  after: { describe: 'list: only keys after this one' },
  consistency: {
    describe: 'get, list: linearizable, lease, local, at-least=REVISION or bounded-staleness=MS',
    default: 'linearizable',
  },
  'from-revision': { describe: 'watch: changes from this revision on', default: 'those to come' },
  server: { describe: 'transfer-leader, snapshot: the node, in another place' },
  all: { describe: 'configure: changes the settings of every server', switch: true },
  expected: { describe: 'members: changes them only while this is the index of the membership' },
  'fail-if-behind': { describe: 'members: rejects new voters that lag far behind the leader', switch: true },
  'allow-unreachable': { describe: 'members: accepts addresses that do not answer yet', switch: true },
  'no-session': {
    describe: 'set, delete, cas, import, bench: what may or may not be done is not tried again',
    switch: true,
  },
  file: { describe: 'import: the file, in another place' },
  'from-line': { describe: 'import: leaves out the lines before this one', default: '1' },
  clients: { describe: 'bench: concurrent callers', default: '64' },
  'value-size': { describe: 'bench: bytes of a value', default: '256' },
  duration: { describe: 'bench: seconds that are measured', default: '10' },
  'warm-up': { describe: 'bench: seconds before that', default: '1' },
  keys: { describe: 'bench: distinct keys', default: '10000' },
  reads: { describe: 'bench: fraction of reads, from 0 to 1', default: '0' },
};

const all: Readonly<Record<FlagName, Flag>> = { ...common, ...special };

/** Flags that every command has may come from the environment: RAFT_PEERS, RAFT_TRANSPORT, … */
export type Environment = Readonly<Record<string, string | undefined>>;

export interface CommandLine {
  /** The positional arguments: the command and its operands. */
  readonly words: readonly string[];
  /** The text of a flag, or `true` for a switch that is on. Undefined if the flag is missing. */
  readonly flags: Readonly<Partial<Record<FlagName, string | true>>>;
  /** The flags whose values come from the environment. */
  readonly fromEnvironment?: readonly FlagName[];
}

/** Where the value was given: `--peers`, or `RAFT_PEERS`. */
export function nameOf(flag: FlagName, line: CommandLine): string {
  return line.fromEnvironment?.includes(flag) === true ? variableOf(flag) : `--${flag}`;
}

function variableOf(flag: FlagName): string {
  return `RAFT_${flag.toUpperCase().replaceAll('-', '_')}`;
}

/** Returns a text if the user only wants to see that (`--help`, `--version`). Throws {@link UsageError}. */
export async function readCommandLine(
  args: readonly string[],
  env: Environment,
  help: { readonly usage: string; readonly epilogue: string; readonly version: string },
): Promise<CommandLine | string> {
  const known = { ...all, help: { switch: true as const }, version: { switch: true as const } };
  const given = readArguments(tidyArguments(args, known), known);
  const problem = describeProblem(given);
  if (problem !== undefined) throw new UsageError(problem);
  if (given.values['help']?.at(-1) === 'true') return describeFlags(help);
  if (given.values['version']?.at(-1) === 'true') return help.version;
  const flags: Partial<Record<FlagName, string | true>> = {};
  const fromEnvironment: FlagName[] = [];
  for (const [name, flag] of Object.entries(all) as [FlagName, Flag][]) {
    const [value, ...more] = given.values[name] ?? [];
    if (more.length > 0) throw new UsageError(`--${name} is given ${more.length + 1} times: give it once`);
    const variable = name in common ? env[variableOf(name)] : undefined;
    if (value === undefined && variable !== undefined) fromEnvironment.push(name);
    const found = value ?? variable;
    if (flag.switch) {
      if (found === 'true') flags[name] = true;
    } else if (found !== undefined) flags[name] = name in common ? plainValue(found) : found;
  }
  return { words: given.words, flags, fromEnvironment };
}

/** Works for an invalid command line too. */
export function wantsJson(args: readonly string[], env: Environment): boolean {
  const at = args.findIndex((arg) => /^--?output(=|$)/i.test(arg));
  const given = at < 0 ? env['RAFT_OUTPUT'] : (/=(.*)$/s.exec(args[at] ?? '')?.[1] ?? args[at + 1]);
  return plainValue(given ?? '').toLowerCase() === 'json';
}

async function describeFlags(help: { readonly usage: string; readonly epilogue: string }): Promise<string> {
  // Loaded only for this: it takes longer than many a command.
  const { default: yargs } = await import('yargs');
  const parser = yargs()
    .scriptName('raft-client')
    .usage(help.usage)
    // Everything else is in English.
    .detectLocale(false)
    .help(false)
    .version(false)
    .option('help', { type: 'boolean', describe: 'Shows this text' })
    .option('version', { type: 'boolean', describe: 'Shows the version' })
    .epilogue(help.epilogue)
    .wrap(120);
  for (const [name, flag] of Object.entries(all)) {
    parser.option(name, {
      type: flag.switch ? 'boolean' : 'string',
      describe: flag.describe,
      ...(flag.default === undefined ? {} : { defaultDescription: flag.default }),
    });
  }
  return parser.getHelp();
}

function describeProblem({ missing, unknown }: Arguments): string | undefined {
  if (missing !== undefined) return `--${missing} needs a value; one that starts with - is written --${missing}=-…`;
  if (unknown === undefined) return undefined;
  if (unknown === 'token')
    return '--token would show it to others: use --token-file FILE, or RAFT_TOKEN in the environment';
  const meant = nearest(unknown, [...Object.keys(all), 'help', 'version']);
  const hint = `put -- before a text that starts with -, or see ${program} --help`;
  const name = `${unknown.length === 1 ? '-' : '--'}${unknown}`;
  return `unknown flag ${name}: ${meant === undefined ? hint : `did you mean --${meant}?`}`;
}
