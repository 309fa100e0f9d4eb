import { stat } from 'node:fs/promises';
import { InvalidArgumentError, type LogIndex } from '@raft/core';
import { isFromBackup } from '@raft/core/internal';
import { decodeMark } from '@raft/service/internal';
import { fileError, ignoreMissing } from './errors.js';
import { type Backup, type Header, keepMsOf, listNumbers, pathOf, type Position, type Segment } from './format.js';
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
  /** A header describes these, but their files are missing or truncated, or with `omitsCorrupt`, listed as corrupt. */
  readonly lostBackups: readonly Backup[];
  /** The backup with which the archive should begin, unless a later one covers the retention. */
  readonly oldest: Header['oldest'];
  /** The archiver has written entries after `index`, which this segment and the next readable one lack. */
  readonly brokenSegments: readonly { readonly number: number; readonly index: LogIndex }[];
  readonly corrupt: NonNullable<Header['corrupt']>;
  readonly ranges: readonly Range[];
  /** Each has entries after `from` and up to `through`, perhaps with gaps. */
  readonly histories: readonly { readonly number: number; readonly from: LogIndex; readonly through: LogIndex }[];
  /** The log begins where its cluster was founded without data, so there are no earlier calls. */
  readonly beginsAtFounding: boolean;
  readonly stepsBack: readonly NonNullable<Header['stepBack']>[];
  /** Oldest first. */
  readonly tableLists: readonly (NonNullable<Header['tables']> & { readonly history: number })[];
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

async function readSegments(directory: string): Promise<Segment[]> {
  const segments: Segment[] = [];
  for (const number of await listNumbers(directory, 'log')) {
    const segment = await readSegment(directory, number);
    if (segment === undefined) continue;
    if (segment.archiveId !== (segments[0] ?? segment).archiveId)
      throw new InvalidArgumentError(
        `${directory} has the files of two archives, and the second begins with ${pathOf(directory, number, 'log')}; give each archive its own directory`,
      );
    segments.push(segment);
  }
  return segments;
}

export interface CatalogOptions {
  /** Omits the backups that the archiver has found corrupt. A reader tries them anyway, because in a copy they may be intact. */
  readonly omitsCorrupt?: boolean;
  /** Selects segments whose pages are all read. For the others, the right size is enough. */
  readonly verifies?: (number: number) => boolean;
}

export async function readCatalog(
  directory: string,
  { omitsCorrupt, verifies }: CatalogOptions = {},
): Promise<Catalog> {
  const segments = await readSegments(directory);
  const corrupt = segments.at(-1)?.corrupt ?? { log: [], backup: [] };
  const brokenSegments: Catalog['brokenSegments'][number][] = [];
  const [stretches, backups, lostBackups]: [Stretch[], Backup[], Backup[]] = [[], [], []];
  const stepsBack: NonNullable<Header['stepBack']>[] = [];
  let last: Segment | undefined;
  for (const segment of segments) {
    const { backup, history, number, previous, start, stepBack, switched } = segment;
    const stretch = stretches.at(-1);
    if (last !== undefined && stretch !== undefined) {
      const isIntact =
        last.number === number - 1 &&
        !corrupt.log.includes(last.number) &&
        verifies?.(last.number) !== true &&
        previous?.bytes === (await sizeOf(pathOf(directory, last.number, 'log')));
      stretch.until = isIntact && previous !== undefined ? previous : await findEnd(directory, last);
      const { index } = stretch.until;
      if (index < (previous?.index ?? 0)) brokenSegments.push({ number: last.number, index });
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
      const isOmitted = omitsCorrupt === true && corrupt.backup.includes(backup.number);
      (isWhole && !isOmitted ? backups : lostBackups).push(backup);
    }
    last = segment;
  }
  const newest = last && { segment: last, end: await findEnd(directory, last) };
  if (newest !== undefined) stretches.at(-1)!.until = newest.end;
  return {
    directory,
    backups,
    lostBackups,
    oldest: newest && oldestOf(newest.segment, newest.end, backups),
    brokenSegments,
    corrupt,
    ranges: rangesOf(backups, stretches),
    histories: historiesOf(stretches),
    beginsAtFounding: segments[0] !== undefined && isAtFounding(segments[0]),
    stepsBack,
    tableLists: segments.flatMap(({ history, tables }) => (tables ? { ...tables, history } : [])),
    newest,
  };
}

/** The log of `joinCluster` starts at a large index. Only the founding has term 1, because the first election is for term 2. */
const isAtFounding = ({ clusterUuid, start }: Header): boolean =>
  start.index === 0 ||
  (decodeMark(Buffer.from(start.mark, 'base64')).term === 1 && !isFromBackup(clusterUuid, undefined));

function oldestOf(header: Header, end: Position, backups: readonly Backup[]): Header['oldest'] {
  const [{ oldest }, since] = [header, end.time - (keepMsOf(header) ?? Infinity)];
  return oldest && !backups.some(({ number, time }) => number > oldest.number && time <= since) ? oldest : undefined;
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
    const { index, time } = stretch?.until ?? backup;
    const empty = { backups: [], until: { index, time }, isOpen: stretch === stretches.at(-1) };
    ranges.getOrInsert(stretch ?? backup, empty).backups.push(backup);
  }
  return [...ranges.values()];
}

/** Like {@link readCatalog}, but throws unless an archiver has written to the directory. */
export async function findArchive(directory: string, options?: CatalogOptions): Promise<Catalog> {
  const catalog = await readCatalog(directory, options).catch((error: NodeJS.ErrnoException) => {
    if (error.code !== 'ENOENT' && error.code !== 'ENOTDIR') throw error;
    throw new InvalidArgumentError(`cannot read the archive ${directory}: there is no such directory`);
  });
  if (catalog.newest !== undefined) return catalog;
  throw new InvalidArgumentError(`cannot read the archive ${directory}: no archiver has written to this directory`);
}

/** Like {@link findArchive}, for readers. The result has at least one backup. */
export async function openArchive(directory: string, options?: CatalogOptions): Promise<Catalog> {
  const catalog = await findArchive(directory, options);
  if (catalog.backups.length > 0) return catalog;
  const lost = catalog.lostBackups.at(-1);
  const reason =
    lost === undefined
      ? 'it has no complete backup yet'
      : `its last backup, ${pathOf(directory, lost.number, 'backup')}, is corrupt or missing`;
  throw new InvalidArgumentError(`cannot read the archive ${directory}: ${reason}`);
}
