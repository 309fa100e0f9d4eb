import type { Logger } from '@raft/core';
import { readFlags } from '../../../apps/server/src/flags/flags.js';
import { startServer } from '../../../apps/server/src/node/compose.js';
import type { RunningServer } from '../../../apps/server/src/node/compose.js';
import { program, readOptions } from '../../../apps/server/src/node/options.js';

export interface TestServer extends RunningServer {
  /** Its log lines, each with its level. */
  readonly log: string[];
}

/** Starts what `raft-server` runs, in this process. */
export async function startNode(
  args: readonly string[],
  env: Readonly<Record<string, string>> = {},
): Promise<TestServer> {
  const values = await readFlags(program, args, env, '');
  if (typeof values === 'string') throw new Error('the command line asks only for a text');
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
