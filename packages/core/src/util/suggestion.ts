import { shellWord } from './shell-word.js';

/**
 * A log message that ends with a command for the operator. It is logged as the field `suggestion` too, so that a host
 * that knows how its commands are started, and how a client reaches the cluster, can print the complete command.
 */
export interface Suggestion {
  /** The text before the command. */
  readonly advice: string;
  readonly program: 'raft-client' | 'raft-server';
  /** Not quoted. */
  readonly args: readonly string[];
}

/** Returns the message. `command` replaces the bare command. */
export function describeSuggestion({ advice, program, args }: Suggestion, command?: string): string {
  return `${advice} "${command ?? [program, ...args.map((arg) => shellWord(arg))].join(' ')}"`;
}
