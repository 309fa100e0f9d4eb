/** Longer text is not a quantity. The limit also bounds the cost of the patterns below. */
const maxLength = 64;

export type TimeUnit = 'ms' | 's' | 'm' | 'h' | 'd';

export const unitsMs: Readonly<Record<TimeUnit, number>> = { ms: 1, s: 1000, m: 60_000, h: 3_600_000, d: 86_400_000 };

/** Units are case-insensitive, except that a lone `M` could mean months. */
const timeUnits: readonly (readonly [RegExp, number])[] = [
  [/^(ms|msecs?|millis|milliseconds?)$/i, unitsMs.ms],
  [/^(s|secs?|seconds?)$/i, unitsMs.s],
  [/^m$/, unitsMs.m],
  [/^(mins?|minutes?)$/i, unitsMs.m],
  [/^(h|hrs?|hours?)$/i, unitsMs.h],
  [/^(d|days?)$/i, unitsMs.d],
];

/** Only decimal notation counts: `Number` alone would also accept `0x10`, `1e3` and an empty string. */
export function isDecimal(text: string): boolean {
  return /^\d+(\.\d+)?$/.test(text);
}

/**
 * Parses a duration such as `500ms`, `1.5 h` or `1m30s` into the unit `bare`, which is also the unit of a bare number.
 * Returns NaN if the text is not a duration, or is not a whole number of milliseconds where those are the unit.
 */
export function parseDuration(text: string, bare: TimeUnit = 'ms'): number {
  const value = isDecimal(text) ? Number(text) : sumOfParts(text) / unitsMs[bare];
  return bare === 'ms' && !Number.isInteger(value) ? NaN : value;
}

function sumOfParts(text: string): number {
  if (text.length > maxLength) return NaN;
  let [sum, length, previous] = [0, 0, Infinity];
  for (const [part, number = '', unit = ''] of text.matchAll(/(\d+(?:\.\d+)?)\s*([a-z]+)\s*/giy)) {
    const ms = timeUnits.find(([names]) => names.test(unit))?.[1];
    // Units must decrease, because `5s5s` and `30s1m` are more likely typos than sums.
    if (ms === undefined || ms >= previous) return NaN;
    sum += multiply(number, ms);
    length += part.length;
    previous = ms;
  }
  return length > 0 && length === text.length ? sum : NaN;
}

/**
 * Parses `150-300`, `150ms-1s` or `1-2s` into milliseconds. A unit at the end applies to both numbers. `1s-2000` is
 * ambiguous, so it yields NaN like any other invalid text.
 */
export function parseDurationRange(text: string): { min: number; max: number } {
  const [min = '', max = '', extra] = text.split(/[-\u2013]/, 3).map((part) => part.trim());
  if (extra !== undefined || (isDecimal(max) && !isDecimal(min))) return { min: NaN, max: NaN };
  const shared = isDecimal(min) ? max.replace(/^[\d.]+/, '') : '';
  return { min: /\d/.test(shared) ? NaN : parseDuration(min + shared), max: parseDuration(max) };
}

/** Formats milliseconds in the largest unit, up to hours, that needs no fraction. */
export function formatDuration(ms: number): string {
  const unit = (['h', 'm', 's'] as const).find((one) => ms > 0 && ms % unitsMs[one] === 0) ?? 'ms';
  return `${ms / unitsMs[unit]}${unit}`;
}

export const unitsBytes: Readonly<Record<'bytes' | 'MiB', number>> = { bytes: 1, MiB: 2 ** 20 };

/**
 * Parses a size such as `64MiB`, `512Mi` or `1.5 GB` into the unit `bare`, which is also the unit of a bare number, and
 * rounds down. Returns NaN if the text is not a size or is ambiguous: `64M` is decimal in Kubernetes but binary in
 * Docker and systemd, and `64Mb` could be megabits.
 */
export function parseSize(text: string, bare: keyof typeof unitsBytes = 'bytes'): number {
  if (isDecimal(text)) return Number.isInteger(Number(text)) ? Number(text) : NaN;
  if (text.length > maxLength || /[KMGT]i?b$/.test(text)) return NaN;
  const [, number, prefix, suffix] = /^(\d+(?:\.\d+)?)\s*(?:b|bytes?|([kmgt])(b|ib?))$/.exec(text.toLowerCase()) ?? [];
  if (number === undefined || (prefix === undefined && !Number.isInteger(Number(number)))) return NaN;
  const power = prefix === undefined ? 0 : 'kmgt'.indexOf(prefix) + 1;
  const value = multiply(number, (suffix === 'b' ? 1000 : 1024) ** power) / unitsBytes[bare];
  // Zero disables some limits, so nothing is rounded to it.
  return value > 0 && value < 1 ? NaN : Math.floor(value);
}

/** Formats bytes in the largest binary unit that needs no fraction. */
export function formatSize(bytes: number): string {
  const power = [1, 2, 3, 4].findLast((one) => bytes > 0 && bytes % 1024 ** one === 0) ?? 0;
  return `${bytes / 1024 ** power}${['B', 'KiB', 'MiB', 'GiB', 'TiB'][power]}`;
}

/** Divides last, because 1.1 * 3_600_000 is not an integer in floating point. */
function multiply(decimal: string, factor: number): number {
  const [whole, fraction = ''] = decimal.split('.');
  return (Number(`${whole}${fraction}`) * factor) / 10 ** fraction.length;
}
