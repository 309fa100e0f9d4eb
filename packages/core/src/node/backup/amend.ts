import { InvalidArgumentError } from '../../errors.js';
import type { BackupOrigin } from '../api.js';
import { frameSnapshot } from '../snapshots/format/framing.js';
import { unframeSnapshot } from '../snapshots/format/unframing.js';
import { BackupCheck, encodeHeader } from './format.js';
import { encodeOrigin } from './origin.js';

/**
 * Copies a backup that does not list its release's tables, and adds that list. Only the operator can know it, and without it a
 * restore cannot tell a renamed table from the rows that a rollback has left behind. `open` is called twice.
 */
export async function* amendBackup(
  open: () => AsyncIterable<Uint8Array>,
  tables: readonly string[],
): AsyncGenerator<Uint8Array, void> {
  const check = new BackupCheck();
  for await (const chunk of open()) check.add(chunk);
  const header = check.finish();
  const { index: _index, bytes: _bytes, ...known } = check.describe();
  if (known.clusterId === undefined)
    throw new InvalidArgumentError(
      "cannot amend the backup: it was taken by a release without replicate: 'rows', so it needs no list",
    );
  if (known.tables !== undefined)
    throw new InvalidArgumentError(`cannot amend the backup: it already lists its tables (${known.tables.join(', ')})`);
  const origin = encodeOrigin({ ...(known as BackupOrigin), tables });
  let snapshotBytes = header.snapshotBytes + origin.length;
  const state = await unframeSnapshot(snapshotOf(open()), (block) => void (snapshotBytes -= block.length));
  yield encodeHeader({ ...header, snapshotBytes });
  yield* frameSnapshot([origin].values(), state);
}

async function* snapshotOf(backup: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
  const check = new BackupCheck();
  for await (const chunk of backup) yield check.add(chunk);
}
