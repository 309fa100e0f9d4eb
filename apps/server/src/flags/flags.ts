import { commandFor, nearest, plainValue, readArguments, readSwitch, tidyArguments } from '@raft/cli';
import type { Arguments } from '@raft/cli';
import { readConfigFile } from './config-file.js';
import { UsageError } from '../usage-error.js';

/**
 * A flag takes a text unless it is a switch. Its environment variable is the program's prefix and its name in capitals.
 */
export interface Flag {
  readonly describe: string;
  readonly switch?: true;
  /** The default value, for the help text. */
  readonly default?: string;
}

export interface Program {
  readonly name: ('raft-server' | 'raft-server storage' | 'raft-server certs' | 'raft-server token') | 'raft-cluster';
  /** The rest of the first line of the help text, and what the program does. */
  readonly usage: string;
  readonly flags: Readonly<Record<string, Flag>>;
  readonly epilogue: string;
  /** Prefix of the program's environment variables. */
  readonly prefix: string;
  /** The commands that may come before the flags. Default: none. */
  readonly commands?: readonly string[];
}

/** The values on the command line and in the environment. Only the names of the flags are checked. */
export interface FlagValues {
  /** One of the program's commands, or undefined. */
  readonly command: string | undefined;
  /**
   * The flag's text, or that of its environment variable, without surrounding quotes and line ends. Throws {@link
   * UsageError} if it is empty.
   */
  text(flag: string): string | undefined;
  /** The same text unchanged. */
  typed(flag: string): string | undefined;
  /** The environment variable of a name that is no flag, because its value is a secret. */
  variable(name: string): string | undefined;
  /** Where the value was given: `--id`, `RAFT_ID`, or the file and its line's name. */
  nameOf(flag: string): string;
  isSet(flag: string): boolean;
}

export type Environment = Readonly<Record<string, string | undefined>>;

/**
 * Reads a command line, the environment, and the file of `--config` where the program has that flag. The earlier of these takes precedence. Returns a text if the user only wants to see that (`--help`, `--version`).
 * Throws {@link UsageError} for flags that are unknown, repeated or without a value.
 */
export async function readFlags(
  program: Program,
  args: readonly string[],
  env: Environment,
  version: string,
): Promise<FlagValues | string> {
  const help = `${helpCommand(program, env)} --help`;
  const flags = { ...program.flags, help: { switch: true as const }, version: { switch: true as const } };
  const given = readArguments(tidyArguments(args, flags, { noWords: true }), flags);
  const problem = describeProblem(given, program, help);
  if (problem !== undefined) throw new UsageError(problem);
  if (given.values['help']?.at(-1) === 'true') return describeFlags(program);
  if (given.values['version']?.at(-1) === 'true') return version;
  for (const name of Object.keys(program.flags)) {
    const { length } = given.values[name] ?? [];
    if (length > 1) throw new UsageError(`--${name} is given ${length} times: give it once`);
  }
  const command = readCommand(program, given.words, help);
  const values = lookUp(program, given.values, env, { name: '', values: new Map() });
  const path = Object.hasOwn(program.flags, 'config') ? values.text('config') : undefined;
  if (path === undefined) return { command, ...values };
  const name = `${values.nameOf('config')} ${path}`;
  const file = { name, values: await readConfigFile(path, name, program.flags) };
  return { command, ...lookUp(program, given.values, env, file) };
}

function helpCommand({ name }: Program, env: Environment): string {
  const start = { env, file: process.argv[1] ?? '', directory: process.cwd() };
  if (name === 'raft-server' || name === 'raft-cluster') return commandFor(name, start);
  return `${commandFor('raft-server', start)} ${name.replace('raft-server ', '')}`;
}

function readCommand(program: Program, words: readonly string[], help: string): string | undefined {
  const [first, second] = words;
  const unknown = first !== undefined && program.commands?.includes(first) ? second : first;
  if (unknown === undefined) return first;
  throw new UsageError(`unknown argument ${JSON.stringify(unknown)}: see ${help}`);
}

async function describeFlags(program: Program): Promise<string> {
  // Loaded only for this: it would double the time until a server is up.
  const { default: yargs } = await import('yargs');
  const parser = yargs()
    .scriptName(program.name)
    .usage(`$0 ${program.usage}`)
    // Everything else is in English.
    .detectLocale(false)
    .help(false)
    .version(false)
    .option('help', { type: 'boolean', describe: 'Shows this text' })
    .option('version', { type: 'boolean', describe: 'Shows the version' })
    .epilogue(program.epilogue)
    .wrap(120);
  for (const [name, flag] of Object.entries(program.flags)) {
    parser.option(name, {
      type: flag.switch ? 'boolean' : 'string',
      describe: flag.describe,
      ...(flag.default === undefined ? {} : { defaultDescription: flag.default }),
    });
  }
  return parser.getHelp();
}

function describeProblem({ missing, unknown }: Arguments, program: Program, help: string): string | undefined {
  if (missing !== undefined) return `--${missing} needs a value`;
  if (unknown === undefined) return undefined;
  if (Object.hasOwn(program.flags, `${unknown}-file`)) return describeSecret(unknown, program.prefix);
  const meant = nearest(unknown, [...Object.keys(program.flags), 'help', 'version']);
  return `unknown flag ${unknown.length === 1 ? '-' : '--'}${unknown}: ${meant === undefined ? `see ${help}` : `did you mean --${meant}?`}`;
}

/** Everybody on a machine can read the command lines of its processes. */
function describeSecret(name: string, prefix: string): string {
  const variable = `${prefix}${name.toUpperCase().replaceAll('-', '_')}`;
  return `--${name} would show the secret to others: use --${name}-file FILE, or the environment variable ${variable}`;
}

interface ConfigFile {
  readonly name: string;
  readonly values: ReadonlyMap<string, string>;
}

function lookUp(
  program: Program,
  given: Arguments['values'],
  env: Environment,
  file: ConfigFile,
): Omit<FlagValues, 'command'> {
  const variableOf = (flag: string): string => `${program.prefix}${flag.toUpperCase().replaceAll('-', '_')}`;
  const onCommandLine = (flag: string): boolean => given[flag] !== undefined;
  const nameOf = (flag: string): string => {
    if (onCommandLine(flag)) return `--${flag}`;
    const isInFile = env[variableOf(flag)] === undefined && file.values.has(flag);
    return isInFile ? `${file.name}: ${flag}` : variableOf(flag);
  };
  const typed = (flag: string): string | undefined => {
    if (program.flags[flag] === undefined) throw new Error(`the flag ${flag} is not declared`);
    return given[flag]?.[0] ?? env[variableOf(flag)] ?? file.values.get(flag);
  };
  const text = (flag: string): string | undefined => {
    const value = typed(flag);
    const plain = value === undefined ? undefined : plainValue(value);
    if (plain === '') throw new UsageError(`${nameOf(flag)} is empty: give it a value or leave it out`);
    return plain;
  };
  const isSet = (flag: string): boolean => {
    const value = text(flag);
    return value !== undefined && readSwitch(value, nameOf(flag));
  };
  const variable = (name: string): string | undefined => {
    const value = env[variableOf(name)];
    return value === undefined ? undefined : plainValue(value);
  };
  return { text, typed, variable, nameOf, isSet };
}
