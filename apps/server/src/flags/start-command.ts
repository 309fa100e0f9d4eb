import { commandFor } from '@raft/cli';

/** How the user starts a program, judged by how this one was started. */
export function startCommand(name: 'raft-server' | 'raft-client'): string {
  return commandFor(name, { env: process.env, file: process.argv[1] ?? '', directory: process.cwd() });
}

/** The libraries advise `raft-server storage …` without knowing how this program was started. */
export function withStartCommand(message: string): string {
  return message.replaceAll(/(?<=["`])raft-server(?= storage )/g, () => startCommand('raft-server'));
}
