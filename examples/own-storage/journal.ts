import { appendFile, mkdir, open, readFile, rename } from 'node:fs/promises';
import type { FileHandle } from 'node:fs/promises';
import { deserialize, serialize } from 'node:v8';
import type { Storage } from '@raft/core';
import { lockDirectory } from '@raft/storage-common';
import { journaledStorage } from '@raft/storage-memory';

/** Records in a file, each after its length. */
export function journalStorage(directory: string): Storage {
  const path = `${directory}/journal`;
  let file: FileHandle | undefined;
  let unlock: (() => Promise<void>) | undefined;
  return journaledStorage({
    async open() {
      await mkdir(directory, { recursive: true });
      unlock = await lockDirectory(directory, console.warn);
      await appendFile(path, ''); // makes it if it is not there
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

/** Leaves out a last record that a crash has cut off: nobody was told that it is durable. */
function* decode(journal: Buffer): Generator<unknown> {
  for (let start = 4, end; start <= journal.length; start = end + 4) {
    end = start + journal.readUInt32LE(start - 4);
    if (end <= journal.length) yield deserialize(journal.subarray(start, end));
  }
}
