import { commandFor } from '@raft/kv/program';

/** How the user starts a program, judged by how this one was started. */
export function startCommand(name: 'raft-server' | 'raft-client'): string {
  return commandFor(name, { env: process.env, file: process.argv[1] ?? '', directory: process.cwd() });
}
