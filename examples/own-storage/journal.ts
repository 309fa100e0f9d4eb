import { appendFile, mkdir, open, readFile, rename } from 'node:fs/promises';
import type { FileHandle } from 'node:fs/promises';
import { deserialize, serialize } from 'node:v8';
import type { Storage } from '@raft/core';
import { lockDirectory } from '@raft/storage-common';
import { journaledStorage } from '@raft/storage-memory';

/** Stores length-prefixed records in a single file. */
export function journalStorage(directory: string): Storage {
  const path = `${directory}/journal`;
  let file: FileHandle | undefined;
  let unlock: (() => Promise<void>) | undefined;
  return journaledStorage({
    async open() {
      await mkdir(directory, { recursive: true });
      unlock = await lockDirectory(directory, console.warn);
      await appendFile(path, ''); // Creates the file if it does not exist.
      return [...decode(await readFile(path))];
    },
    async append(record) {
      await file?.appendFile(encode(record));
      await file?.datasync();
    },
    async replace(record) {
      await file?.close();
      file = await open(`${path}.new`, 'w');
      await file.appendFile(encode(record));
      await file.sync();
      await rename(`${path}.new`, path);
      const parent = await open(directory);
      await parent.sync();
      await parent.close();
    },
    async close() {
      await file?.close();
      await unlock?.();
      file = unlock = undefined;
    },
  });
}

function encode(record: unknown): Buffer {
  const bytes = serialize(record);
  const length = Buffer.alloc(4);
  length.writeUInt32LE(bytes.length);
  return Buffer.concat([length, bytes]);
}

/** Skips a final record that was truncated by a crash. That is safe because it was never acknowledged. */
function* decode(journal: Buffer): Generator<unknown> {
  for (let start = 4, end; start <= journal.length; start = end + 4) {
    end = start + journal.readUInt32LE(start - 4);
    if (end <= journal.length) yield deserialize(journal.subarray(start, end));
  }
}
