import { readFileSync, writeFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { join } from 'node:path';

export const historySize = 1000;

const file = (): string => join(homedir(), '.raft_client_history');

/** Returns the lines of earlier prompts, the latest first. */
export function readHistory(): string[] {
  try {
    return readFileSync(file(), 'utf8').split('\n').filter(Boolean).toReversed();
  } catch {
    // The history file or the home directory does not exist.
    return [];
  }
}

/** Saves the history. It may contain stored values, so the file is readable only by its owner. */
export function writeHistory(latestFirst: readonly string[]): void {
  try {
    writeFileSync(
      file(),
      latestFirst
        .toReversed()
        .map((line) => `${line}\n`)
        .join(''),
      { mode: 0o600 },
    );
  } catch {
    // History is optional, so ignore write errors.
  }
}
