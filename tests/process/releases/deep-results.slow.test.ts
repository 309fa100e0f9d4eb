// The built-in codecs of 73de5d2c recurse, so its members stop if they have to apply a result that is too deep for their stack.
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import * as current from '@raft/core';
import { memoryStorage } from '@raft/storage-memory';
import { memoryNetwork } from '@raft/transport-memory';
import { knowsCommit } from '../../../scripts/earlier.mjs';
import { builtRelease } from '../../support/releases.js';
import { virtualClock } from '../../support/virtual-clock.js';

type Core = typeof current;

const COMMIT = '73de5d2c';
const LIMIT = 1600;
const earlier: Core | undefined = knowsCommit(COMMIT)
  ? createRequire(import.meta.url)(join(await builtRelease(COMMIT), 'packages/core/dist/index.js'))
  : undefined;

const shapes = {
  arrays: (inner: unknown) => [inner],
  objects: (inner: unknown) => ({ inner }),
  // These need the most stack per level.
  maps: (inner: unknown) => new Map([[1, inner]]),
};

const define = (core: Core) =>
  core.defineTables({
    version: 1,
    replicate: 'rows',
    codec: core.structuredCodec(),
    tables: { results: core.table<{ levels: number }>() },
    commands: {
      nest(db, shape: keyof typeof shapes, levels: number) {
        db.results.set(shape, { levels });
        return Array.from({ length: levels }).reduce(shapes[shape], 1);
      },
    },
    queries: { levels: (db, shape: string) => db.results.get(shape)?.levels },
  });

async function startCluster(leader: Core, others: Core) {
  const clock = virtualClock({ holdDeferred: true });
  const random = current.seededRandom(1);
  const network = memoryNetwork({ clock, random });
  async function run<T>(call: Promise<T>): Promise<T> {
    let isDone = false;
    call.finally(() => (isDone = true)).catch(() => {});
    await clock.until(() => isDone, 'the call ends', 60_000);
    return call;
  }
  const nodes: current.RaftNode<unknown, unknown, unknown, unknown>[] = [];
  for (const [at, core] of [leader, others, others].entries()) {
    const id = String(at + 1);
    const transport = network.transport({ nodeId: id });
    await transport.start();
    const node = core.createNode({
      id,
      bootstrap: { 1: '1', 2: '2', 3: '3' },
      transport,
      storage: memoryStorage(),
      stateMachine: define(core)(),
      priority: at === 0 ? 1 : 0,
      clock,
      random,
      logger() {},
    });
    onTestFinished(() => run(node.stop().then(() => transport.close())));
    await run(node.start());
    nodes.push(node);
  }
  await clock.until(() => nodes[0]!.status().role === 'leader', 'node 1 leads', 60_000);
  const session = await run(nodes[0]!.openSession());
  return {
    nest: (shape: string, levels: number) => run(session.propose(['nest', shape, levels])),
    levelsOnFollower: (shape: string) => run(nodes[1]!.read(['levels', shape])),
  };
}

// A shallow clone lacks the commit.
test.skipIf(earlier === undefined)(`followers on ${COMMIT} apply every result that this release logs`, async () => {
  const t = await startCluster(current, earlier!);
  for (const shape of Object.keys(shapes)) {
    await t.nest(shape, LIMIT);
    for (const levels of [LIMIT + 1, 20_000])
      await expect(t.nest(shape, levels).then(() => 'applied')).rejects.toThrow(`more than ${LIMIT} levels`);
    expect(await t.levelsOnFollower(shape)).toBe(LIMIT);
  }
});

test.skipIf(earlier === undefined)(`this release applies a deeper result that ${COMMIT} has logged`, async () => {
  const t = await startCluster(earlier!, current);
  await t.nest('arrays', LIMIT + 100);
  expect(await t.levelsOnFollower('arrays')).toBe(LIMIT + 100);
});
