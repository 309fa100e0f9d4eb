import { fstatSync, writeSync } from 'node:fs';
import type { Writable } from 'node:stream';
import { escapeControls } from './escape.js';

/** Standard output, with error handling for closed pipes and full disks. */
export interface Output {
  /** Resolves when the text is written. Rejects with an {@link OutputError} after the first failed write. */
  write(text: string | Uint8Array): Promise<void>;
}

/** The program's output cannot be written. */
export class OutputError extends Error {
  override readonly name = 'OutputError';
  /** The reader closed the pipe, as `head` does. This is reported only through the exit code. */
  readonly isReaderGone: boolean;

  constructor(cause: NodeJS.ErrnoException) {
    super(`cannot write output (${cause.code ?? cause.message})`, { cause });
    this.isReaderGone = cause.code === 'EPIPE';
  }
}

/** Writes to `stream`: stdout, or its replacement in a test. */
export function outputTo(stream: Writable & { readonly fd?: number }): Output {
  const isFile = stream.fd !== undefined && fstatSync(stream.fd).isFile();
  const file = isFile ? stream.fd : undefined;
  let failure: OutputError | undefined;
  // Without a listener the error would end the program with a stack trace.
  stream.on('error', (error) => void (failure ??= new OutputError(error)));
  return {
    async write(text) {
      if (failure !== undefined) throw failure;
      try {
        await (file === undefined ? writeTo(stream, text) : writeAll(file, Buffer.from(text)));
      } catch (error) {
        throw (failure ??= new OutputError(error as NodeJS.ErrnoException));
      }
    },
  };
}

/**
 * Like {@link outputTo}, but escapes control characters other than line feeds and tabs. Text is always escaped, because
 * a pipe often ends at a terminal. Bytes are data, which only a terminal does not receive unchanged.
 */
export function escapedOutputTo(stream: Writable & { readonly fd?: number; readonly isTTY?: boolean }): Output {
  const output = outputTo(stream);
  return {
    async write(data) {
      if (typeof data !== 'string' && stream.isTTY !== true) return output.write(data);
      // Decoding also replaces invalid bytes, which an 8-bit terminal would take for C1 controls.
      return output.write(escapeControls(typeof data === 'string' ? data : Buffer.from(data).toString(), '\n\t'));
    },
  };
}

async function writeTo(stream: Writable, text: string | Uint8Array): Promise<void> {
  return new Promise((resolve, reject) => {
    stream.write(text, (error) => (error ? reject(error) : resolve()));
  });
}

/**
 * Writes in a loop: a full disk accepts a part of the bytes without an error and rejects only the next write, and a
 * stream does not check how much was written.
 */
function writeAll(file: number, bytes: Uint8Array): void {
  for (let at = 0; at < bytes.length;) at += writeSync(file, bytes, at);
}
