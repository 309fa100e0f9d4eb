import { expect, it, onTestFinished, vi } from 'vitest';
import type { Cluster } from '../src/index.js';
import { clusterToken, freePeers, start } from './support.js';

const MiB = 1024 * 1024;
const value = Buffer.alloc(MiB / 2);

/** Resolves with the error of the first rejected write, or with undefined after writing 32 MiB. */
async function fill({ kv }: Cluster): Promise<unknown> {
  try {
    for (let n = 0; n < 64; n++) await kv.set(`k${n}`, value, { timeoutMs: 30_000 });
    return undefined;
  } catch (error) {
    return error;
  }
}

it("limits the store to a quarter of the container's memory, and accepts writes again after deletes", async () => {
  const spy = vi.spyOn(process, 'constrainedMemory').mockReturnValue(64 * MiB);
  onTestFinished(() => spy.mockRestore());
  const cluster = await start();
  const message = expect.stringMatching(/\(1[34] of 16 MiB\).*maxMemoryBytes/) as string;
  expect(await fill(cluster)).toMatchObject({ code: 'RAFT_MEMORY_FULL', message });
  await cluster.kv.deletePrefix('k1');
  await cluster.kv.set('new', value);
});

it('enforces the lowest limit of any instance', async () => {
  const peers = await freePeers(2);
  const [large] = await Promise.all([
    start({ id: '1', peers, clusterToken }),
    start({ id: '2', peers, clusterToken, maxMemoryBytes: 16 * MiB }),
  ]);
  const message = expect.stringMatching(/^memory is full on node 2 .* of 16 MiB/) as string;
  expect(await fill(large)).toMatchObject({ code: 'RAFT_MEMORY_FULL', message });
});

it.each([512, Number.NaN])('rejects maxMemoryBytes %d', async (maxMemoryBytes) => {
  await expect(start({ maxMemoryBytes })).rejects.toThrow(`invalid maxMemoryBytes ${maxMemoryBytes}`);
});
