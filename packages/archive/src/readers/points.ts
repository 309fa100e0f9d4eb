import { InvalidArgumentError, type LogIndex, RaftError } from '@raft/core';
import type { Catalog, Range } from '../files/catalog.js';
import type { Position } from '../files/format.js';
import { parsePoint } from './parse-point.js';

/** A time by the cluster's clock, or a log index. */
export type Point = Date | LogIndex;

/** Checks an option, and parses it if it is text. */
export function toPoint(name: string, point: Point | string | undefined): Point | undefined {
  if (typeof point === 'string') return parsePoint(point, name);
  const isValid =
    point instanceof Date ? !Number.isNaN(point.getTime()) : Number.isSafeInteger(point) && Number(point) >= 0;
  if (point !== undefined && !isValid)
    throw new InvalidArgumentError(`invalid ${name}: must be a valid Date, a time as text, or a log index as a number`);
  return point;
}

/** Positive if `position` is after `point`, and negative if it is before it. */
export const compare = (position: Position, point: Point): number =>
  typeof point === 'number' ? position.index - point : position.time - point.getTime();

const isoOf = (time: number): string => new Date(time).toISOString();
export const describePoint = (point: Point): string =>
  typeof point === 'number' ? `index ${point}` : point.toISOString();
export const describePosition = ({ index, time }: Position): string => `${isoOf(time)} (index:${index})`;

/** Events report their times as numbers, which are easy to pass where a number means an index. */
function checkIndex({ ranges }: Catalog, index: LogIndex): void {
  const looksLikeTime = index >= 1e12 && index < 1e13;
  if (looksLikeTime && ranges.every(({ until }) => Math.abs(until.index - index) > 1e11))
    throw new InvalidArgumentError(
      `invalid index ${index}: it looks like a time in milliseconds; pass a time as a Date`,
    );
}

/** Returns the range that has the rows at `point`, if any. Throws if the point could mean two states. */
export function rangeAt(catalog: Catalog, point: Point): Range | undefined {
  const { ranges, stepsBack } = catalog;
  if (typeof point === 'number') checkIndex(catalog, point);
  const step = stepsBack.find(({ from, to }) => point instanceof Date && to <= +point && +point < from);
  if (step !== undefined)
    throw new InvalidArgumentError(
      `the time ${describePoint(point)} occurred twice, because the cluster's clock went back from ${isoOf(step.from)} to ${isoOf(step.to)}; use the index of an event instead`,
    );
  const found = ranges.filter(
    ({ backups, until }) => backups.some((backup) => compare(backup, point) <= 0) && compare(until, point) >= 0,
  );
  if (new Set(found.map(({ backups }) => backups[0]!.history)).size <= 1) return found.at(-1);
  const spans = found.map(({ backups, until }) => `${describePosition(backups[0]!)} to ${describePosition(until)}`);
  throw new InvalidArgumentError(
    `${describePoint(point)} occurred before and after the cluster was replaced: from ${spans.join(', and from ')}; use ${typeof point === 'number' ? 'a time' : 'an index'} instead`,
  );
}

/** Also knows an index in a gap or before the first backup. One that no history has yet belongs to the newest that began before it. */
export function historyAt(catalog: Catalog, point: Point): number | undefined {
  const range = rangeAt(catalog, point);
  if (typeof point !== 'number' || point === 0) return range?.backups[0]!.history;
  const begun = catalog.histories.filter(({ from, number }) => from < point || number === range?.backups[0]!.history);
  const found = begun.filter((history) => point <= history.through + (history === catalog.histories.at(-1) ? 1 : 0));
  if (found.length <= 1) return (found[0] ?? begun.at(-1))?.number;
  throw new InvalidArgumentError(
    `index ${point} occurred before and after the cluster was replaced; use a time or a cursor instead`,
  );
}

/** `reached` is where a replay has ended before `point`, although the headers have promised more. */
export function noRowsAt({ ranges }: Catalog, point: Point | undefined, reached?: Position, cause?: Error): RaftError {
  const isBefore = (position: Position): boolean => point === undefined || compare(position, point) < 0;
  const before = reached ?? ranges.map(({ until }) => until).findLast(isBefore);
  const after = ranges.flatMap(({ backups }) => backups).find((backup) => !isBefore(backup));
  const nearest = [before, after].flatMap((position) => (position ? describePosition(position) : []));
  const reason = cause === undefined ? '' : ` (${cause.message})`;
  return new RaftError(
    'RAFT_HISTORY_GONE',
    `the archive does not have the rows at ${point === undefined ? 'its end' : describePoint(point)}${reason}${nearest.length === 0 ? '' : `; the nearest ${nearest.length === 1 ? 'point is' : 'points are'} ${nearest.join(' and ')}`}`,
    { cause },
  );
}
