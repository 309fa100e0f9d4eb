import { crc32 } from 'node:zlib';
import { StorageError } from '@raft/core';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { encodeDelete, encodeSet, KvStateMachine } from '../src/index.js';
import { Applier, chunksOf, collect, encodeStep, linesOf, someStep, ReferenceModel } from './support/machine.js';

/** Enough distinct keys that the tree has several levels and deletions merge its nodes. */
const wideKey = fc.nat(2000).map((n) => Uint8Array.of(n >> 8, n & 0xff));

describe('a snapshot', () => {
  it('captures the state at the time of the call, even with concurrent commands and snapshots', async () => {
    const batches = fc.array(fc.array(someStep(wideKey), { maxLength: 40 }), { minLength: 2, maxLength: 4 });
    const property = fc.property(fc.nat(1500), batches, async (size, later) => {
      const { machine, apply, model } = filled(size);
      const taken: { model: ReferenceModel; chunks: AsyncIterator<Uint8Array>; parts: Uint8Array[] }[] = [];
      for (const batch of later) {
        taken.push({ model: model.copy(), chunks: machine.snapshot()[Symbol.asyncIterator](), parts: [] });
        for (const step of batch) apply(step);
        // Runs of deletions empty and merge whole nodes that the snapshots share.
        if (batch.length > 20) for (let n = 0; n < 300; n++) apply({ type: 'delete', key: numbered(n) });
        for (const { chunks, parts } of taken) {
          const next = await chunks.next();
          if (next.done !== true) parts.push(next.value);
        }
      }
      for (const { model: then, chunks, parts } of taken) {
        for (let next = await chunks.next(); next.done !== true; next = await chunks.next()) parts.push(next.value);
        const restored = new KvStateMachine();
        await restored.restore(chunksOf(Buffer.concat(parts)));
        expect(linesOf(restored).join()).toBe(then.lines().join());
      }
      expect(linesOf(machine).join()).toBe(model.lines().join());
    });
    await fc.assert(property, { numRuns: 8 });
  });

  it('has the same bytes for the same state, whatever commands led to it', async () => {
    const [one, other] = ['x', 'y'].map((detour) => {
      const applier = new Applier();
      applier.apply(encodeSet(detour, '0'), encodeSet('a', '1'), encodeSet('b', '2'), encodeDelete(detour));
      return applier;
    }) as [Applier, Applier];
    expect((await collect(other.machine.snapshot())).equals(await collect(one.machine.snapshot()))).toBe(true);
  });

  it('is restored from chunks of any size and preserves revisions above 2^32', async () => {
    const applier = new Applier();
    applier.index = 2 ** 53 - 4;
    applier.apply(encodeSet('a', Buffer.alloc(100_000, 1)), encodeSet('b', ''), encodeSet('c', Buffer.alloc(70_000)));
    const bytes = await collect(applier.machine.snapshot());
    for (const chunkBytes of [1, 7, 9, 4096, 65_545, 65_546, bytes.length]) {
      const restored = new KvStateMachine();
      await restored.restore(chunksOf(bytes, chunkBytes));
      expect(linesOf(restored)).toEqual(linesOf(applier.machine));
    }
    expect(linesOf(applier.machine)[1]).toBe(`62@${2 ** 53 - 2}=`);
  });

  it('is written and restored in bounded chunks, and yields to the event loop after each', async () => {
    const applier = new Applier();
    for (let i = 0; i < 20_000; i++) applier.apply(encodeSet(`key-${i}`, Buffer.alloc(300, i)));
    const chunks: Uint8Array[] = [];
    let turns = 0;
    let timer = setImmediate(function count() {
      turns++;
      timer = setImmediate(count);
    });
    for await (const chunk of applier.machine.snapshot()) chunks.push(chunk);
    const turnsOfSnapshot = turns;
    const restored = new KvStateMachine();
    await restored.restore(chunksOf(Buffer.concat(chunks)));
    clearImmediate(timer);
    expect(restored.size).toBe(20_000);
    expect(chunks.length).toBeGreaterThan(90);
    expect(Math.max(...chunks.map((chunk) => chunk.length))).toBeLessThanOrEqual(64 * 1024 + 9);
    // There is no yield after the header or the last two chunks.
    expect(turnsOfSnapshot).toBeGreaterThanOrEqual(chunks.length - 3);
    expect(turns - turnsOfSnapshot).toBeGreaterThanOrEqual(chunks.length - 3);
  });
});

it('a restore releases the old state first, so that only one copy has to fit in memory', async () => {
  const bytes = await collect(source().machine.snapshot());
  const { machine } = source();
  const sizes: number[] = [];
  const watched = async function* (): AsyncGenerator<Uint8Array> {
    for (let at = 0; at < bytes.length; at += 10) {
      sizes.push(machine.size);
      yield bytes.subarray(at, at + 10);
    }
  };
  await machine.restore(watched());
  expect([new Set(sizes), machine.size]).toEqual([new Set([0]), 3]);
});

describe('an invalid snapshot', () => {
  it('is rejected if truncated at any byte, and leaves the store empty', async () => {
    const bytes = await collect(source().machine.snapshot());
    for (let end = 0; end < bytes.length; end++) await expectRejected(chunksOf(bytes.subarray(0, end), 64));
  });

  it('is rejected if corrupt at any byte, and leaves the store empty', async () => {
    const bytes = await collect(source().machine.snapshot());
    for (let at = 0; at < bytes.length; at++) {
      for (const flip of [0x01, 0x80, 0xff]) {
        const garbled = Buffer.from(bytes);
        garbled.writeUInt8(garbled.readUInt8(at) ^ flip, at);
        await expectRejected(chunksOf(garbled, 50));
      }
    }
  });

  it('is rejected if a block is missing, duplicated or out of order', async () => {
    const blocks: Buffer[] = [];
    const applier = new Applier();
    for (let i = 0; i < 3; i++) applier.apply(encodeSet(`k${i}`, Buffer.alloc(60_000, i)));
    for await (const chunk of applier.machine.snapshot()) blocks.push(Buffer.from(chunk));
    expect(blocks.length).toBe(5);
    for (let i = 0; i < blocks.length; i++) {
      await expectRejected(chunksOf(Buffer.concat(blocks.toSpliced(i, 1))));
      await expectRejected(chunksOf(Buffer.concat(blocks.toSpliced(i, 0, blocks[i]!))));
      const swapped = blocks.with(i, blocks[(i + 1) % 5]!).with((i + 1) % 5, blocks[i]!);
      await expectRejected(chunksOf(Buffer.concat(swapped)));
    }
    await expectRejected(chunksOf(Buffer.concat([...blocks, Buffer.alloc(1)])));
    await expectRejected(chunksOf(Buffer.concat([...blocks, ...blocks])));
  });

  // These snapshots have valid framing and checksums, as a buggy writer would produce.
  it.each([
    ['no header', [records(['a', '1']), end(1)], 'invalid header'],
    ['another format', [sealed(0, Buffer.from('raft.xx\x02')), end(0)], 'invalid header'],
    ['a later version', [sealed(0, Buffer.from('raft.kv\x08')), end(0)], 'unsupported format version 8'],
    ['keys out of order', [header(), records(['b', '1'], ['a', '2']), end(2)], 'keys are out of order'],
    ['a key twice', [header(), records(['a', '1']), records(['a', '1']), end(2)], 'keys are out of order'],
    ['an empty key', [header(), records(['', '1']), end(1)], 'keys are out of order'],
    ['fewer records than declared', [header(), records(['a', '1']), end(2)], 'does not match the 1 records read'],
    ['a record that is longer than its block', [header(), sealed(1, cutRecord()), end(1)], 'truncated record'],
    ['a block of an unknown kind', [header(), sealed(7, Buffer.alloc(3)), end(0)], 'unknown block kind 7'],
    ['two end blocks', [header(), end(0), end(0)], 'unexpected data after the end block'],
    ['no end block', [header(), records(['a', '1'])], 'truncated data'],
  ])('with %s is rejected with that reason', async (_, blocks, why) => {
    await expectRejected(chunksOf(chained(blocks)), why);
  });

  it('rejects with the error of a failing stream and leaves the store empty', async () => {
    const bytes = await collect(source().machine.snapshot());
    const failing = async function* (): AsyncGenerator<Uint8Array> {
      yield bytes.subarray(0, 60);
      throw new Error('the connection is lost');
    };
    const { machine } = source();
    await expect(machine.restore(failing())).rejects.toThrow('the connection is lost');
    expect(linesOf(machine)).toEqual([]);
  });

  it('with a 1 GiB block length is rejected immediately, and its stream is closed', async () => {
    let released = false;
    const endless = async function* (): AsyncGenerator<Uint8Array> {
      try {
        yield Buffer.from('00000040000000000000', 'hex');
        for (;;) yield Buffer.alloc(1024);
      } finally {
        released = true;
      }
    };
    await expectRejected(endless(), 'invalid block length 1073741824');
    expect(released).toBe(true);
  });
});

/** Fills a store with enough keys for a tree of two or three levels, and enough data for many snapshot chunks. */
function filled(size: number): {
  machine: KvStateMachine;
  model: ReferenceModel;
  apply: (step: Parameters<ReferenceModel['apply']>[0]) => void;
} {
  const applier = new Applier();
  const model = new ReferenceModel();
  const apply = (step: Parameters<ReferenceModel['apply']>[0]): void => {
    applier.apply(encodeStep(step));
    model.apply(step, applier.index);
  };
  for (let n = 0; n < size; n++) apply({ type: 'set', key: numbered((n * 7919) % 2001), value: Buffer.alloc(150, n) });
  return { machine: applier.machine, model, apply };
}

function numbered(n: number): Uint8Array {
  return Uint8Array.of(n >> 8, n & 0xff);
}

function source(): Applier {
  const applier = new Applier();
  applier.apply(
    encodeSet('a', 'one'),
    encodeSet('b', ''),
    encodeSet('x', 'y'),
    encodeDelete('x'),
    encodeSet('c', 'three'),
  );
  return applier;
}

async function expectRejected(chunks: AsyncIterable<Uint8Array>, why = ''): Promise<void> {
  const applier = new Applier();
  applier.apply(encodeSet('old', 'state'));
  const error: unknown = await applier.machine.restore(chunks).then(
    () => undefined,
    (error: unknown) => error,
  );
  expect(error).toBeInstanceOf(StorageError);
  expect((error as StorageError).code).toBe('RAFT_STORAGE_CORRUPT');
  expect((error as StorageError).message).toContain(why);
  expect(linesOf(applier.machine)).toEqual([]);
}

interface Body {
  readonly kind: number;
  readonly body: Buffer;
}

function sealed(kind: number, body: Buffer): Body {
  return { kind, body };
}

function header(): Body {
  return sealed(0, Buffer.from('raft.kv\x02'));
}

function end(count: number): Body {
  const body = Buffer.alloc(16);
  body.writeBigUInt64LE(BigInt(count));
  return sealed(2, body);
}

function records(...pairs: [string, string][]): Body {
  return sealed(1, Buffer.concat(pairs.map(([key, value]) => record(key, value))));
}

function record(key: string, value: string): Buffer {
  const sizes = Buffer.alloc(16);
  sizes.writeUInt32LE(key.length, 0);
  sizes.writeUInt32LE(value.length, 4);
  sizes.writeBigUInt64LE(1n, 8);
  return Buffer.concat([sizes, Buffer.from(key + value)]);
}

function cutRecord(): Buffer {
  return record('a', '12345').subarray(0, -1);
}

/** An independent implementation of the documented block format. */
function chained(blocks: readonly Body[]): Buffer {
  let crc = 0;
  return Buffer.concat(
    blocks.map(({ kind, body }) => {
      const head = Buffer.alloc(8);
      head.writeUInt32LE(body.length + 1, 0);
      crc = crc32(Buffer.concat([head.subarray(0, 4), Buffer.of(kind), body]), crc);
      head.writeUInt32LE(crc, 4);
      return Buffer.concat([head, Buffer.of(kind), body]);
    }),
  );
}
