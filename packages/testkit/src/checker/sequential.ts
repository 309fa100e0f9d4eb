import type { Operation } from './history.js';
import { describeOperation, isUnknown } from './history.js';
import { step } from './register.js';
import type { Value } from './register.js';

/** A write as the log records it. */
export interface Write {
  readonly index: number;
  readonly key: string;
  /** The value of the key from this index on; null: the key is absent. */
  readonly value: Value;
}

/** A call with its log index, or with a lower bound for the state that it reads. */
export interface PlacedOperation extends Operation {
  /** The log index of a write. Reads omit it. */
  readonly index?: number;
  /** A read must observe all writes up to this log index. Default: 0. */
  readonly atLeast?: number;
}

/**
 * Checks that reads from single replicas are sequentially consistent (Lamport 1979; thesis, section 6.4). All clients
 * observe the writes in log order, each client observes its own calls in program order, and a read that names a log
 * index observes at least that state. A client is the scope of this guarantee: one caller of `local` reads on one node,
 * or one caller of `atLeast` reads on any node. Returns one line per problem.
 */
export function checkSequential(history: readonly PlacedOperation[], writes: readonly Write[]): string[] {
  const keys = writesByKey(writes);
  const problems: string[] = [];
  /** The log index up to which each client has certainly observed the writes. */
  const seen = new Map<string, number>();
  for (const operation of history.toSorted((a, b) => a.call - b.call)) {
    if (isUnknown(operation) || operation.outcome === 'fail') continue;
    const before = seen.get(operation.client) ?? 0;
    if (operation.index !== undefined) {
      if (operation.index <= before)
        problems.push(
          `${describeOperation(operation)} took effect at index ${operation.index}, but the client had already observed index ${before}`,
        );
      seen.set(operation.client, Math.max(before, operation.index));
    } else if (operation.op === 'get') {
      const from = Math.max(before, operation.atLeast ?? 0);
      const observedIndex = firstMatchingIndex(operation, keys.get(operation.key) ?? [], from);
      if (observedIndex === undefined)
        problems.push(`${describeOperation(operation)} does not match the state at index ${from} or any later index`);
      seen.set(operation.client, observedIndex ?? from);
    }
  }
  return problems;
}

/** Groups the writes by key, each group in log order. */
export function writesByKey(writes: readonly Write[]): Map<string, Write[]> {
  const inLogOrder = writes.toSorted((a, b) => a.index - b.index);
  return Map.groupBy(inLogOrder, ({ key }) => key);
}

/** The lowest log index, not below `from`, at which the key had the value that was read. */
export function firstMatchingIndex(read: Operation, writes: readonly Write[], from: number): number | undefined {
  const past = writes.findLast((write) => write.index <= from);
  if (step(read, past?.value ?? null) !== undefined) return from;
  return writes.find((write) => write.index > from && step(read, write.value) !== undefined)?.index;
}
