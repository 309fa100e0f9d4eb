import type { ReadLevel } from '@raft/core';
import { nearest, UsageError } from '@raft/cli';
import { toBytes } from '../encoding.js';
import type { Encoding } from '../encoding.js';
import { readConsistency } from './consistency.js';
import { commonFlags } from './flags.js';
import type { CommandLine, FlagName, SpecialFlag } from './flags.js';
import { readConfigure } from './configure-request.js';
import type { ConfigureRequest } from './configure-request.js';
import { readMembers } from './members-request.js';
import type { MembersRequest } from './members-request.js';
import { number, wholeNumber } from './numbers.js';
import { program } from './program.js';

/** A valid request of the command line. */
export type Request =
  | { readonly command: 'get'; readonly key: Uint8Array; readonly level: ReadLevel | undefined }
  | { readonly command: 'set'; readonly key: Uint8Array; readonly value: ValueSource }
  | { readonly command: 'delete'; readonly key: Uint8Array }
  | { readonly command: 'cas'; readonly key: Uint8Array; readonly expected: Expected; readonly value: ValueSource }
  | {
      readonly command: 'list';
      readonly prefix: Uint8Array;
      readonly limit: number;
      readonly after: Uint8Array | undefined;
      readonly level: ReadLevel | undefined;
    }
  | {
      readonly command: 'watch';
      readonly select: { readonly key: Uint8Array } | { readonly prefix: Uint8Array };
      readonly from: number | undefined;
      /** The number of changes after which the watch ends. */
      readonly limit: number | undefined;
    }
  | { readonly command: 'export'; readonly prefix: Uint8Array }
  | {
      readonly command: 'import';
      /** `-` is stdin. */
      readonly file: string;
      /** The first line to write, from 1. */
      readonly fromLine: number;
    }
  | { readonly command: 'status' }
  | ({
      readonly command: 'members';
      readonly expected: number | undefined;
      readonly failIfBehind: boolean;
      readonly allowUnreachable: boolean;
    } & MembersRequest)
  | { readonly command: 'transfer-leader' | 'snapshot'; readonly server: string | undefined }
  | ({ readonly command: 'configure' } & ConfigureRequest)
  | ({ readonly command: 'bench' } & BenchRequest);

/** The value, or the file that has it; `-` is stdin. */
export type ValueSource = { readonly bytes: Uint8Array } | { readonly file: string };

/** The condition of a compare-and-set. */
export type Expected = { readonly absent: true } | { readonly value: Uint8Array } | { readonly revision: number };

export interface BenchRequest {
  readonly clients: number;
  readonly valueSize: number;
  readonly durationMs: number;
  readonly warmUpMs: number;
  readonly keys: number;
  /** Fraction of the operations that are reads. */
  readonly reads: number;
}

type CommandName = Request['command'];

/** The operands and flags of each command. */
export const commands: Readonly<
  Record<CommandName, { readonly words: readonly SpecialFlag[]; readonly flags: readonly SpecialFlag[] }>
> = {
  get: { words: ['key'], flags: ['consistency'] },
  set: { words: ['key', 'value'], flags: ['value-file', 'no-session'] },
  delete: { words: ['key'], flags: ['no-session'] },
  cas: { words: ['key', 'value'], flags: ['value-file', 'absent', 'expect', 'expect-revision', 'no-session'] },
  list: { words: ['prefix'], flags: ['limit', 'after', 'consistency'] },
  watch: { words: ['key'], flags: ['prefix', 'from-revision', 'limit'] },
  export: { words: ['prefix'], flags: [] },
  import: { words: ['file'], flags: ['from-line', 'no-session'] },
  status: { words: [], flags: [] },
  // `readMembers` reads the operands.
  members: { words: [], flags: ['expected', 'fail-if-behind', 'allow-unreachable'] },
  'transfer-leader': { words: ['server'], flags: [] },
  snapshot: { words: ['server'], flags: [] },
  // `readConfigure` reads the operands.
  configure: { words: [], flags: ['all'] },
  bench: { words: [], flags: ['clients', 'value-size', 'duration', 'warm-up', 'keys', 'reads', 'no-session'] },
};

/** Throws {@link UsageError}. */
export function readRequest(line: CommandLine, encoding: Encoding): Request {
  const [command, words] = readCommand(line);
  const text = readTexts(command, command === 'members' || command === 'configure' ? [] : words, line);
  const key = (): Uint8Array => {
    const given = text('key');
    if (given === undefined) throw new UsageError(`${command} needs a key: ${program} ${command} KEY`);
    return toBytes(given, encoding, 'key');
  };
  switch (command) {
    case 'get':
      return { command, key: key(), level: readConsistency(text('consistency')) };
    case 'delete':
      return { command, key: key() };
    case 'set':
      return { command, key: key(), value: readValue(command, text, encoding) };
    case 'cas':
      return { command, key: key(), expected: readExpected(text, encoding), value: readValue(command, text, encoding) };
    case 'list':
      return {
        command,
        prefix: toBytes(text('prefix') ?? '', encoding, 'prefix'),
        limit: wholeNumber('--limit', text('limit'), 1, 1_000_000) ?? 1000,
        after: optionalBytes(text('after'), encoding, 'key after which to list'),
        level: readConsistency(text('consistency')),
      };
    case 'watch':
      return { command, ...readWatch(text, encoding) };
    case 'export':
      return { command, prefix: toBytes(text('prefix') ?? '', encoding, 'prefix') };
    case 'import': {
      const fromLine = wholeNumber('--from-line', text('from-line'), 1, Number.MAX_SAFE_INTEGER) ?? 1;
      return { command, file: text('file') ?? '-', fromLine };
    }
    case 'status':
      return { command };
    case 'members': {
      const expected = wholeNumber('--expected', text('expected'), 0, Number.MAX_SAFE_INTEGER);
      const failIfBehind = text('fail-if-behind') !== undefined;
      const allowUnreachable = text('allow-unreachable') !== undefined;
      return { command, expected, failIfBehind, allowUnreachable, ...readMembers(words) };
    }
    case 'transfer-leader':
    case 'snapshot':
      return { command, server: text('server') };
    case 'configure':
      return { command, ...readConfigure(words, text('all') !== undefined) };
    case 'bench':
      return { command, ...readBench(text) };
  }
}

/** The command is the first word, or the value of `--op`. */
function readCommand({ words, flags }: CommandLine): [CommandName, readonly string[]] {
  const [first, ...rest] = words;
  const name = flags.op ?? first;
  const all = Object.keys(commands);
  const names = all.join(', ');
  if (name === undefined) throw new UsageError(`say what to do: one of ${names}; see ${program} --help`);
  const command = all.find((one) => one === String(name).toLowerCase());
  if (command !== undefined) return [command as CommandName, flags.op === undefined ? rest : words];
  const meant = nearest(String(name), all);
  const hint = meant === undefined ? '' : `did you mean ${meant}? `;
  throw new UsageError(`unknown command ${JSON.stringify(name)}: ${hint}use one of ${names}`);
}

type Texts = (flag: SpecialFlag) => string | undefined;

/** Combines operands and flags, and rejects those that the command does not have. */
function readTexts(command: CommandName, words: readonly string[], { flags }: CommandLine): Texts {
  const { words: names, flags: own } = commands[command];
  const extra = words[names.length];
  if (extra !== undefined)
    throw new UsageError(`${command} has no use for ${JSON.stringify(extra)}: quote what belongs together`);
  for (const flag of Object.keys(flags) as FlagName[]) {
    const known = [...commonFlags, 'op', ...names, ...own] as FlagName[];
    if (!known.includes(flag)) throw new UsageError(`${command} has no flag --${flag}: leave it out`);
    const at = (names as readonly FlagName[]).indexOf(flag);
    if (at >= 0 && words[at] !== undefined)
      throw new UsageError(`the ${flag} is given twice, also as --${flag}: give it once`);
  }
  return (flag) => {
    const given = flags[flag] === true ? 'true' : flags[flag];
    return given ?? words[names.indexOf(flag)];
  };
}

function readValue(command: string, text: Texts, encoding: Encoding): ValueSource {
  const given = text('value');
  const file = text('value-file');
  if (given !== undefined && file !== undefined) throw new UsageError('a value and --value-file: give one of them');
  if (file !== undefined) return { file };
  if (given !== undefined) return { bytes: toBytes(given, encoding, 'value') };
  throw new UsageError(`${command} needs a value: ${program} ${command} KEY VALUE, or --value-file FILE`);
}

function readWatch(text: Texts, encoding: Encoding): Omit<Extract<Request, { command: 'watch' }>, 'command'> {
  const key = optionalBytes(text('key'), encoding, 'key');
  const prefix = optionalBytes(text('prefix'), encoding, 'prefix');
  const select = key === undefined ? prefix && { prefix } : { key };
  if (select === undefined || (key !== undefined && prefix !== undefined)) {
    throw new UsageError(`watch needs a key or --prefix P, one of them: ${program} watch KEY`);
  }
  return {
    select,
    from: wholeNumber('--from-revision', text('from-revision'), 1, Number.MAX_SAFE_INTEGER),
    limit: wholeNumber('--limit', text('limit'), 1, Number.MAX_SAFE_INTEGER),
  };
}

function readExpected(text: Texts, encoding: Encoding): Expected {
  const flags = (['absent', 'expect', 'expect-revision'] as const).filter((flag) => text(flag) !== undefined);
  const [flag] = flags;
  if (flag === undefined || flags.length > 1) {
    throw new UsageError('cas needs to know what must be there: one of --absent, --expect VALUE, --expect-revision N');
  }
  if (flag === 'absent') return { absent: true };
  if (flag === 'expect') return { value: toBytes(text(flag) ?? '', encoding, 'expected value') };
  return { revision: wholeNumber('--expect-revision', text(flag), 1, Number.MAX_SAFE_INTEGER) ?? 0 };
}

function readBench(text: Texts): BenchRequest {
  return {
    clients: wholeNumber('--clients', text('clients'), 1, 100_000) ?? 64,
    valueSize: wholeNumber('--value-size', text('value-size'), 0, 2 ** 20) ?? 256,
    durationMs: 1000 * (number('--duration', text('duration'), 0.1, 86_400) ?? 10),
    warmUpMs: 1000 * (number('--warm-up', text('warm-up'), 0, 3600) ?? 1),
    keys: wholeNumber('--keys', text('keys'), 1, 10_000_000) ?? 10_000,
    reads: number('--reads', text('reads'), 0, 1) ?? 0,
  };
}

function optionalBytes(text: string | undefined, encoding: Encoding, what: string): Uint8Array | undefined {
  return text === undefined ? undefined : toBytes(text, encoding, what);
}
