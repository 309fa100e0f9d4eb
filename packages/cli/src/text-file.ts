import { closeSync, fstatSync, openSync, readSync } from 'node:fs';
import { TextFileDecoder } from './text-decoder.js';
import { UsageError } from './usage-error.js';

export interface TextFile {
  /** The contents, with any byte order mark removed and line endings normalized to `\n`. */
  readonly text: string;
  readonly encoding: 'utf-8' | 'utf-16le' | 'utf-16be';
}

const maxBytes = 1024 * 1024;

/**
 * Reads a small file that a person wrote, in UTF-8, or in UTF-16 with a byte order mark. Throws the
 * system's error if the file cannot be read, and {@link UsageError} if it is larger than 1 MiB or is not text. That
 * error begins with `source` and never quotes the file, which may contain a secret.
 */
export function readTextFile(path: string, source: string): TextFile {
  const bytes = readBounded(path);
  if (bytes === undefined) throw new UsageError(`${source} is larger than 1 MiB; check that it is the right file`);
  const decoder = new TextFileDecoder((problem) => new UsageError(`${source} ${problem}`));
  const text = decoder.decode(bytes) + decoder.end();
  return { text, encoding: decoder.encoding };
}

/** Returns undefined if the file is too large. Pipes and devices report no size, so the read is bounded too. */
function readBounded(path: string): Buffer | undefined {
  const fd = openSync(path, 'r');
  try {
    if (fstatSync(fd).size > maxBytes) return undefined;
    const buffer = Buffer.allocUnsafe(maxBytes + 1);
    for (let length = 0; length <= maxBytes;) {
      const count = readSync(fd, buffer, length, buffer.length - length, null);
      if (count === 0) return buffer.subarray(0, length);
      length += count;
    }
    return undefined;
  } finally {
    closeSync(fd);
  }
}
