import { splitSnapshot, writeSnapshot } from '@raft/service/internal';
import { describe, expect, it } from 'vitest';
import { digestOf } from '../src/app/snapshot.js';

async function* stream(parts: readonly string[]): AsyncGenerator<Uint8Array> {
  for (const part of parts) yield Buffer.from(part, 'latin1');
}
const source = (...parts: string[]) => ({ snapshot: () => stream(parts) });

async function text(chunks: AsyncIterable<Uint8Array>): Promise<string> {
  let all = '';
  for await (const chunk of chunks) all += Buffer.from(chunk).toString('latin1');
  return all;
}

describe('the snapshot of both state machines', () => {
  const stored = 'raft.app\x01\x02\0\0\0ab\x01\0\0\0c\0\0\0\0store';

  it('has a stable format', async () => {
    expect(await text(writeSnapshot(source('ab', '', 'c'), source('sto', 're')))).toBe(stored);
  });

  it('captures both states when the first chunk is requested', async () => {
    let state = 'old';
    const app = {
      async *snapshot() {
        yield Buffer.from(state);
      },
    };
    const chunks = writeSnapshot(app, { snapshot: () => stream([state]) });
    const first = chunks.next();
    state = 'new';
    await first;
    expect(await text(chunks)).toBe('old\0\0\0\0old');
  });

  it('is read with any chunk boundaries', async () => {
    for (let size = 1; size <= stored.length; size++) {
      const { app, store } = await splitSnapshot(stream(stored.match(new RegExp(`.{1,${size}}`, 'gs'))!));
      expect([await text(app!), await text(store)]).toEqual(['abc', 'store']);
    }
  });

  it('skips what the application does not read', async () => {
    const { app, store } = await splitSnapshot(stream([stored]));
    for await (const chunk of app!) if (chunk.length > 0) break;
    expect(await text(store)).toBe('store');
  });

  it('reports truncation as corruption', async () => {
    const { app } = await splitSnapshot(stream([stored.slice(0, 14)]));
    await expect(text(app!)).rejects.toMatchObject({ code: 'RAFT_STORAGE_CORRUPT' });
  });

  it('has a digest that covers both states and ignores chunk boundaries', async () => {
    const digest = await digestOf(source('ab'), source('c'));
    expect(await digestOf(source('a', 'b'), source('c'))).toBe(digest);
    expect(await digestOf(source('ax'), source('c'))).not.toBe(digest);
    expect(await digestOf(source('ab'), source('x'))).not.toBe(digest);
  });
});
