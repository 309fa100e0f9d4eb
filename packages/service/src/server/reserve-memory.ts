import { RaftError } from '@raft/core';

export interface Memory {
  /**
   * Reserves memory and returns a function that releases it. Throws {@link RaftError} if the bytes do not fit. A higher
   * `priority` than the default of 0 may use more memory.
   */
  admit(bytes: number, priority?: number): () => void;
}

interface Commands {
  priorityAt(position: number): number;
  errorOf(thrown: unknown): RaftError;
  reject(position: number, error: RaftError): void;
}

/** Reserves the memory that each command of a batch may add, and returns the function that releases it. */
export function reserveMemory(
  memory: Memory,
  growthBytes: readonly number[],
  commands: Commands,
): (() => void) | undefined {
  let totalBytes = 0;
  for (const bytes of growthBytes) totalBytes += bytes;
  if (totalBytes === 0) return undefined;
  try {
    return memory.admit(totalBytes);
  } catch (error) {
    if (!(error instanceof RaftError)) throw error;
    return reserveEach(memory, growthBytes, commands, { bytes: totalBytes, error });
  }
}

/** Memory is nearly full, so admit the commands that still fit, as if each had been sent on its own. */
function reserveEach(
  memory: Memory,
  growthBytes: readonly number[],
  commands: Commands,
  total: { readonly bytes: number; readonly error: RaftError },
): () => void {
  const releases: (() => void)[] = [];
  // Errors are costly to create, so reuse one for every command of the same priority that is at least as large.
  const smallestRejected = new Map([[0, total]]);
  for (const [position, bytes] of growthBytes.entries()) {
    if (bytes === 0) continue;
    const priority = commands.priorityAt(position);
    const rejected = smallestRejected.get(priority);
    if (rejected !== undefined && bytes >= rejected.bytes) {
      commands.reject(position, rejected.error);
      continue;
    }
    try {
      releases.push(memory.admit(bytes, priority));
    } catch (thrown) {
      const error = commands.errorOf(thrown);
      smallestRejected.set(priority, { bytes, error });
      commands.reject(position, error);
    }
  }
  return () => {
    for (const release of releases) release();
  };
}
