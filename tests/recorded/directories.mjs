// A recorded directory maps each relative path to the file's gzipped bytes in base64, so that it can be stored as text.
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { gunzipSync, gzipSync } from 'node:zlib';

/** @type {(directory: string) => Record<string, string>} */
export function pack(directory) {
  const files = readdirSync(directory, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map((entry) => join(entry.parentPath, entry.name))
    .map((path) => [path.slice(directory.length + 1), gzipSync(readFileSync(path)).toString('base64')]);
  return Object.fromEntries(files);
}

/** @type {(files: Record<string, string>, directory: string) => void} */
export function unpack(files, directory) {
  for (const [path, content] of Object.entries(files)) {
    mkdirSync(dirname(join(directory, path)), { recursive: true });
    writeFileSync(join(directory, path), gunzipSync(Buffer.from(content, 'base64')));
  }
}
