import { expect } from 'vitest';
import { readFlags } from '../../../apps/server/src/flags/flags.js';
import { program, readStorageOptions } from '../../../apps/server/src/storage/options.js';
import { runStorage } from '../../../apps/server/src/storage/run.js';

/** Runs `raft-server storage`, expects it to succeed, and returns its output. */
export async function storage(...args: string[]): Promise<string> {
  const given = await readFlags(program, args, {}, '');
  if (typeof given === 'string') throw new Error('unexpected help output');
  const lines: string[] = [];
  expect(await runStorage(readStorageOptions(given, 'now'), (line) => void lines.push(line))).toBe(0);
  return lines.join('\n');
}
