import { memoryStorage } from '@raft/storage-memory';
import { memoryNetwork } from '@raft/transport-memory';
import { expect, onTestFinished, test, vi } from 'vitest';
import { createNode, defineStateMachine } from '../../../src/index.js';

const counter = defineStateMachine({ initial: { n: 0 }, commands: { add: (state) => ++state.n }, queries: {} });

/** Adds up the sizes of the sets and maps that `work` iterates. */
async function iteratedBy(work: () => Promise<unknown>): Promise<number> {
  let total = 0;
  const spies = [Set.prototype, Map.prototype].flatMap((prototype) =>
    ([Symbol.iterator, 'entries', 'forEach', 'keys', 'values'] as const).map((name) => {
      const original = prototype[name] as () => unknown;
      function counting(this: Set<unknown>, ...args: []): unknown {
        total += this.size;
        return original.apply(this, args);
      }
      Reflect.set(prototype, name, counting);
      return () => Reflect.set(prototype, name, original);
    }),
  );
  try {
    await work();
    return total;
  } finally {
    for (const restore of spies) restore();
  }
}

// Only nodes on the system clock watch the heap, so this cannot use virtual time.
test.each(['one logger', 'a logger each'])(
  'starting and stopping a group does not visit the others, with %s',
  async (loggers) => {
    const transport = memoryNetwork().transport({ nodeId: '1' });
    await transport.start();
    const shared = vi.fn();
    let groups = 0;
    async function start() {
      const node = createNode({
        id: '1',
        groupId: `g${groups++}`,
        bootstrap: { 1: '1' },
        transport,
        storage: memoryStorage(),
        stateMachine: counter(),
        // No timer fires during the test.
        electionTimeoutMs: { min: 600_000, max: 900_000 },
        logger: loggers === 'one logger' ? shared : () => {},
      });
      onTestFinished(() => node.stop());
      await node.start();
      return node;
    }
    const OTHERS = 300;
    for (let n = 0; n < OTHERS; n++) await start();
    await new Promise(setImmediate);
    expect(await iteratedBy(async () => (await start()).stop())).toBeLessThan(OTHERS / 2);
  },
);
