import { RaftError } from '@raft/core';
import { fileError, ignoreMissing } from '../files/errors.js';
import { type Backup, listNumbers, type Segment } from '../files/format.js';
import { SegmentReader } from '../files/segment-file.js';

const LIST_MS = 1000;

type OnError = (error: unknown) => undefined;

/** Looks ahead in the headers of an archive, while files are being added, expired or copied. */
export class SegmentFinder {
  readonly #directory: string;
  readonly #follows: boolean;
  #archiveId: string | undefined;
  #listsAt = 0;

  constructor(directory: string, follows: boolean) {
    this.#directory = directory;
    this.#follows = follows;
  }

  /** Resolves with the first later segment that has a valid header. `onError` gets the errors of the others. */
  async after(current: number, onError: OnError): Promise<Segment | undefined> {
    // A directory can have thousands of segments, so list it only if the next number is unusable, and not at every poll.
    const next = await this.#read(current + 1, onError);
    if (next !== undefined || (this.#follows && performance.now() < this.#listsAt)) return next;
    const numbers = (await listNumbers(this.#directory, 'log').catch(ignoreMissing)) ?? [];
    // The newest segment never expires.
    if ((numbers.at(-1) ?? 0) < current) throw this.#replaced();
    for (const number of numbers) {
      const segment = number > current ? await this.#read(number, onError) : undefined;
      if (segment !== undefined) return segment;
    }
    this.#listsAt = performance.now() + LIST_MS;
    return undefined;
  }

  /** Resolves with the backups after the number `known` that begin or end with a segment, or with undefined if one is in progress. */
  async backupsOf({ backup, number, pendingBackup }: Segment, known: number): Promise<Backup[] | undefined> {
    const backups = backup !== undefined && backup.number > known ? [backup] : [];
    if (pendingBackup === undefined || pendingBackup <= known) return backups;
    let corruption: Error | undefined;
    const onError: OnError = (error) => void (corruption = fileError(error));
    let later = await this.after(number, onError);
    while (later?.pendingBackup === pendingBackup) later = await this.after(later.number, onError);
    if (later?.backup?.number === pendingBackup) return [...backups, later.backup];
    // If the header that would tell is corrupt, continue up to it, and report it there.
    return later === undefined && corruption === undefined && this.#follows ? undefined : backups;
  }

  /** Throws if the segment is from another archive than the earlier ones. */
  checkArchive({ archiveId }: Segment): void {
    if (archiveId !== (this.#archiveId ??= archiveId)) throw this.#replaced();
  }

  async #read(number: number, onError: OnError): Promise<Segment | undefined> {
    const reader = await SegmentReader.open(this.#directory, number).catch((error: unknown) => {
      this.#listsAt = 0;
      return onError(error);
    });
    await reader?.close();
    return reader?.segment;
  }

  #replaced(): Error {
    return new RaftError(
      'RAFT_HISTORY_GONE',
      `the archive ${this.#directory} was deleted or replaced while it was being read`,
    );
  }
}
