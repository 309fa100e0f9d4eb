import { startCommand } from '@raft/cli/internal';

/** The libraries advise `raft-server storage …` without knowing how this program was started. */
export function withStartCommand(message: string): string {
  return message.replaceAll(/(?<=["`])raft-server(?= storage )/g, () => startCommand('raft-server'));
}
