import { completionScript } from '@raft/cli';
import type { Completion } from '@raft/cli';
import type { Program } from './flags.js';

const completionOf = ({ commands = [], flags }: Program): Completion => ({
  names: commands,
  flags: [...Object.keys(flags), 'help', 'version'],
});

/**
 * Returns what makes a shell complete the command lines of a program. `programs` are those of its commands that have
 * flags of their own. Throws a `UsageError` for an unknown shell.
 */
export function describeCompletion(
  shell: string | undefined,
  program: Program,
  programs: Readonly<Record<string, Program>> = {},
): string {
  const { names, flags } = completionOf(program);
  const commands = Object.fromEntries(Object.entries(programs).map(([name, one]) => [name, completionOf(one)]));
  const all = [...names, ...Object.keys(programs), 'completion'];
  return completionScript(shell, { [program.name]: { names: all, flags, commands } }).trimEnd();
}
