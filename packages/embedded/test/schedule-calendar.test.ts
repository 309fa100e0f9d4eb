// Compares scheduled times with a scan of the calendar that shares no code with croner, not even a pattern parser.
import { seededRandom } from '@raft/core';
import { expect, it } from 'vitest';
import { parseSchedule } from '../src/schedule.js';

const minuteMs = 60_000;
const hourMs = 60 * minuteMs;
const dayMs = 24 * hourMs;

/** Returns a random integer from `min` through `max`. */
type Draw = (min: number, max: number) => number;

interface Field {
  readonly text: string;
  /** In ascending order. */
  readonly values: readonly number[];
}

type Fields = readonly [minute: Field, hour: Field, day: Field, month: Field, weekday: Field];

function range(text: string, from: number, to: number, step = 1): Field {
  return { text, values: Array.from({ length: Math.floor((to - from) / step) + 1 }, (_, i) => from + i * step) };
}

function drawField(draw: Draw, min: number, max: number, wildcardPercent: number): Field {
  if (draw(1, 100) <= wildcardPercent) return range('*', min, max);
  // Every field includes a value of at most 29, so that every pattern matches some date.
  const from = draw(min, Math.min(max - 1, 29));
  const to = draw(from + 1, max);
  const step = draw(2, Math.ceil(max / 2));
  const choices = [
    range(`${from}`, from, from),
    range(`${from}-${to}`, from, to),
    range(`${from}-${to}/${step}`, from, to, step),
    range(`*/${step}`, min, max, step),
    { text: `${min},${from},${max}`, values: [min, from, max] },
  ];
  return choices[draw(0, choices.length - 1)]!;
}

/** Takes and returns a local time, written as if it were UTC. */
function scan([minute, hour, day, month, weekday]: Fields, after: number): number {
  for (let midnight = after - (after % dayMs); ; midnight += dayMs) {
    const date = new Date(midnight);
    const isDay = day.values.includes(date.getUTCDate());
    const isWeekday = weekday.values.includes(date.getUTCDay());
    // If both day fields are restricted, either one is enough.
    const matches = day.text === '*' || weekday.text === '*' ? isDay && isWeekday : isDay || isWeekday;
    if (!matches || !month.values.includes(date.getUTCMonth() + 1)) continue;
    const times = hour.values.flatMap((h) => minute.values.map((m) => midnight + h * hourMs + m * minuteMs));
    const next = times.find((time) => time > after);
    if (next !== undefined) return next;
  }
}

function offsetsOf(timeZone: string): (time: number) => number {
  const format = new Intl.DateTimeFormat('en-US', { timeZone, timeZoneName: 'longOffset' });
  return (time) => {
    const [, sign, hours = 0, minutes = 0] = /GMT([+-])(\d+):(\d+)/.exec(format.format(time)) ?? [];
    return (sign === '-' ? -1 : 1) * (Number(hours) * hourMs + Number(minutes) * minuteMs);
  };
}

it.each([
  { timezone: 'UTC', seed: 1, cases: 600 },
  { timezone: 'Europe/Paris', seed: 2, cases: 100 },
  { timezone: 'America/Santiago', seed: 3, cases: 100 },
  { timezone: 'Asia/Kathmandu', seed: 4, cases: 100 },
  { timezone: 'Australia/Lord_Howe', seed: 5, cases: 100 },
])('next times in $timezone match a calendar scan', ({ timezone, seed, cases }) => {
  const random = seededRandom(seed);
  const draw: Draw = (min, max) => min + Math.floor(random() * (max - min + 1));
  const offsetAt = offsetsOf(timezone);
  const isNearClockChange = (time: number): boolean => offsetAt(time - 3 * hourMs) !== offsetAt(time + 3 * hourMs);
  const wrong: string[] = [];
  for (let compared = 0; compared < cases;) {
    const fields: Fields = [
      drawField(draw, 0, 59, 10),
      drawField(draw, 0, 23, 10),
      drawField(draw, 1, 31, 15),
      drawField(draw, 1, 12, 60),
      drawField(draw, 0, 6, 70),
    ];
    // Start near the end of a month, half of the time February. 2100 is not a leap year.
    const monthEnd = Date.UTC([2027, 2028, 2031, 2032, 2100][draw(0, 4)]!, draw(0, 1) === 0 ? 2 : draw(1, 12));
    const from = monthEnd + draw(-5 * dayMs, dayMs);
    const local = scan(fields, from + offsetAt(from));
    const expected = local - offsetAt(local - offsetAt(local));
    // The calendar does not define skipped and repeated times. The next test covers them.
    if (isNearClockChange(from) || isNearClockChange(expected)) continue;
    compared++;
    const pattern = fields.map(({ text }) => text).join(' ');
    const actual = parseSchedule(pattern, timezone).next(from);
    if (actual !== expected) wrong.push(`"${pattern}" after ${iso(from)} is ${iso(expected)}, got ${iso(actual)}`);
  }
  expect(wrong).toEqual([]);
});

it.each([
  ['30 2 * * *', ['2027-03-27T02:30+01:00', '2027-03-28T03:00+02:00', '2027-03-29T02:30+02:00']],
  ['30 2 * * *', ['2027-10-30T02:30+02:00', '2027-10-31T02:30+02:00', '2027-11-01T02:30+01:00']],
  ['30 * * * *', ['2027-03-28T01:30+01:00', '2027-03-28T03:30+02:00', '2027-03-28T04:30+02:00']],
  ['30 * * * *', ['2027-10-31T02:30+02:00', '2027-10-31T02:30+01:00', '2027-10-31T03:30+01:00']],
])('when the clocks change, %s runs at %j', (pattern, dates) => {
  const schedule = parseSchedule(pattern, 'Europe/Paris');
  const times = dates.map((date) => Date.parse(date));
  expect(times.slice(0, -1).map((time) => iso(schedule.next(time)))).toEqual(times.slice(1).map(iso));
});

function iso(time: number | undefined): string {
  return time === undefined ? 'never' : new Date(time).toISOString();
}
