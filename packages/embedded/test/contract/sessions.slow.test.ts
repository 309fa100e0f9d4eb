import type { Cluster } from '@raft/embedded';
import type { Client } from '@raft/service';
import { describe, expect, it } from 'vitest';
import { previousRelease } from '../../../../tests/support/releases.js';
import { modes } from './modes.js';
import { read } from './support.js';

const stateMachine = new URL('counter-machine.mjs', import.meta.url);

describe.each(modes({ alone: 'plain', long: `shared, thread, next to ${previousRelease}` }))('$name', ({ start }) => {
  it('kv and cluster.app keep writing, once and in order, after their sessions have expired', async () => {
    await using cluster = await start({ stateMachine });
    const { a, c } = cluster;
    const { app } = a as unknown as { app: Client<['add'], number, unknown, unknown> };
    await Promise.all([a.kv.set('key', 'before'), app.propose(['add'])]);
    const { sessionId } = a.kv;

    // The id of a session is a log index, so this ends them all, as an hour without contact would.
    const { node } = c.member as Cluster;
    await node.barrier();
    const { firstIndex, commitIndex } = node.status();
    await Promise.all(
      Array.from({ length: commitIndex - firstIndex + 1 }, (_, at) => node.closeSession(firstIndex + at)),
    );

    expect(await Promise.all([app.propose(['add']), app.propose(['add'])])).toEqual([2, 3]);
    await Promise.all([a.kv.set('key', 'first'), a.kv.set('key', 'second')]);
    expect([await read(a, 'key'), a.kv.sessionId! > sessionId!]).toEqual(['second', true]);
  });
});
