// Moves a large WAL into the database file in a worker thread, while the main thread keeps writing.
import { once } from 'node:events';
import { fsyncSync } from 'node:fs';
import { DatabaseSync } from 'node:sqlite';
import { Worker, workerData } from 'node:worker_threads';

/** The main thread checkpoints the WAL when it has this many pages. */
export const CHECKPOINT_PAGES = 1000;
const MAX_PASSES = 10;

/**
 * Before SQLite 3.51.3, a checkpoint that starts while another thread's commit resets the WAL can corrupt the database
 * (https://sqlite.org/wal.html#the_wal_reset_bug). Every pass of the worker thread could hit that race.
 */
export function hasWalResetBug(connection: DatabaseSync): boolean {
  const { version } = connection.prepare('SELECT sqlite_version() AS version').get()!;
  return String(version).localeCompare('3.51.3', 'en', { numeric: true }) < 0;
}

export async function checkpointInThread(path: string, descriptor: number): Promise<void> {
  const options = { workerData: { checkpoint: { path, descriptor } }, execArgv: ['--no-warnings'] };
  await once(new Worker(new URL(import.meta.url), options), 'exit');
}

if (workerData?.checkpoint !== undefined) {
  const connection = new DatabaseSync(workerData.checkpoint.path, { timeout: 5000 });
  // Each pass moves the pages that were written during the previous one.
  for (let pass = 0, before = 0; pass < MAX_PASSES; pass++) {
    const moved = connection.prepare('PRAGMA wal_checkpoint(PASSIVE)').get()!['checkpointed'] as number;
    // SQLite skips this fsync if the WAL has grown meanwhile, which would leave it to the main thread.
    fsyncSync(workerData.checkpoint.descriptor);
    if (moved - before < CHECKPOINT_PAGES) break;
    before = moved;
  }
  connection.close();
}
