import { InvalidArgumentError, type Logger } from '@raft/core';
import type { Backup } from '../files/format.js';

const DAY_MS = 86_400_000;
const DEFAULT_KEEP_MS = 7 * DAY_MS;

export interface RetentionSettings {
  readonly keepMs: number | undefined;
  readonly deleteOlder: boolean;
  /** This run keeps only the newest backup, and does not change the stored retention. */
  readonly erases: boolean;
  readonly once: boolean;
  readonly logger: Logger;
}

/** A moment, by the log's time and by the archiver's clock. */
type Moment = Pick<Backup, 'time' | 'savedAt'>;

/** The newest backup that is older than `keepMs` by both clocks. Everything before it has expired. */
export function oldestNeeded(backups: readonly Backup[], keepMs: number, now: Moment): Backup | undefined {
  const ageOf = (backup: Backup): number => Math.min(now.time - backup.time, now.savedAt - backup.savedAt);
  let oldest: Backup | undefined;
  for (const backup of backups) {
    if (keepMs === 0 || ageOf(backup) >= keepMs) oldest = backup;
    // A later backup looks older only if the clocks were behind. One from the future must not block expiry.
    else if (ageOf(backup) >= 0) break;
  }
  return oldest;
}

/** Returns the retention to store, and throws if it would become shorter by accident. A new archive has no `backups`. */
export function chooseRetention(
  directory: string,
  { deleteOlder, erases, keepMs, logger, once }: RetentionSettings,
  storedMs: number | undefined,
  backups: readonly Backup[] | undefined,
): number | undefined {
  // A new archive has no history, so its erasure needs no confirmation.
  const wantedMs = erases || (once && keepMs === 0 && backups === undefined) ? undefined : keepMs;
  if (wantedMs === 0 && storedMs !== 0 && !deleteOlder)
    throw new InvalidArgumentError(
      `a retention of 0 is not unlimited, and would delete all history of the archive ${directory}; pass a long --keep (keepMs), or confirm with --delete-older (deleteOlder)`,
    );
  if (backups === undefined) return wantedMs ?? DEFAULT_KEEP_MS;
  /**
   * @event archive_retention The archive has no [retention](docs/operations/archive.md#run-the-archiver), so nothing
   * expires. Pass `--keep`, and `--delete-older` if the history is already longer. As `info`, it reports a changed
   * retention.
   */
  if (wantedMs === undefined && storedMs === undefined && !erases)
    logger('warn', `the archive ${directory} has no retention, so it grows until you pass --keep (keepMs)`, {
      event: 'archive_retention',
    });
  if (wantedMs === undefined || wantedMs === storedMs) return storedMs;

  const change = `the retention of the archive ${directory}${storedMs === undefined ? '' : ` from ${describeRetention(storedMs)}`} to ${describeRetention(wantedMs)}`;
  const isShorter = storedMs === undefined ? keepsMoreThan(backups, wantedMs) : wantedMs < storedMs;
  if (isShorter && !deleteOlder) {
    const loss = lossOf(backups, wantedMs, { time: Date.now(), savedAt: Date.now() }) ?? 'nothing yet';
    const problem = `cannot shorten ${change}, which would delete ${loss}; pass a longer --keep (keepMs), or confirm with --delete-older (deleteOlder)`;
    if (storedMs !== undefined) throw new InvalidArgumentError(problem);
    // These may be the options with which the archive has always run, and a stopped archiver would cause a gap.
    logger('warn', `${problem}; until then, the archive keeps everything`, { event: 'archive_retention' });
    return undefined;
  }
  logger('info', `changing ${change}`, { event: 'archive_retention' });
  return wantedMs;
}

/**
 * Whether an archive has more history than an archiver with `keepMs` would have left. That archiver would have expired files at its
 * last backup, and with daily backups, would be at most two days behind with them.
 */
function keepsMoreThan(backups: readonly Backup[], keepMs: number): boolean {
  const excessMs = Date.now() - (backups[0]?.savedAt ?? Infinity) - keepMs;
  return excessMs > Math.min(keepMs, 2 * DAY_MS) || lossOf(backups, keepMs, backups.at(-1)) !== undefined;
}

/** Describes what `keepMs` deletes at that moment, if anything. */
function lossOf(backups: readonly Backup[], keepMs: number, now: Moment | undefined): string | undefined {
  const oldest = now && oldestNeeded(backups, keepMs, now);
  return oldest === undefined || oldest === backups[0] ? undefined : describeExpiry(backups, oldest);
}

export function describeExpiry(backups: readonly Backup[], oldest: Backup): string {
  const [from, to] = [backups[0]!, oldest].map(({ time }) => new Date(time).toISOString());
  return `${backups.indexOf(oldest)} of ${backups.length} backups, and the history from ${from} to ${to}`;
}

const units = { day: DAY_MS, hour: 3_600_000, minute: 60_000, second: 1000, millisecond: 1 };

/** Spells out the unit, because people read `6m` as six months. */
export function describeRetention(ms: number): string {
  if (ms === Infinity) return 'unlimited';
  const [unit, unitMs] = Object.entries(units).find(([, each]) => ms % each === 0) ?? ['millisecond', 1];
  return `${ms / unitMs} ${unit}${ms === unitMs ? '' : 's'}`;
}
