import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, describe, test } from 'vitest';
import type { StorageRecord } from '@raft/core';
import { fileStorage, inspectFileStorage } from '@raft/storage-file';
import { temporaryDirectory } from '../../../tests/support/cleanup.js';
import { contentOf, identity } from './support/model.js';

let root: string;
beforeEach(() => void (root = temporaryDirectory()));

/**
 * Appends two batches at a time in a child process, then kills it. Returns the index of the last acknowledged entry.
 * The child runs the compiled code in dist/.
 */
async function killedWhileAppending(directory: string, acknowledgements: number): Promise<number> {
  const entryPoint = new URL('../dist/index.js', import.meta.url).href;
  const script = `
    import { writeSync } from 'node:fs';
    import { fileStorage } from ${JSON.stringify(entryPoint)};
    const storage = fileStorage({ directory: ${JSON.stringify(directory)}, segmentBytes: 256 * 1024 });
    const { lastIndex } = await storage.open(${JSON.stringify(identity)});
    for (let index = lastIndex + 1; ; index += 2) {
      const append = (at) => storage.append({ entries: [{ index: at, term: 1, type: 1, data: new Uint8Array(900).fill(at) }] })
        .then(() => writeSync(1, at + '\\n'));
      await Promise.all([append(index), append(index + 1)]);
    }`;
  const child = spawn(process.execPath, ['--input-type=module', '-e', script], {
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  const ended = once(child, 'close');
  let output = '';
  let left = acknowledgements;
  child.stdout.on('data', (text: Buffer) => {
    output += text.toString();
    left -= text.toString().split('\n').length - 1;
    if (left <= 0) child.kill('SIGKILL');
  });
  await ended;
  const whole = output.slice(0, output.lastIndexOf('\n'));
  return Number(whole.slice(whole.lastIndexOf('\n') + 1));
}

async function lastIndexOf(directory: string): Promise<number> {
  const storage = fileStorage({ directory, segmentBytes: 256 * 1024 });
  try {
    const restored = await storage.open(identity);
    const { entries } = await contentOf(storage, restored);
    for (const text of entries) {
      const [index, , , data] = text.split(':');
      assert(Buffer.from(data!, 'base64').every((byte) => byte === Number(index) % 256));
    }
    return restored.lastIndex;
  } finally {
    await storage.close();
  }
}

async function recordOf(directory: string, index: number): Promise<StorageRecord> {
  const inspector = await inspectFileStorage({ directory });
  try {
    for await (const record of inspector.records())
      if (record.kind === 'entry' && record.index === index) return record;
    throw new Error(`no entry ${index}`);
  } finally {
    await inspector.close();
  }
}

describe('storage-file: a killed process', () => {
  test('loses no acknowledged entry, and corruption of the last one is not mistaken for a torn write', async () => {
    const directory = join(root, 'data');
    for (let round = 0; round < 5; round++) {
      const acknowledged = await killedWhileAppending(directory, 20 + round * 31);
      const { file, offset, size } = await recordOf(directory, acknowledged);
      const damages: ((bytes: Buffer) => unknown)[] = [
        (bytes) => (bytes[offset + 30]! ^= 1),
        (bytes) => bytes.fill(0, offset, offset + size + 8),
        // Zero everything from the frame header to the end of the file, as if the record had never been written.
        (bytes) => bytes.fill(0, offset - 48),
      ];
      for (const damage of damages) {
        const copy = join(root, 'copy');
        cpSync(directory, copy, { recursive: true });
        const bytes = readFileSync(join(copy, file));
        damage(bytes);
        writeFileSync(join(copy, file), bytes);
        await assert.rejects(lastIndexOf(copy), { code: 'RAFT_STORAGE_CORRUPT' });
        rmSync(copy, { recursive: true });
      }
      assert((await lastIndexOf(directory)) >= acknowledged);
    }
  });
});
