import { describe, expect, it, vi } from 'vitest';
import { watch as follow } from './support/outcome.js';
import { startCluster } from './support/restartable-cluster.js';

vi.setConfig({ testTimeout: 30_000 });

describe('a quiet watch', () => {
  it('survives a rolling restart while other keys are written and deleted', async () => {
    const cluster = await startCluster(['1', '2', '3']);
    const [writer, reader] = [cluster.connect(), cluster.connect()];
    const from = (await writer.set('quiet/a', '1')).revision + 1;
    const watch = reader.watch({ prefix: 'quiet/' }, { from });
    const first = follow(watch[Symbol.asyncIterator]().next());
    await writer.set('other', 'v');
    const { revision } = await writer.delete('other');
    // Far less than the ten seconds for which the request may wait.
    await vi.waitFor(() => expect(watch.next).toBe(revision + 1), 4000);
    for (const id of ['1', '2', '3']) await cluster.restart(id, revision);
    const put = await writer.set('quiet/b', '2');
    await vi.waitFor(() => expect(first.code).not.toBe('pending'), 10_000);
    expect(first.error).toBeUndefined();
    expect(first.value?.value).toMatchObject({ type: 'put', revision: put.revision });
  });
});
