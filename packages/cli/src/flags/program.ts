import type { Flag, FlagTable } from './flag.js';

/** The declaration of a command line. */
export interface Program {
  readonly name: 'raft-client' | 'raft-cluster' | 'raft-server' | `raft-server ${string}`;
  /** The text after the name in the first line of `--help`. */
  readonly usage: string;
  readonly describe: string;
  /** The flags that all subcommands accept, by their heading in `--help`. */
  readonly groups: Readonly<Record<string, FlagTable>>;
  /** The prefix of the flags' environment variables. */
  readonly envPrefix: string;
  /** Only the flags in `groups` have environment variables. Subcommand flags have none. */
  readonly sharedEnvOnly?: true;
  readonly epilogue: string;
  readonly commands?: Readonly<Record<string, Subcommand>>;
  /** A flag that may name the subcommand instead of the first positional argument. */
  readonly commandFlag?: Flag;
  /** Subcommands that share no flags with this program and are parsed separately. Listed in help and completion. */
  readonly programs?: readonly Program[];
}

export interface Subcommand {
  /** The text after the name in `--help`. */
  readonly usage?: string;
  readonly describe: string;
  /** More text for the subcommand's own help. */
  readonly details?: string;
  /** The positional arguments, in order. Each may be given as a flag instead. */
  readonly operands?: readonly Flag[];
  /** Present if any number of positional arguments may follow. Shell completion offers these words. */
  readonly words?: readonly string[];
  readonly flags?: readonly Flag[];
  /** The only flags of the program that affect this subcommand. The others are accepted, but not shown in its help. */
  readonly uses?: readonly Flag[];
}

/** Returns the flags of the program and of the given subcommands, each name once. */
export function flagsOf(
  program: Program,
  commands: readonly Subcommand[] = Object.values(program.commands ?? {}),
): Flag[] {
  const flags = [
    ...Object.values(program.groups).flatMap((table) => Object.values(table)),
    ...commands.flatMap(({ operands = [], flags = [] }) => [...operands, ...flags]),
  ];
  return [...new Map(flags.map((flag) => [flag.name, flag])).values()];
}

export function variableOf(program: Program, name: string): string {
  return `${program.envPrefix}${name.toUpperCase().replaceAll('-', '_')}`;
}
