import yargs from 'yargs';
import type { Options } from 'yargs';
import type { Completion, Completions } from '../completion.js';
import { describeDefault, toggle } from './flag.js';
import type { Flag } from './flag.js';
import { flagsOf } from './program.js';
import type { Program, Subcommand } from './program.js';

export const builtInFlags: readonly Flag[] = [toggle('help', 'Show this help'), toggle('version', 'Show the version')];

const unitNotes = {
  duration: 'A duration is written 500ms, 5s, 1m30s, 1.5h or 7d. A bare number is milliseconds unless noted.',
  size: 'A size is written 64MiB or 64Mi (powers of 1024), or 64MB (powers of 1000). A bare number is bytes unless noted.',
};

const completion: Subcommand = { usage: 'bash|zsh', describe: 'Print a shell completion script', uses: [] };

/** Returns the help of a subcommand, or the general help if there is no such subcommand. */
export async function helpOf(program: Program, name: string | undefined): Promise<string> {
  const commands = commandsOf(program);
  const command = name === undefined ? undefined : commands.get(name);
  const { usage, describe } = command ?? program;
  const details = command?.details === undefined ? '' : `\n\n${command.details}`;
  const parser = yargs([])
    .scriptName(program.name)
    .usage(`${['$0', command && name, usage, '[options]'].filter(Boolean).join(' ')}\n\n${describe}${details}`)
    .help(false)
    .version(false)
    .locale('en')
    .wrap(120);
  const notes = new Set<string>();
  const add = (group: string, flags: readonly Flag[]): void => {
    for (const flag of flags) {
      parser.option(flag.name, { group, ...optionOf(flag) });
      if (flag.type === 'duration' || flag.type === 'size') notes.add(unitNotes[flag.type]);
    }
  };
  if (command === undefined) {
    for (const [name, { usage = '', describe }] of commands) parser.command(`${name} ${usage}`.trim(), describe);
  }
  add('Arguments, which may also be given as flags:', command?.operands ?? []);
  add('Options:', command?.flags ?? (command === undefined && program.commandFlag ? [program.commandFlag] : []));
  const isUsed = (flag: Flag): boolean => command?.uses?.includes(flag) ?? true;
  for (const [group, table] of Object.entries(program.groups)) add(`${group}:`, Object.values(table).filter(isUsed));
  add('Options:', builtInFlags);
  return parser.epilogue([...notes, program.epilogue].join('\n')).getHelp();
}

/** Returns the completions for shells and the interactive prompt. */
export function completionsOf(program: Program): Completions {
  const namesOf = (flags: readonly Flag[]): string[] => [...flags, ...builtInFlags].map(({ name }) => name);
  const commands: Record<string, Completion> = {};
  for (const [name, { words = [], flags = [], uses }] of Object.entries(program.commands ?? {})) {
    commands[name] = { names: words, flags: namesOf([...flags, ...(uses ?? flagsOf(program, []))]) };
  }
  for (const other of program.programs ?? []) {
    commands[lastWord(other.name)] = { names: Object.keys(other.commands ?? {}), flags: namesOf(flagsOf(other)) };
  }
  return { names: [...commandsOf(program).keys()], flags: namesOf(flagsOf(program, [])), commands };
}

function commandsOf({ name, commands = {}, programs = [] }: Program): Map<string, Subcommand> {
  const all = new Map(Object.entries(commands));
  for (const other of programs) all.set(lastWord(other.name), { describe: other.describe });
  return name.includes(' ') ? all : all.set('completion', completion);
}

function optionOf(flag: Flag): Options {
  const { describe, choices } = flag;
  const type = flag.type === 'duration' || flag.type === 'size' ? 'string' : flag.type;
  return { type, describe, choices, defaultDescription: type === 'boolean' ? undefined : describeDefault(flag) };
}

function lastWord(name: string): string {
  return name.slice(name.lastIndexOf(' ') + 1);
}
