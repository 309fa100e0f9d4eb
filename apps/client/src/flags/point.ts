import type { Point } from '@raft/archive';
import { custom, UsageError } from '@raft/cli/internal';
import type { Flag } from '@raft/cli/internal';
import { excerpt } from '../encoding.js';

const forms = 'index:N, or a time with its zone, such as 2027-01-04T13:00:00Z';

/** A point in an archive. A time needs its zone, and an index its prefix, because a restore to the wrong point is hard to notice. */
export function point(name: string, describe: string): Flag<Point | undefined> {
  return custom(name, `${describe}: ${forms}`, (given, source): Point => {
    const parsed = given.startsWith('index:') ? parseIndex(given.slice('index:'.length)) : parseTime(given);
    if (parsed !== undefined) return parsed;
    throw new UsageError(`invalid ${source} ${excerpt(given)}: must be ${forms}`);
  });
}

/** Returns undefined unless the text is a log index that a number holds exactly. */
export function parseIndex(text: string): number | undefined {
  return /^\d+$/.test(text) && Number.isSafeInteger(Number(text)) ? Number(text) : undefined;
}

function parseTime(text: string): Date | undefined {
  const [, minute] = /^(\d{4}-\d\d-\d\dT\d\d:\d\d)(?::\d\d(?:\.\d+)?)?(?:Z|[+-]\d\d:\d\d)$/.exec(text) ?? [];
  if (minute === undefined || Number.isNaN(Date.parse(text))) return undefined;
  // `Date` turns February 30 into March 2.
  return new Date(`${minute}Z`).toISOString().startsWith(minute) ? new Date(text) : undefined;
}
