import { InvalidArgumentError } from '../../../errors.js';
import type { MachineHosts } from '../../../node/machine/hosts.js';
import { tableOf } from '../../keyed/row-ids.js';
import { readObjects } from '../../keyed/snapshot.js';
import type { Model } from '../../model.js';
import { PackedRows } from './packed-rows.js';
import { isWorthPacking, MAX_RECORD_LENGTH, SAMPLE_INTERVAL } from './packing.js';

/** Reads the rows of a snapshot. */
export async function readRows(
  { format, rowEncoding, schema }: Model,
  chunks: AsyncIterable<Uint8Array>,
  hosts: MachineHosts,
): Promise<PackedRows> {
  const rows = new PackedRows();
  let [candidates, packs] = [0, false];
  await readObjects('defineTables', chunks, hosts.first?.clock, (id, bytes, record) => {
    if (schema!.tableOf(id) === undefined && rowEncoding !== undefined) hosts.first?.tableUnknown?.(tableOf(id));
    else if (schema!.tableOf(id) === undefined)
      throw new InvalidArgumentError(
        `cannot restore the snapshot: it has the table ${tableOf(id)}, which this definition lacks. If this is a rollback, return to the release that added the table, or add the table to this definition, which keeps its rows. To delete the rows, keep the table in this version, and add a version that drops it`,
      );
    if (bytes.length >= MAX_RECORD_LENGTH) rows.largeBytes += bytes.length;
    const isCandidate = format.text !== undefined && record.length <= MAX_RECORD_LENGTH;
    // The first sample also reveals a snapshot of another codec.
    if (isCandidate && candidates++ % SAMPLE_INTERVAL === 0)
      packs = isWorthPacking(record.length, id, format.decode(bytes) as object);
    if (isCandidate && packs) rows.loadRecord(id, record);
    else rows.load(id, format.decode(bytes) as object);
  });
  return rows;
}
