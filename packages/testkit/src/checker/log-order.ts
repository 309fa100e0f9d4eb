import { describeOperation, isUnknown } from './history.js';
import type { PlacedOperation, Write } from './sequential.js';
import { firstMatchingIndex, writesByKey } from './sequential.js';

interface Finished {
  readonly return: number;
  /** Log index of the state that the call observed or produced. */
  readonly observedIndex: number;
}

/**
 * Checks a history for linearizability when the log gives the order of the writes: a write's `index` is its log index.
 * Each call must take effect after every call that returned before it began. Returns one line per problem. The check is
 * fast and suits any data: a key can stand for any result of a read, and `writes` lists the log index from which the
 * read returns each value.
 */
export function checkLogOrder(history: readonly PlacedOperation[], writes: readonly Write[]): string[] {
  const keys = writesByKey(writes);
  const finished: Finished[] = [];
  const problems: string[] = [];
  const calls = history
    .filter((operation) => (operation.index === undefined ? !isUnknown(operation) : operation.outcome !== 'fail'))
    .toSorted((a, b) => a.call - b.call);
  for (const operation of calls) {
    let before = 0;
    for (const one of finished) if (one.return < operation.call) before = Math.max(before, one.observedIndex);
    const { index } = operation;
    const observedIndex = index ?? firstMatchingIndex(operation, keys.get(operation.key) ?? [], before);
    const what = describeOperation(operation);
    if (index !== undefined && index <= before)
      problems.push(`${what} took effect at index ${index}, but an earlier call had already observed index ${before}`);
    if (observedIndex === undefined)
      problems.push(`${what} does not match the state at index ${before} or any later index`);
    else if (index === undefined && observedIndex >= firstCalledAfter(calls, operation.return as number))
      problems.push(
        `${what} observed the log up to index ${observedIndex}, which includes a write that began after it returned`,
      );
    if (!isUnknown(operation))
      finished.push({ return: operation.return as number, observedIndex: observedIndex ?? before });
  }
  return problems;
}

/** The lowest log index of the writes that began after a time. */
function firstCalledAfter(history: readonly PlacedOperation[], time: number): number {
  let first = Number.POSITIVE_INFINITY;
  for (const { call, index } of history) if (index !== undefined && call > time) first = Math.min(first, index);
  return first;
}
