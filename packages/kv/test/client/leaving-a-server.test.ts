import { describe, expect, it } from 'vitest';
import { watch } from '../support/outcome.js';
import { start } from '../support/routed-client.js';

describe('a remote client', () => {
  it('is redirected when the server that holds its read loses its leader', async () => {
    const { client, network, follower, time, run } = await start('remote');
    await run(client.get('k'));
    network.block(({ from, to }) => from === follower.id || to === follower.id);
    const read = watch(client.get('k', { timeoutMs: 30_000 }));
    await time.advance(1500);
    expect([read.settled, read.error]).toEqual([true, undefined]);
  });

  it('moves a waiting write to the server that another call has failed over to', async () => {
    const { client, leader, silent, time, run } = await start('remote');
    await run(client.set('k', 'v'));
    silent.add(leader.id);
    const write = watch(client.set('k', 'w'));
    watch(client.get('k', { timeoutMs: 1000 }));
    await time.advance(1500);
    expect([write.settled, write.error]).toEqual([true, undefined]);
  });
});
