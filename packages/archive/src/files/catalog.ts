import { stat } from 'node:fs/promises';
import { InvalidArgumentError, type LogIndex } from '@raft/core';
import { fileError, ignoreMissing } from './errors.js';
import { type Backup, type Header, listNumbers, pathOf, type Position, type Segment } from './format.js';
import { SegmentReader } from './segment-file.js';

/** The archive has the rows at every point from the first of `backups` to `until`. */
export interface Range {
  readonly backups: readonly Backup[];
  readonly until: Position;
  /** Whether the archiver can extend the range, or has to take a backup first. */
  readonly isOpen: boolean;
}

/** What an archive has, according to its headers and its newest segment. */
export interface Catalog {
  readonly directory: string;
  /** Oldest first, like `ranges`. */
  readonly backups: readonly Backup[];
  /** A header describes these, but their files are missing or truncated. */
  readonly lostBackups: readonly Backup[];
  readonly ranges: readonly Range[];
  /** Each has entries after `from` and up to `through`, perhaps with gaps. */
  readonly histories: readonly { readonly number: number; readonly from: LogIndex; readonly through: LogIndex }[];
  readonly stepsBack: readonly NonNullable<Header['stepBack']>[];
  readonly newest: { readonly segment: Segment; readonly end: SegmentEnd } | undefined;
}

export interface SegmentEnd extends Position {
  readonly mark: string;
  readonly bytes: number;
  readonly isCorrupt: boolean;
}

/** An unbroken part of the log. The rows are known from the first backup in it. */
interface Stretch {
  readonly history: number;
  readonly from: LogIndex;
  until: Position;
}

export const sizeOf = async (path: string): Promise<number | undefined> =>
  (await stat(path).catch(ignoreMissing))?.size;

/** Resolves with undefined if the header is missing, unfinished or corrupt. */
async function readSegment(directory: string, number: number): Promise<Segment | undefined> {
  const reader = await SegmentReader.open(directory, number).catch((error: unknown) => void fileError(error));
  await reader?.close();
  return reader?.segment;
}

/** Reads a whole segment, to find the last position that a reader can reach. */
async function findEnd(directory: string, { number, start }: Segment): Promise<SegmentEnd> {
  let [end, isCorrupt] = [start, false];
  let reader: SegmentReader | undefined;
  try {
    reader = await SegmentReader.open(directory, number);
    for (let page; (page = await reader?.next()) !== undefined;)
      end = { index: page.index, time: page.time, mark: Buffer.from(page.mark).toString('base64') };
  } catch (error) {
    fileError(error);
    isCorrupt = true;
  } finally {
    await reader?.close();
  }
  return { ...end, bytes: (await sizeOf(pathOf(directory, number, 'log'))) ?? 0, isCorrupt };
}

/** `verifiesFrom` is the first segment whose pages are all read. For earlier ones, the right size is enough. */
export async function readCatalog(directory: string, verifiesFrom: number = Infinity): Promise<Catalog> {
  const [stretches, backups, lostBackups]: [Stretch[], Backup[], Backup[]] = [[], [], []];
  const stepsBack: NonNullable<Header['stepBack']>[] = [];
  let last: Segment | undefined;
  for (const number of await listNumbers(directory, 'log')) {
    const segment = await readSegment(directory, number);
    if (segment === undefined) continue;
    if (last !== undefined && last.archiveId !== segment.archiveId)
      throw new InvalidArgumentError(
        `${directory} has the files of two archives, and the second begins with ${pathOf(directory, number, 'log')}; give each archive its own directory`,
      );
    const { backup, history, previous, start, stepBack, switched } = segment;
    const stretch = stretches.at(-1);
    if (last !== undefined && stretch !== undefined) {
      const isIntact =
        last.number === number - 1 &&
        last.number < verifiesFrom &&
        previous?.bytes === (await sizeOf(pathOf(directory, last.number, 'log')));
      stretch.until = isIntact && previous !== undefined ? previous : await findEnd(directory, last);
    }
    if (stretch?.history !== history || start.index > stretch.until.index)
      stretches.push({ history, from: start.index, until: start });
    if (switched !== undefined) {
      stretches.at(-1)!.until = switched;
      stretches.push({ history, from: switched.lastIndex, until: start });
    }
    if (stepBack !== undefined) stepsBack.push(stepBack);
    if (backup !== undefined && backup.id !== last?.backup?.id) {
      const isWhole = (await sizeOf(pathOf(directory, backup.number, 'backup'))) === backup.bytes;
      (isWhole ? backups : lostBackups).push(backup);
    }
    last = segment;
  }
  const newest = last && { segment: last, end: await findEnd(directory, last) };
  if (newest !== undefined) stretches.at(-1)!.until = newest.end;
  return {
    directory,
    backups,
    lostBackups,
    ranges: rangesOf(backups, stretches),
    histories: historiesOf(stretches),
    stepsBack,
    newest,
  };
}

function historiesOf(stretches: readonly Stretch[]): Catalog['histories'] {
  const histories = new Map<number, Catalog['histories'][number]>();
  for (const { from, history, until } of stretches)
    histories.set(history, { number: history, from: histories.get(history)?.from ?? from, through: until.index });
  return [...histories.values()];
}

function rangesOf(backups: readonly Backup[], stretches: readonly Stretch[]): Range[] {
  const ranges = new Map<Stretch | Backup, Range & { backups: Backup[] }>();
  for (const backup of backups) {
    const stretch = stretches.findLast(
      ({ from, history, until }) => history === backup.history && from <= backup.index && backup.index <= until.index,
    );
    // Without the entries around it, a backup is a range with one point.
    const range = ranges.get(stretch ?? backup);
    if (range !== undefined) range.backups.push(backup);
    else {
      const { index, time } = stretch?.until ?? backup;
      ranges.set(stretch ?? backup, {
        backups: [backup],
        until: { index, time },
        isOpen: stretch === stretches.at(-1),
      });
    }
  }
  return [...ranges.values()];
}

/** Like {@link readCatalog}, but throws unless an archiver has written to the directory. */
export async function findArchive(directory: string): Promise<Catalog> {
  const catalog = await readCatalog(directory).catch((error: NodeJS.ErrnoException) => {
    if (error.code !== 'ENOENT' && error.code !== 'ENOTDIR') throw error;
    throw new InvalidArgumentError(`cannot read the archive ${directory}: there is no such directory`);
  });
  if (catalog.newest !== undefined) return catalog;
  throw new InvalidArgumentError(`cannot read the archive ${directory}: no archiver has written to this directory`);
}

/** Like {@link findArchive}, for readers. The result has at least one backup. */
export async function openArchive(directory: string): Promise<Catalog> {
  const catalog = await findArchive(directory);
  if (catalog.backups.length > 0) return catalog;
  throw new InvalidArgumentError(`cannot read the archive ${directory}: it has no complete backup yet`);
}
