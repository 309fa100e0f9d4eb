import type { Logger } from '@raft/core';
import { readFlags } from '../../../apps/server/src/flags/flags.js';
import { startServer } from '../../../apps/server/src/node/compose.js';
import type { RunningServer } from '../../../apps/server/src/node/compose.js';
import { program, readOptions } from '../../../apps/server/src/node/options.js';

export interface TestServer extends RunningServer {
  /** The server's log lines, as `level message`. */
  readonly log: string[];
}

/** Starts the equivalent of `raft-server` in this process. */
export async function startNode(
  args: readonly string[],
  env: Readonly<Record<string, string>> = {},
): Promise<TestServer> {
  const values = await readFlags(program, args, env, '');
  if (typeof values === 'string')
    throw new Error('the arguments request help or version output instead of starting a server');
  const log: string[] = [];
  const logger: Logger = (level, message) => void log.push(`${level} ${message}`);
  const server = await startServer({
    ...readOptions(values),
    version: 'test',
    logger,
    onFatal: (error) => void log.push(`fatal ${error.message}`),
  });
  return { ...server, log };
}
