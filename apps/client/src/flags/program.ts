import { commandFor } from '@raft/cli';

const start = { env: process.env, file: process.argv[1] ?? '', directory: process.cwd() };

/** The command that starts this program, for hints. */
export const program: string = commandFor('raft-client', start);
/** The command that starts a server, for hints. */
export const serverProgram: string = commandFor('raft-server', start);
/** The command that starts a local cluster, for hints. */
export const clusterProgram: string = commandFor('raft-cluster', start);
