import type { Completion, Completions } from '@raft/cli';
import { commonFlags } from './flags.js';
import { memberActions } from './members-request.js';
import { commands } from './request.js';

const ofCommands: Readonly<Record<string, Completion>> = Object.fromEntries(
  Object.entries(commands).map(([name, { flags }]) => [
    name,
    { names: name === 'members' ? memberActions : [], flags: [...flags, ...commonFlags] },
  ]),
);

/** What a shell or the prompt completes. */
export const completions: Completions = {
  names: [...Object.keys(commands), 'completion'],
  flags: [...commonFlags, 'help', 'version'],
  commands: ofCommands,
};
