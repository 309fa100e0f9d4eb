import { describe, expect, test } from 'vitest';
import { copyForLog, ownBytesFor } from '../../../src/util/reused-buffers.js';
import { watch } from '../support/outcome.js';
import { startBank } from './support.js';

test('a promise among the results stops the node, and its rejection is handled', async () => {
  const { clock, logged, node } = await startBank({
    apply: (entries) => entries.map(() => Promise.reject(new Error('too late'))),
  });
  const write = watch(node.proposeMany([1, 2]));
  await clock.settle();
  expect([write.end, logged('node_failed')]).toEqual(['RAFT_NODE_STOPPED', [expect.stringContaining('for loop')]]);
});

describe.each([8, 100, 5000])('a command of %i bytes', (length) => {
  const same = { encode: (bytes: Uint8Array) => bytes, decode: (bytes: Uint8Array) => bytes };

  test.each([
    ['no codec', undefined],
    ['a codec that returns views', same],
  ])('with %s shares no bytes with its caller or with the state', async (_, codec) => {
    const seen: number[] = [];
    const methods = {
      codec,
      apply: (entries: readonly { command: Uint8Array }[]) =>
        entries.map(({ command }) => {
          seen.push(command[0]!);
          new Uint8Array(command.buffer).fill(9);
        }),
    } as never;
    const { node, restart, run } = await startBank(methods);
    const reused = new Uint8Array(length + 1).subarray(1);
    for (const value of [1, 2]) {
      const write = node.propose(reused.fill(value) as never);
      reused.fill(8);
      await run(write);
    }
    await run((await restart(methods)).barrier());
    expect([seen[0], seen[1], seen[2]]).toEqual([1, 2, 1]);
  });

  test('in a session shares no bytes with its caller', async () => {
    const methods = {
      codec: undefined,
      apply: (entries: readonly { command: Uint8Array }[]) => entries.map(({ command }) => command.slice(0, 1)),
    } as never;
    const { node, run } = await startBank(methods);
    const session = { id: await run(node.registerSession()), sequence: 1 };
    const reused = new Uint8Array(length).fill(1);
    const write = node.propose(reused as never, { session });
    reused.fill(8);
    expect(await run(write)).toEqual(Uint8Array.of(1));
  });

  test.each([copyForLog, (bytes: Uint8Array) => ownBytesFor(undefined, bytes)])('is copied faithfully', (copy) => {
    const whole = new Uint8Array(length).fill(7);
    const view = Buffer.alloc(length + 3, 7).subarray(3);
    expect(new Uint8Array(copy(whole).buffer)).toEqual(whole);
    for (const each of [copy(view), copy(view.subarray(1)), copy(view)])
      expect([Buffer.isBuffer(each), each.byteOffset % 8, each.at(-1)]).toEqual([true, 0, 7]);

    const [kept, sent] = [copy(view), copy(view)];
    try {
      structuredClone(sent, { transfer: [sent.buffer as ArrayBuffer] });
    } catch (error) {
      // A buffer that several copies share cannot be transferred.
      expect(error).toMatchObject({ name: 'DataCloneError' });
    }
    expect(kept).toEqual(view);
  });
});
