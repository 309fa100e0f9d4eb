import { readFileSync, writeFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { escapeControls } from '@raft/cli/internal';

export const historySize = 1000;

const file = (): string => join(homedir(), '.raft_client_history');

/** Returns the lines of earlier prompts, the latest first. */
export function readHistory(): string[] {
  try {
    const lines = readFileSync(file(), 'utf8').split(/\r?\n/);
    // readline prints a recalled line as it is, and escaping it would change the command.
    return lines.filter((line) => line !== '' && escapeControls(line, '\t') === line).toReversed();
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
