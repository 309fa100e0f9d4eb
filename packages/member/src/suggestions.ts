import type { Address, Logger } from '@raft/core';
import { describeSuggestion, shellWord } from '@raft/core/internal';
import type { Suggestion } from '@raft/core/internal';

/** How an operator runs the commands that log messages suggest. */
export interface CommandStyle {
  /** The value of `--transport`. */
  readonly transport: string;
  readonly tlsFlags: readonly string[];
  /** Returns the command that starts a program, such as `npx raft-client`. Default: its name. */
  readonly start?: (program: Suggestion['program']) => string;
  /** Quotes one argument. Default: for a POSIX shell. */
  readonly quote?: (text: string) => string;
}

/**
 * Returns a logger that prints a {@link Suggestion} so that the command works as printed. `others` are the known
 * addresses of the other members.
 */
export function renderingSuggestions(
  logger: Logger,
  { transport, tlsFlags, start = (program) => program, quote = shellWord }: CommandStyle,
  others: readonly Address[],
  own: () => Address,
): Logger {
  const clientFlags = ({ args }: Suggestion): string[] => {
    // This node comes last, because it may not be a member yet. It can never add itself.
    const servers = others.length === 0 && args[1] === 'add' ? ['MEMBER_ADDRESS'] : [...others, own()];
    return ['--transport', transport, '--peers', servers.join(','), ...tlsFlags];
  };
  return (level, message, all) => {
    const { suggestion, ...fields } = (all ?? {}) as { readonly suggestion?: Suggestion };
    if (suggestion === undefined) return logger(level, message, all && fields);
    const args = [...suggestion.args, ...(suggestion.program === 'raft-client' ? clientFlags(suggestion) : [])];
    const command = [start(suggestion.program), ...args.map((arg) => quote(arg))].join(' ');
    return logger(level, describeSuggestion(suggestion, command), fields);
  };
}
