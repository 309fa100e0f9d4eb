import type { LockContext } from './lock.js';
import type { StreamContext } from './watch.js';

export interface CommandContext extends StreamContext, LockContext {
  readonly stdout: (output: string | Uint8Array) => void | Promise<void>;
  stderr(line: string): void;
  readonly isPrompt?: boolean;
  /** Prints a human-readable notice to stderr. */
  note(text: string): void;
  /** Like `note`, but also reported with JSON output. */
  warn(text: string): void;
  progress?(line: string): void;
}
