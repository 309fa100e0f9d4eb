import { escapeControls } from './escape.js';

/** The part of `process.stderr` that shows progress. */
export interface ProgressOutput {
  readonly isTTY?: boolean;
  readonly columns?: number;
  write(text: string): unknown;
}

/** A terminal line that is updated in place. */
export interface Progress {
  show(line: string): void;
  /** Call this before writing anything else to the terminal. */
  clear(): void;
}

/** Returns undefined if the output is not a terminal, so that files and pipes receive no progress lines. */
export function progressOn(output: ProgressOutput): Progress | undefined {
  if (output.isTTY !== true) return undefined;
  let isShown = false;
  return {
    show(line) {
      isShown = true;
      // Truncate the line, because a wrapped line cannot be overwritten. A terminal of unknown width reports 0 columns.
      output.write(`\r\u001b[K${escapeControls(line).slice(0, (output.columns || 80) - 1)}`);
    },
    clear() {
      if (isShown) output.write('\r\u001b[K');
      isShown = false;
    },
  };
}

/** Shows once per second that `what` is still pending, until the returned function is called. */
export function showWait(what: string, show: (line: string) => void): () => void {
  const begunAt = performance.now();
  const timer = setInterval(() => {
    show(`${what}: in progress for ${Math.round((performance.now() - begunAt) / 1000)} s`);
  }, 1000);
  return () => clearInterval(timer);
}
