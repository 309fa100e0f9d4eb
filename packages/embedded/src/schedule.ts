import { InvalidArgumentError } from '@raft/core';
import { checkType } from '@raft/core/internal';
import type { Schedule } from '@raft/kv/internal';
import { Cron as Croner } from 'croner';

/** Croner only computes times here. Without a callback, it starts no timer. */
export function parseSchedule(pattern: string, timezone: string): Schedule {
  checkType('pattern', pattern, 'string');
  const invalid = (reason: string): Error => new InvalidArgumentError(`invalid cron pattern "${pattern}": ${reason}`);
  let zone: string;
  try {
    zone = new Intl.DateTimeFormat('en-US', { timeZone: timezone }).resolvedOptions().timeZone;
  } catch {
    throw new InvalidArgumentError(`invalid timezone "${timezone}": must be an IANA name, such as "Europe/Paris"`);
  }
  // Croner would take it for a date.
  if (pattern.includes(':')) throw invalid('expected five or six fields, such as "0 3 * * *"');
  let croner: Croner;
  try {
    croner = new Croner(pattern, zone === 'UTC' ? { utcOffset: 0 } : { timezone });
  } catch (error) {
    throw invalid((error as Error).message.replace(/^CronPattern: /, ''));
  }
  const next = (time: number): number | undefined => croner.nextRun(new Date(time))?.getTime();
  if (next(0) === undefined) throw invalid('it matches no date');
  return { pattern, timezone, next };
}
