import { randomBytes } from 'node:crypto';
import { createReadStream } from 'node:fs';
import type { LogIndex } from '@raft/core';
import { type RowLogPage } from '@raft/service/internal';
import { saveBackup } from '@raft/storage-common';
import { type BackupContents, readBackup } from '../files/backup-file.js';
import { Digests } from '../files/digests.js';
import { type Backup, pathOf } from '../files/format.js';
import type { LogClient } from './log-stream.js';
import type { End } from './writer.js';

type Outcome = { readonly error: unknown } | { readonly contents: BackupContents; readonly digests: Digests };

/**
 * A backup that is downloaded while the archiver keeps copying the log.
 *
 * A backup does not identify its log, and the cluster may restart from older disks at any moment. So it counts only if one server
 * process has served the log from before the backup until its index, and a stream that was opened after the download has found
 * the same history.
 */
export class PendingBackup {
  readonly startedAt: number = performance.now();
  /** Undefined until the download has ended. */
  outcome: Outcome | undefined;
  readonly #number: number;
  readonly #start: End;
  readonly #server: string;
  readonly #canceled = new AbortController();
  readonly #download: Promise<void>;
  /** How far that process has served the log. */
  #servedThrough: LogIndex;
  #hasMoved = false;

  /** `page` is the last one in the archive. `onEnd` must reopen the stream. */
  constructor(client: LogClient, directory: string, number: number, start: End, page: RowLogPage, onEnd: () => void) {
    this.#number = number;
    this.#start = start;
    this.#server = page.server;
    this.#servedThrough = page.through;
    this.#download = download(client, pathOf(directory, number, 'backup'), this.#canceled.signal)
      .catch((error: unknown) => ({ error }))
      .then((outcome) => {
        this.outcome = outcome;
        onEnd();
      });
  }

  /** Call this for each page from the leader. `isAfterGap` means that the server could not check the archive's position. */
  observe(page: RowLogPage, isAfterGap: boolean): void {
    if (page.server === this.#server) this.#servedThrough = page.through;
    else [this.#hasMoved, this.#servedThrough] = [true, isAfterGap ? -1 : this.#servedThrough];
  }

  /** Returns undefined while the log has not reached the backup's index, and the reason if the backup is unusable. */
  check({
    contents,
    digests,
  }: Exclude<Outcome, { error: unknown }>): Backup | { readonly unusable: string } | undefined {
    const { encoding, info, time, version } = contents;
    const { clusterUuid, history, start } = this.#start;
    if (encoding === undefined) return { unusable: 'its version logs commands instead of rows' };
    if (info.clusterUuid !== clusterUuid)
      return { unusable: `it is from the cluster with UUID ${info.clusterUuid} instead of ${clusterUuid}` };
    if (info.index < start.index)
      return { unusable: `it ends at index ${info.index}, before the archive's index ${start.index}` };
    if (info.index > this.#servedThrough)
      return this.#hasMoved ? { unusable: 'the leader changed or restarted during the backup' } : undefined;
    return {
      number: this.#number,
      id: randomBytes(6).toString('hex'),
      history,
      index: info.index,
      // `info.time` is from one server's clock, which the voters may have overruled. The rows at `start.time` are final, and
      // after a small step back of the clock, the backup can have later calls with an earlier time.
      time: Math.max(start.time + 1, time),
      savedAt: Date.now(),
      bytes: info.bytes,
      version,
      encoding,
      tables: digests.encode(info.tables ?? []),
    };
  }

  cancel(): Promise<void> {
    this.#canceled.abort();
    return this.#download;
  }
}

async function download(client: LogClient, file: string, signal: AbortSignal): Promise<Outcome> {
  await saveBackup(client, file, { signal });
  const digests = new Digests();
  const contents = await readBackup(createReadStream(file), {
    row: (id, bytes) => digests.replace(id, undefined, bytes),
    progress: () => signal.throwIfAborted(),
  });
  return { contents, digests };
}
