import { parseRowEntry, tableOf } from '@raft/core/internal';
import type { Catalog } from '../files/catalog.js';
import { startPacing } from './pace.js';
import { decode, type Selection } from './selection.js';
import { readSteps } from './steps.js';

/** Throws for a table that the archive has never had. A deploy can add a table, so the log may have one that no backup lists. */
export async function checkTables({ backups, directory, tableLists }: Catalog, selection: Selection): Promise<void> {
  const known = new Set([
    ...backups.flatMap(({ tables }) => Object.keys(tables)),
    ...tableLists.flatMap(({ names }) => names),
  ]);
  if (selection.knowsTables(known)) return;
  const newest = backups.at(-1)!;
  const encoding = selection.encodingOf(newest.version, newest.encoding);
  const pace = startPacing();
  for await (const steps of readSteps(directory, newest, {})) {
    for (const step of steps) {
      await pace();
      // The next backup has the tables of a new version.
      if (step.kind === 'switch') return;
      if (step.kind === 'command')
        for (const { id } of parseRowEntry(decode(encoding, step.data))?.writes ?? []) known.add(tableOf(id));
    }
    if (selection.knowsTables(known)) return;
  }
  selection.checkTables(known);
}
