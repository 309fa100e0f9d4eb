import { InvalidArgumentError, type LogIndex } from '@raft/core';

export const pointForms = 'index:N, or a time with its zone, such as 2027-01-04T13:00:00Z';

const months = ['jan', 'feb', 'mar', 'apr', 'may', 'jun', 'jul', 'aug', 'sep', 'oct', 'nov', 'dec'];
const weekdays = ['sun', 'mon', 'tue', 'wed', 'thu', 'fri', 'sat'];

/** The abbreviations of the IANA time zone database, by offset. It gives some to several offsets, and prints the other zones as numbers. */
const abbreviations = {
  '-11:00': 'SST',
  '-10:00': 'HST',
  '-09:00': 'AKST HDT',
  '-08:00': 'AKDT PST',
  '-07:00': 'MST PDT',
  '-06:00': 'CST MDT',
  '-05:00': 'CDT CST EST',
  '-04:00': 'AST CDT EDT',
  '-03:30': 'NST',
  '-03:00': 'ADT',
  '-02:30': 'NDT',
  '+00:00': 'GMT UTC WET Z',
  '+01:00': 'BST CET IST MET WAT WEST',
  '+02:00': 'CAT CEST EET IST MEST SAST',
  '+03:00': 'EAT EEST IDT MSK',
  '+05:00': 'PKT',
  '+05:30': 'IST',
  '+07:00': 'WIB',
  '+08:00': 'AWST CST HKT PST WITA',
  '+09:00': 'JST KST WIT',
  '+09:30': 'ACST',
  '+10:00': 'AEST CHST',
  '+10:30': 'ACDT',
  '+11:00': 'AEDT',
  '+12:00': 'NZST',
  '+13:00': 'NZDT',
};

const year = String.raw`(?<year>\d{4})`;
const day = String.raw`(?<day>\d\d?)`;
const monthName = `(?<month>${months.join('|')})`;
const namedDay = `(?:${monthName} ${day}|${day} ${monthName})`;
const clock = String.raw`(?<hour>\d\d?):(?<minute>\d\d)(?::(?<second>\d\d)(?:[.,](?<fraction>\d+))?)?(?: (?<half>[ap]m))?`;
const zone = String.raw`(?: ?(?<zone>(?:utc|gmt)?[+-][\d:]+|[a-z]{1,5}))?`;
const layouts = [
  // ISO 8601 and RFC 3339, as PostgreSQL, Python and systemd also print them.
  String.raw`${year}-(?<month>\d\d)-(?<day>\d\d)[t ]${clock}${zone}`,
  // PostgreSQL's German style.
  String.raw`${day}\.(?<month>\d\d)\.${year} ${clock}${zone}`,
  // `date`.
  `${namedDay} ${clock}${zone} ${year}`,
  // Git, and PostgreSQL's Postgres style.
  `${namedDay} ${clock} ${year}${zone}`,
  // RFC 2822, and `date` in some locales.
  `${namedDay} ${year} ${clock}${zone}`,
];

/**
 * Parses a point as a person types it or a tool prints it. A time needs its zone, and an index its prefix, because a restore to the
 * wrong point is hard to notice. `Date.parse` would guess instead: it turns February 30 into March 2, and takes CST for Chicago.
 * `subject` names the text in an error.
 */
export function parsePoint(text: string, subject: string): Date | LogIndex {
  const fail = (reason = `must be ${pointForms}`): never => {
    throw new InvalidArgumentError(`invalid ${subject}: ${reason}`);
  };
  const words = text.trim().replaceAll(/\s+/g, ' ').toLowerCase();
  if (/^index:\d+$/.test(words)) {
    const index = Number(words.slice('index:'.length));
    return Number.isSafeInteger(index) ? index : fail();
  }
  // In Git's raw format, the zone does not affect the time.
  if (/^\d{10} [+-]\d{4}$/.test(words)) return new Date(Number.parseInt(words) * 1000);
  if (/^\d\d?\/\d\d?\/\d\d/.test(words))
    fail('the order of the day and the month is ambiguous; write the date as YYYY-MM-DD');

  const pattern = new RegExp(`^(?:(?<weekday>${weekdays.join('|')}),? )?(?:${layouts.join('|')})$`);
  const fields = pattern.exec(words)?.groups ?? fail();
  const local = localTime(fields) ?? fail('no such date or time');
  if (fields['weekday'] !== undefined && fields['weekday'] !== weekdays[local.getUTCDay()])
    fail('the weekday does not match the date');
  const name =
    fields['zone']?.toUpperCase() ?? fail('a time without a zone is ambiguous; add one, such as Z or +01:00');
  const offsets = Object.entries(abbreviations).flatMap(([offset, names]) =>
    names.split(' ').includes(name) ? offset : [],
  );
  if (offsets.length > 1) fail(`the zone ${name} is ambiguous; replace it with ${offsets.join(' or ')}`);
  if (/^(?:UTC|GMT)[+-]\d\d?$/.test(name))
    fail(`the zone ${name} is ambiguous, because POSIX reverses its sign; use an offset, such as +01:00`);
  const offsetMs = parseOffset(offsets[0] ?? name) ?? fail(`unknown zone ${name}; use an offset, such as +01:00`);
  return new Date(local.getTime() - offsetMs);
}

/** Reads the fields as UTC. Returns undefined if one is out of range. */
function localTime(fields: Partial<Record<string, string>>): Date | undefined {
  const { year, month = '', day, hour, minute, second = '00', fraction = '', half } = fields;
  if (half !== undefined && !(Number(hour) >= 1 && Number(hour) <= 12)) return undefined;
  const hours = half === undefined ? hour : (Number(hour) % 12) + (half === 'pm' ? 12 : 0);
  const pad = (value: unknown): string => String(value).padStart(2, '0');
  const milliseconds = fraction.padEnd(3, '0').slice(0, 3);
  const iso = `${year}-${pad(months.indexOf(month) + 1 || month)}-${pad(day)}T${pad(hours)}:${minute}:${second}.${milliseconds}Z`;
  return new Date(iso).toJSON() === iso ? new Date(iso) : undefined;
}

function parseOffset(text: string): number | undefined {
  const [, sign, hours, minutes = '0'] = /^(?:UTC|GMT)?([+-])([01]\d|2[0-3])(?::?([0-5]\d))?$/.exec(text) ?? [];
  return sign === undefined ? undefined : (sign === '-' ? -1 : 1) * (Number(hours) * 60 + Number(minutes)) * 60_000;
}
