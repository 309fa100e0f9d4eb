import { plainValue } from '../spellings.js';
import type { NamedFile } from '../tls-flags.js';
import { UsageError } from '../usage-error.js';
import type { Flag, FlagTable } from './flag.js';

export type Environment = Readonly<Record<string, string | undefined>>;

/** The text of a flag, and where it was given: `--id`, `RAFT_ID`, or a line of the config file. */
export interface Setting {
  readonly text: string;
  readonly source: string;
  readonly origin: 'arguments' | 'environment' | 'file';
}

type Values<Table extends FlagTable> = { [Key in keyof Table]: ReturnType<Table[Key]['parse']> };

/**
 * A parsed command line, merged with the environment. Values are validated when they are read, so a variable that is
 * meant for another program, such as raft-client's RAFT_PEERS, does no harm where it is not used.
 */
export class CommandLine {
  readonly command: string | undefined;
  /** The positional arguments after the subcommand. */
  readonly words: readonly string[];
  /** The arguments after `--`. They are also the last of {@link words}. */
  readonly rest: readonly string[];
  readonly env: Environment;
  /** The flags that the command accepts. */
  readonly flags: readonly Flag[];
  /** Warnings about the config file. Unlike {@link warnings}, they are available even if a value is invalid. */
  readonly fileWarnings: readonly string[];
  readonly #settings: ReadonlyMap<string, Setting>;

  constructor(
    parts: Pick<CommandLine, 'command' | 'words' | 'rest' | 'env' | 'flags'>,
    settings: ReadonlyMap<string, Setting>,
    warnings: readonly string[] = [],
  ) {
    this.command = parts.command;
    this.words = parts.words;
    this.rest = parts.rest;
    this.env = parts.env;
    this.flags = parts.flags;
    this.#settings = settings;
    this.fileWarnings = warnings;
  }

  /** Returns the value of a flag, or its default. Throws {@link UsageError}. */
  get<T>(flag: Flag<T>): T {
    const given = this.raw(flag);
    if (given === undefined) return flag.default as T;
    if (flag.verbatim) return flag.parse(given, this.source(flag));
    const text = plainValue(given);
    if (text === '') throw new UsageError(`${this.source(flag)} is empty; set a value`);
    return flag.parse(text, this.source(flag));
  }

  /** Returns the values of all flags in a table, under the same keys. Throws {@link UsageError}. */
  read<Table extends FlagTable>(table: Table): Values<Table> {
    return Object.fromEntries(Object.entries(table).map(([key, flag]) => [key, this.get(flag)])) as Values<Table>;
  }

  /** Throws a {@link UsageError} that asks for `wanted` if the flag is missing. */
  require<T>(flag: Flag<T | undefined>, wanted: string): T {
    const value = this.get(flag);
    if (value === undefined) throw new UsageError(`--${flag.name} is required: specify ${wanted}`);
    return value;
  }

  /** Returns the path in a flag together with its source, for errors about the file. */
  file(flag: Flag<string | undefined>): NamedFile | undefined {
    const path = this.get(flag);
    return path === undefined ? undefined : { name: this.source(flag), path };
  }

  /** Returns the text of a flag exactly as it was given. */
  raw({ name }: Flag): string | undefined {
    return this.#settings.get(name)?.text;
  }

  source({ name }: Flag): string {
    return this.#settings.get(name)?.source ?? `--${name}`;
  }

  /** Whether the flag was given as an argument, rather than in the environment or a file. */
  hasArgument({ name }: Flag): boolean {
    return this.#settings.get(name)?.source === `--${name}`;
  }

  origin({ name }: Flag): Setting['origin'] | undefined {
    return this.#settings.get(name)?.origin;
  }

  /** Returns warnings about the settings in effect that may not mean what the user expects. */
  warnings(): string[] {
    const ofFlags = this.flags.flatMap((flag) => {
      const given = this.raw(flag);
      return given === undefined ? [] : (flag.warn?.(plainValue(given), this.source(flag)) ?? []);
    });
    return [...this.fileWarnings, ...ofFlags];
  }

  /** Adds settings of lower precedence, and warnings about their source. */
  withDefaults(settings: Iterable<readonly [string, Setting]>, warnings: readonly string[]): CommandLine {
    return new CommandLine(this, new Map([...settings, ...this.#settings]), [...this.fileWarnings, ...warnings]);
  }
}

/** Whether errors should be printed as JSON. This must work for a command line that cannot be parsed. */
export function wantsJson(args: readonly string[], env: Environment): boolean {
  const at = args.findIndex((arg) => /^--?output(=|$)/i.test(arg));
  const isOwn = at >= 0 && !args.slice(0, at).includes('--');
  const given = !isOwn ? env['RAFT_OUTPUT'] : (/=(.*)$/s.exec(args[at] ?? '')?.[1] ?? args[at + 1]);
  return plainValue(given ?? '').toLowerCase() === 'json';
}
