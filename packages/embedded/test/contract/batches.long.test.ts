import type { Client } from '@raft/service';
import { describe, expect, it } from 'vitest';
import { type Instance, longModes } from './modes.js';

const appOf = (instance: Instance) =>
  (instance as Instance & { app: Client<['addPadded', number], string, never, never> }).app;

describe.each(longModes('shared', 'thread, with rows'))('$name', ({ start }) => {
  it('returns the results of concurrent commands in order, even if they suddenly become large', async () => {
    await using cluster = await start({ stateMachine: new URL('counter-machine.mjs', import.meta.url) });
    let count = 0;
    for (const instance of [cluster.a, cluster.b]) {
      // The last results together exceed the 32 MiB that the session table keeps.
      for (const length of [0, 0, 0, 2 ** 20]) {
        const propose = () => appOf(instance).propose(['addPadded', length], { timeoutMs: 60_000 });
        const results = await Promise.all(Array.from({ length: 40 }, propose));
        expect(results.map(Number)).toEqual(results.map(() => ++count));
      }
    }
  });
});
