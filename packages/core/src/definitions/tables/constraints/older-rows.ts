import type { MachineHost } from '../../../node/machine/hosts.js';
import { pacer } from '../../../util/pacer.js';
import { attempt } from '../../../util/thrown.js';
import type { IndexedRows } from '../indexed-rows.js';
import { justAfter } from '../positions.js';
import { boundsOf } from '../range.js';
import { KnownProperties } from './known-properties.js';
import { validateRow } from './validation.js';

/** Reports the stored rows that their table's schema rejects. It runs in slices, while commands continue. */
export async function checkOlderRows(
  { rows, schema }: IndexedRows,
  host: MachineHost,
  hasEnded: () => boolean,
): Promise<void> {
  const pace = pacer(host.clock);
  for (const table of schema.tables.values()) {
    const { name, validator } = table;
    if (validator === undefined) continue;
    const { high, low } = boundsOf(table);
    let nextId = low;
    let first: Error | undefined;
    let count = 0;
    for (let pause: Promise<void> | undefined; ; pause = undefined) {
      for (const row of rows.peekRange(nextId, high)) {
        // A row that cannot be migrated is reported by the first call or snapshot that reads it.
        const state = attempt(() => row.state);
        const error =
          state && validateRow(schema.rows, validator, row.key, state, KnownProperties.of(schema.rows, state));
        if (error !== undefined) count++;
        first ??= error;
        if ((pause = pace()) === undefined) continue;
        nextId = justAfter(row.key);
        break;
      }
      if (pause === undefined) break;
      await pause;
      if (hasEnded()) return;
    }
    if (first !== undefined) host.rowsInvalid?.(name, count, first.message);
  }
}
