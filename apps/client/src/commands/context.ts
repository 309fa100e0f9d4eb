import type { Environment } from '@raft/cli/internal';

/** The process environment, which tests can replace. */
export interface ProgramContext {
  readonly env: Environment;
  /** The working directory, in which `raft-cluster` may have left its state. */
  readonly directory: string;
  /** Resolves when the output is written. Rejects with an {@link OutputError}. */
  stdout(output: string | Uint8Array): void | Promise<void>;
  stderr(line: string): void;
  /** Returns a signal that aborts on Ctrl-C. After this call, Ctrl-C no longer terminates the process. */
  interrupted?(): AbortSignal;
  /** The interactive prompt owns stdin, so a command must not read it. */
  readonly isPrompt?: boolean;
  /** Shows a progress line. Absent if stderr is not a terminal. */
  progress?(line: string): void;
}

export interface CommandContext extends ProgramContext {
  /** Prints a human-readable notice to stderr. */
  note(text: string): void;
  /** Like `note`, but also reported with JSON output. */
  warn(text: string): void;
}
