import { tmpdir } from 'node:os';
import { expect } from 'vitest';
import { runClient } from '../src/cli.js';

/** Longer than a busy machine lets a process stand still. */
export const steadyTimeout = '5000-6000';

/**
 * Keeps running servers from elections that no test has asked for. They start with a short election timeout, as their
 * first election would take this long otherwise.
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
