// A recorded directory maps each relative path to the file's gzipped bytes in base64, so that it can be stored as text.
// If a file ends with many zeros, as a preallocated segment does, they are left out, and a space and its size follow.
import { mkdirSync, readdirSync, readFileSync, truncateSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { gunzipSync, gzipSync } from 'node:zlib';

const block = Buffer.alloc(4096);

/** @type {(bytes: Buffer) => string} */
export function packFile(bytes) {
  let end = bytes.length;
  while (end >= block.length && block.equals(bytes.subarray(end - block.length, end))) end -= block.length;
  return gzipSync(bytes.subarray(0, end)).toString('base64') + (end < bytes.length ? ` ${bytes.length}` : '');
}

/** @type {(directory: string) => Record<string, string>} */
export function pack(directory) {
  const files = readdirSync(directory, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map((entry) => join(entry.parentPath, entry.name))
    .map((path) => [path.slice(directory.length + 1), packFile(readFileSync(path))]);
  return Object.fromEntries(files);
}

/** Returns the directory. @type {(files: Record<string, string>, directory: string) => string} */
export function unpack(files, directory) {
  for (const [name, packed] of Object.entries(files)) {
    const [content = '', size] = packed.split(' ');
    const path = join(directory, name);
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, gunzipSync(Buffer.from(content, 'base64')));
    if (size !== undefined) truncateSync(path, Number(size));
  }
  return directory;
}
