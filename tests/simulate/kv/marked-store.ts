import type { Applied, LogIndex } from '@raft/core';
import { joined } from '@raft/core/internal';
import { KvStateMachine } from '@raft/kv';
import { digest } from '../../../packages/testkit/src/simulator/shared/trace.js';

/**
 * A key-value store with one more byte of state, which snapshots and digests cover but clients never see. Members can
 * therefore differ while all checks of results and histories stay in force.
 */
export class MarkedStore extends KvStateMachine {
  readonly hasIsolatedSnapshots = true;
  mark = 0;
  /** Returns the mark that the command at this index sets, if any. */
  markAt: ((index: LogIndex) => number | undefined) | undefined;

  override apply(entries: readonly Applied<Uint8Array>[]): ReturnType<KvStateMachine['apply']> {
    for (const { index } of entries) this.mark = this.markAt?.(index) ?? this.mark;
    return super.apply(entries);
  }

  /** Uses the simulator's hash, like the nodes' checks. */
  override get digest(): () => Promise<string> {
    return async () => {
      const chunks: Uint8Array[] = [];
      for await (const chunk of this.snapshot()) chunks.push(chunk);
      return digest(withoutHistory(joined(chunks))).toString(16);
    };
  }

  override snapshot(): AsyncGenerator<Uint8Array> {
    return withMark(this.mark, super.snapshot());
  }

  override restore(chunks: AsyncIterable<Uint8Array>): Promise<void> {
    return super.restore(this.#takeMark(chunks));
  }

  async *#takeMark(chunks: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
    let mark: number | undefined;
    for await (const chunk of chunks) {
      const start = mark === undefined ? 1 : 0;
      mark ??= chunk[0];
      this.mark = mark ?? 0;
      yield chunk.subarray(start);
    }
  }
}

/** The kinds of snapshot blocks that hold the watch history. */
const historyKinds = new Set([5, 6]);

/** Returns the mark and the contents of the other blocks. The history's length differs between correct replicas. */
function withoutHistory(snapshot: Uint8Array): Uint8Array {
  const view = new DataView(snapshot.buffer, snapshot.byteOffset, snapshot.byteLength);
  const parts = [snapshot.subarray(0, 1)];
  for (let at = 1; at < snapshot.length;) {
    // A block has its length, a checksum, and a body that starts with its kind.
    const end = at + 8 + view.getUint32(at, true);
    if (!historyKinds.has(snapshot[at + 8]!)) parts.push(snapshot.subarray(at + 9, end));
    at = end;
  }
  return joined(parts);
}

async function* withMark(mark: number, chunks: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
  const prefix = [Uint8Array.of(mark)];
  for await (const chunk of chunks) yield joined([...prefix.splice(0), chunk]);
}

export function createHash(): { update(bytes: Uint8Array): void; digest(): string } {
  const all: Uint8Array[] = [];
  return { update: (bytes) => void all.push(bytes.slice()), digest: () => digest(joined(all)).toString(16) };
}
