import { startCommand } from '@raft/cli/internal';

/**
 * Rewrites `raft-server storage …` in a library's error message to match how this command was invoked, which the library
 * cannot know. Other messages are returned unchanged.
 */
export function withStartCommand(message: string): string {
  return message.replaceAll(/(?<=["`])raft-server(?= storage )/g, () => startCommand('raft-server'));
}
