import { afterEach, expect, test } from 'vitest';
import { testCluster } from '../support/cluster.js';
import type { TestCluster } from '../support/cluster.js';
import { watch } from '../support/outcome.js';
import { recorder, textCodec } from '../support/recorder.js';
import type { Recorder } from '../support/recorder.js';

let cluster: TestCluster;
afterEach(() => cluster.end());

/** Applies one batch with the indexes 3 to 5, and returns the error that stops the node. */
async function failureOf(stateMachine: Recorder): Promise<Error | undefined> {
  cluster = testCluster({ ids: ['1'], options: { stateMachine } });
  const { node } = await cluster.elect();
  let failure: Error | undefined;
  node.on('fatal', ({ error }) => (failure = error));
  for (const command of ['a', 'b', 'c']) watch(node.propose(command));
  await cluster.clock.settle();
  return failure;
}

test.for([
  [4, 'at index 4'],
  [6, 'at an index from 3 to 5'],
  [undefined, 'at an index from 3 to 5'],
] as const)('an error with logIndex %s is reported %s', async ([logIndex, where]) => {
  const cause = Object.assign(new Error('cannot'), { logIndex });
  const failure = await failureOf(recorder(() => Promise.reject(cause)));
  expect(failure?.message).toBe(`node 1 stopped: applying the log failed ${where}: cannot`);
  expect(failure?.cause).toBe(cause);
});

test('a command that cannot be decoded is reported at its index', async () => {
  function decode(bytes: Uint8Array): string {
    if (textCodec.decode(bytes) === 'b') throw new Error('cannot');
    return textCodec.decode(bytes);
  }
  const failure = await failureOf({ ...recorder(), codec: { ...textCodec, decode } });
  expect(failure?.message).toBe('node 1 stopped: applying the log failed at index 4: cannot');
});
