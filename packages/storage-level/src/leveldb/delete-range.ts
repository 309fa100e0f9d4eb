import { realTime } from '@raft/core/internal';

/** An inclusive range of consecutively numbered entry or chunk keys. */
export interface NumberedKeys {
  readonly key: (number: number) => Buffer;
  readonly from: number;
  readonly to: number;
}

/** The number of deletions to encode before yielding to the event loop. */
const deletionsPerYield = 2000;

/** Adds the deletion of each key to `batch`. LevelDB cannot delete a range in one operation. */
export async function deleteRange(
  batch: { del(key: Buffer): unknown },
  { key, from, to }: NumberedKeys,
): Promise<void> {
  for (let number = from; number <= to; number++) {
    batch.del(key(number));
    if ((number - from + 1) % deletionsPerYield === 0)
      await new Promise<void>((resolve) => realTime.setImmediate(resolve));
  }
}
