import { closeSync, fstatSync, openSync, readSync } from 'node:fs';
import { UsageError } from './usage-error.js';

export interface TextFile {
  /** The contents, with any byte order mark removed and line endings normalized to `\n`. */
  readonly text: string;
  readonly encoding: 'utf-8' | 'utf-16le' | 'utf-16be';
}

const maxBytes = 1024 * 1024;

/**
 * Reads a small file that a person wrote, in UTF-8 or in UTF-16 (the default of Windows PowerShell). Throws the
 * system's error if the file cannot be read, and {@link UsageError} if it is larger than 1 MiB or is not text. That
 * error begins with `source` and never quotes the file, which may contain a secret.
 */
export function readTextFile(path: string, source: string): TextFile {
  const bytes = readBounded(path);
  if (bytes === undefined) throw new UsageError(`${source} is larger than 1 MiB; check that it is the right file`);
  const encoding = detectEncoding(bytes);
  let text: string;
  try {
    text = new TextDecoder(encoding, { fatal: true }).decode(bytes);
  } catch {
    throw new UsageError(`${source} is not valid ${encoding.toUpperCase()}; save it as UTF-8 text`);
  }
  if (text.includes('\0')) throw new UsageError(`${source} contains NUL characters; save it as UTF-8 text`);
  return { text: text.replaceAll(/\r\n?/g, '\n'), encoding };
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

/** Without a byte order mark, UTF-16 is recognized by the zero byte of its first ASCII character. */
function detectEncoding([first, second]: Buffer): TextFile['encoding'] {
  if ((first === 0xff && second === 0xfe) || (first !== 0 && second === 0)) return 'utf-16le';
  if ((first === 0xfe && second === 0xff) || (first === 0 && second !== 0)) return 'utf-16be';
  return 'utf-8';
}
