import { tmpdir } from 'node:os';
import { expect } from 'vitest';
import { runClient } from '../src/cli.js';

/** An election timeout that is longer than any stall on a busy machine. */
export const steadyTimeout = '5000-6000';

/**
 * Raises the election timeout of running servers to prevent unexpected elections. Servers start with the default timeout
 * so that their first election is fast.
 */
export async function makeSteady(addresses: readonly string[], transport: 'tcp' | 'grpc'): Promise<void> {
  let said = '';
  const say = (text: string | Uint8Array): void => void (said += String(text));
  const code = await runClient(['configure', '--all', `election-timeout=${steadyTimeout}`], {
    env: { RAFT_PEERS: addresses.join(','), RAFT_TRANSPORT: transport, RAFT_TIMEOUT: '30000' },
    directory: tmpdir(),
    stdout: say,
    stderr: say,
  });
  expect({ code, said }).toMatchObject({ code: 0, said: expect.stringContaining(steadyTimeout) });
}
