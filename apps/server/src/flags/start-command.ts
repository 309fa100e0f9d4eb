import { startCommand } from '@raft/cli/internal';

/**
 * The libraries recommend `raft-server storage …` without knowing how this program was started. This only adapts their
 * wording: a message without that command is printed unchanged.
 */
export function withStartCommand(message: string): string {
  return message.replaceAll(/(?<=["`])raft-server(?= storage )/g, () => startCommand('raft-server'));
}
