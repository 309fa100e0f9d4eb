import yargs from 'yargs';
import { startCommand } from '../command.js';
import { completionScript } from '../completion.js';
import { nearest } from '../nearest.js';
import { tidyArguments } from '../spellings.js';
import { UsageError } from '../usage-error.js';
import { CommandLine } from './command-line.js';
import type { Environment, Setting } from './command-line.js';
import type { Flag } from './flag.js';
import { builtInFlags, completionsOf, helpOf } from './help.js';
import { flagsOf, variableOf } from './program.js';
import type { Program } from './program.js';

/**
 * Parses the arguments and merges them with the environment. Returns the text to print instead if the user asked for
 * help, the version or a completion script. Throws {@link UsageError}.
 */
export async function parseCommandLine(
  program: Program,
  args: readonly string[],
  env: Environment,
  version: string,
): Promise<CommandLine | string> {
  const [first, second] = args.map((arg) => arg.toLowerCase());
  if (first === 'help') return helpOf(program, second);
  if (first === 'version') return version;
  if (first === 'completion' && !program.name.includes(' ')) {
    if (second === '--help' || second === '-h') return helpOf(program, first);
    return completionScript(second, { [program.name]: completionsOf(program) }).trimEnd();
  }
  const { words, values } = runYargs(program, args);
  const name = (program.commandFlag && values.get(program.commandFlag.name)?.[0]) ?? words.shift();
  if (values.get('help')?.at(-1) === 'true') return helpOf(program, name?.toLowerCase());
  if (values.get('version')?.at(-1) === 'true') return version;
  for (const [flag, { length }] of values) {
    const isBuiltIn = flag === 'help' || flag === 'version';
    if (length > 1 && !isBuiltIn) throw new UsageError(`--${flag} was given ${length} times; specify it only once`);
  }

  const command = name === undefined ? undefined : findCommand(program, name);
  const subcommand = command === undefined ? undefined : program.commands?.[command];
  const accepted = flagsOf(program, subcommand && [subcommand]);
  const settings = new Map<string, Setting>();
  for (const flag of program.sharedEnvOnly ? flagsOf(program, []) : accepted) {
    const source = variableOf(program, flag.name);
    const text = env[source];
    if (text !== undefined) settings.set(flag.name, { text, source, origin: 'environment' });
  }
  for (const flag of flagsOf(program)) {
    const [text] = values.get(flag.name) ?? [];
    if (text === undefined) continue;
    const isOff = flag.type === 'boolean' && text === 'false';
    if (!isOff && !accepted.some((one) => one.name === flag.name)) {
      throw new UsageError(`${command} does not accept --${flag.name}`);
    }
    settings.set(flag.name, { text, source: `--${flag.name}`, origin: 'arguments' });
  }
  for (const [at, text] of (subcommand?.words ? [] : words).entries()) {
    const operand = subcommand?.operands?.[at]?.name;
    if (operand === undefined) {
      throw new UsageError(`unexpected argument ${JSON.stringify(text)}; quote values that contain spaces`);
    }
    if (values.has(operand))
      throw new UsageError(`the ${operand} was given both as an argument and as --${operand}; specify it only once`);
    settings.set(operand, { text, source: operand, origin: 'arguments' });
  }
  const rest = args.includes('--') ? args.slice(args.indexOf('--') + 1) : [];
  return new CommandLine({ command, words, rest, env, flags: accepted }, settings);
}

/** Returns the positional arguments, and every value of each flag that was given. */
function runYargs(program: Program, args: readonly string[]): { words: string[]; values: Map<string, string[]> } {
  const flags = [...flagsOf(program), ...builtInFlags, ...(program.commandFlag ? [program.commandFlag] : [])];
  const names = flags.map(({ name }) => name);
  const takesOperands = Object.values(program.commands ?? {}).some(({ operands }) => operands !== undefined);
  const tidy = tidyArguments(args, Object.fromEntries(flags.map(kindOf)), { noWords: !takesOperands });
  rejectUnknownFlags(program, tidy, names);
  const argv = yargs(tidy)
    .help(false)
    .version(false)
    .locale('en')
    .updateStrings({ 'Not enough arguments following: %s': '--%s needs a value (use = if the value starts with -)' })
    // Keys and values are opaque: `007` is not 7, `--no-session` does not negate `--session`, and `a.b` is not a path.
    .parserConfiguration({
      'boolean-negation': false,
      'camel-case-expansion': false,
      'dot-notation': false,
      'parse-numbers': false,
      'parse-positional-numbers': false,
    })
    // Each flag converts its own text, so that the same rules apply to variables and the config file. With `nargs`,
    // yargs also reports a missing value, and leaves the quotes in `--value='"text"'` alone.
    .options(Object.fromEntries(names.map((name) => [name, { type: 'string', nargs: 1 } as const])))
    .fail((message) => {
      throw new UsageError(message);
    })
    .parseSync();
  const given = names.filter((name) => argv[name] !== undefined);
  return { words: argv._.map(String), values: new Map(given.map((name) => [name, [argv[name]].flat().map(String)])) };
}

function kindOf({ name, type }: Flag): [string, { switch?: true }] {
  return [name, type === 'boolean' ? { switch: true } : {}];
}

/** The strict mode of yargs suggests no flags, and it lets through those that yargs reserves for itself, like `--_`. */
function rejectUnknownFlags(program: Program, args: readonly string[], names: readonly string[]): void {
  for (const [at, arg] of args.entries()) {
    if (arg === '--') return;
    const isNumber = /^-(\d+(\.\d+)?|\.\d+)$/.test(arg);
    const isValue = /^-\d/.test(arg) && /^--[^=]+$/.test(args[at - 1] ?? '');
    if (!/^-+[^-]/.test(arg) || isNumber || isValue) continue;
    const name = /^--([^=]+)/.exec(arg)?.[1] ?? arg.charAt(1);
    if (names.includes(name)) continue;
    if (names.includes(`${name}-file`)) {
      // Every user of a machine can read the command lines of its processes.
      const safer = `use --${name}-file FILE, or the environment variable ${variableOf(program, name)}`;
      throw new UsageError(`--${name} would expose the secret to other users; ${safer}`);
    }
    const meant = nearest(name, names);
    const escape = program.commandFlag ? 'put -- before an argument that starts with -, or ' : '';
    const hint = meant === undefined ? `${escape}see ${startCommand(program.name)} --help` : `did you mean --${meant}?`;
    throw new UsageError(`unknown flag ${name.length === 1 ? '-' : '--'}${name}: ${hint}`);
  }
}

function findCommand(program: Program, name: string): string {
  const names = Object.keys(program.commands ?? {});
  if (names.includes(name.toLowerCase())) return name.toLowerCase();
  if (names.length === 0) {
    throw new UsageError(`unknown argument ${JSON.stringify(name)}: see ${startCommand(program.name)} --help`);
  }
  const meant = nearest(name, names);
  const hint = meant === undefined ? `expected one of ${names.join(', ')}` : `did you mean ${meant}?`;
  throw new UsageError(`unknown command ${JSON.stringify(name)}: ${hint}`);
}
