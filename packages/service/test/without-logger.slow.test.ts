import { expect, it, onTestFinished, vi } from 'vitest';
import { connect } from '../src/index.js';
import { bank, closedAfterTest, startCluster } from './support.js';

function openMailbox(): never {
  throw new Error('the mailbox is full');
}

it.each([
  ['a listener', 'balance', openMailbox, undefined],
  ['an asynchronous listener', 'balance', () => new Promise(setImmediate).then(() => openMailbox()), undefined],
  ['onError', 'audit', () => {}, { onError: () => openMailbox() }],
] as const)('prints the error of %s with its stack', async (_, name, listener, options) => {
  const { nodes, reach } = await startCluster(() => bank(), { bootstrap: { 1: '1' } });
  const client = closedAfterTest(connect({ ...reach, stateMachine: bank }));
  for (const target of [nodes[0]!, client] as (typeof client)[]) {
    const printed = vi.spyOn(console, 'error').mockImplementation(() => {});
    onTestFinished(() => printed.mockRestore());
    const unsubscribe = target.subscribe([name, 'ada'] as never, listener, options);
    const record = expect.stringMatching(/\[callback_failed\] Error: the mailbox is full\s+at openMailbox/);
    await vi.waitFor(() => expect(printed).toHaveBeenCalledWith(record));
    unsubscribe();
    printed.mockRestore();
  }
});
