import { systemClock } from '@raft/core';
import { describe, expect, it, vi } from 'vitest';
import { skipStalls } from '../../../tests/support/stall-free-clock.js';
import type { KvClient, WatchSelection } from '../src/index.js';
import { watch as follow } from './support/outcome.js';
import { startCluster } from './support/restartable-cluster.js';

skipStalls();

describe('a quiet watch', () => {
  it('survives a rolling restart while other keys are written and deleted', async () => {
    const cluster = await startCluster(['1', '2', '3']);
    const [writer, reader] = [cluster.connect(), cluster.connect()];
    const from = (await writer.set('quiet/a', '1')).revision + 1;
    const watch = reader.watch({ prefix: 'quiet/' }, { from });
    const first = follow(watch[Symbol.asyncIterator]().next());
    await writer.set('other', 'v');
    const { revision } = await writer.delete('other');
    const deletedAt = systemClock().now();
    await vi.waitFor(() => expect(watch.next).toBe(revision + 1));
    // Far less than the ten seconds for which the request may wait.
    expect(systemClock().now() - deletedAt).toBeLessThan(4000);
    for (const id of ['1', '2', '3']) await cluster.restart(id, revision);
    const put = await writer.set('quiet/b', '2');
    await vi.waitFor(() => expect(first.code).not.toBe('pending'));
    expect(first.error).toBeUndefined();
    expect(first.value?.value).toMatchObject({ type: 'put', revision: put.revision });
  });
});

describe('a watch that resumes before the start of the history', () => {
  type Write = (client: KvClient) => Promise<unknown>;
  const nothing: Write = async () => {};
  const set =
    (key: string): Write =>
    (client) =>
      client.set(key, 'new');
  const remove =
    (key: string): Write =>
    (client) =>
      client.delete(key);
  const prefix = { prefix: 'q/' };
  const gone = 'RAFT_HISTORY_GONE';

  it.each<[string, WatchSelection, inGap: Write, afterGap: Write, outcome: string]>([
    ['continues if only other keys changed', prefix, nothing, nothing, 'q/new'],
    ['continues if only a longer key changed', { key: 'q/new' }, set('q/newer'), nothing, 'q/new'],
    ['fails if its key changed', { key: 'q/a' }, set('q/a'), nothing, gone],
    ['fails if a key on a later page changed', prefix, set('q/z'), nothing, gone],
    ['fails if a key was deleted', prefix, remove('q/a'), nothing, gone],
    ['fails if a later write hides a missed one', prefix, set('q/a'), set('q/a'), gone],
    ['fails if a later deletion hides a missed write', prefix, set('q/a'), remove('q/a'), gone],
  ])('%s', async (_, select, inGap, afterGap, outcome) => {
    const cluster = await startCluster(['1']);
    const client = cluster.connect();
    // A transaction waits until the cluster tracks deletions.
    await client.increment('other');
    for (const key of ['q/a', 'q/b']) await client.set(key, Buffer.alloc(600_000));
    const from = (await client.delete('other')).revision + 1;
    await inGap(client);
    await cluster.restart('1', (await client.set('other', 'v')).revision);
    await afterGap(client);
    await client.set('q/new', 'v');
    const first = follow(client.watch(select, { from })[Symbol.asyncIterator]().next());
    await vi.waitFor(() => expect(first.settled).toBe(true));
    expect(first.value?.done === false ? Buffer.from(first.value.value.key).toString() : first.code).toBe(outcome);
  });
});
