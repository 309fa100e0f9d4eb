import { ChannelError, TransferError } from '@raft/core';
import { describe, expect, it } from 'vitest';
import { snapshot } from '../src/commands/administer.js';
import type { AdministeredCluster } from '../src/commands/administer.js';
import { configure } from '../src/commands/configure.js';
import type { CommonOptions } from '../src/flags/options.js';
import { exitCodeOf } from '../src/output/exit-codes.js';

const options = { output: 'text', addresses: ['h:1'] } as unknown as CommonOptions;

function losing(delivered: 'no' | 'maybe'): AdministeredCluster {
  const lose = (): Promise<never> => Promise.reject(new ChannelError('RAFT_CHANNEL_LOST', 'lost', delivered));
  return { configure: lose, snapshot: lose } as unknown as AdministeredCluster;
}

describe('exit code 1 means that the request was not applied', () => {
  it('for a leadership transfer', () => {
    expect(exitCodeOf(new TransferError('refused'))).toBe(1);
    expect(exitCodeOf(new TransferError('not confirmed', { maybeDone: true }))).toBe(3);
  });

  it.each([
    ['no', { maxPending: 5 }, 1, 'was not changed'],
    ['maybe', { maxPending: 5 }, 3, 'may have been changed'],
    ['maybe', {}, 1, 'was not changed'],
  ] as const)('for configure, delivered: %s, changes: %j', async (delivered, changes, exitCode, text) => {
    const result = await configure({ server: 'h:1', changes }, losing(delivered), options);
    expect(result).toMatchObject({ exitCode, output: `h:1 ${text}: lost\n` });
  });

  it('for a snapshot', async () => {
    expect((await snapshot('h:1', losing('no'), options)).exitCode).toBe(1);
    expect((await snapshot('h:1', losing('maybe'), options)).exitCode).toBe(3);
  });
});
