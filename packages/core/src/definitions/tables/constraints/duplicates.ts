import { pacer } from '../../../util/pacer.js';
import type { MachineHost } from '../../../node/machine/hosts.js';
import type { IndexEntries } from '../index-entries.js';
import { justAfter, keyIn, LAST, valueIn } from '../positions.js';
import { rangeOfValue } from '../range.js';
import type { IndexSchema } from '../schema.js';

// A unique index can have duplicates: rows that are older than the index, or that a leader without it has written. A member cannot
// reject those, so it reports the first pair.

/** Reports a duplicate of this position's value. */
export function checkArrival(host: MachineHost, index: IndexSchema, entries: IndexEntries, position: string): void {
  const { high, low } = rangeOfValue(index, valueIn(position));
  const [first, second] = entries.range(low, high);
  if (second !== undefined) report(host, index, first!, second);
}

/** Searches a finished index in slices, while writes continue. */
export async function searchDuplicates(
  host: MachineHost,
  index: IndexSchema,
  entries: IndexEntries,
  hasEnded: () => boolean,
): Promise<void> {
  const pace = pacer(host.clock);
  for (let from = ''; !hasEnded();) {
    let last: string | undefined;
    let pause: Promise<void> | undefined;
    for (const position of entries.range(from, LAST)) {
      if (last !== undefined && position.startsWith(`${valueIn(last)}!`)) return report(host, index, last, position);
      // The next slice begins with this position again, unless its row has moved by then.
      if (last !== undefined && (pause = pace()) !== undefined) {
        from = justAfter(last);
        break;
      }
      last = position;
    }
    if (pause === undefined) return;
    await pause;
  }
}

function report(host: MachineHost, { path }: IndexSchema, ...positions: string[]): void {
  const keys = positions.map((position) => JSON.stringify(keyIn(position))).join(' and ');
  host.indexFailed?.(
    `${path} duplicates`,
    `the rows ${keys} have the same value in the unique index ${path}; find fails for such a value until a command corrects or deletes all but one of its rows`,
  );
}
