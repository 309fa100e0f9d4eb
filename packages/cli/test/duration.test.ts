import { describe, expect, it } from 'vitest';
import { describeDefault, duration, range, size, wantsJson } from '../src/internal.js';

describe('a duration flag', () => {
  const flag = duration('ttl', '', { min: 1, max: 7_200_000, default: 90_000 });

  it.each([
    ['250', 250],
    ['500ms', 500],
    ['30s', 30_000],
    ['5m', 300_000],
    ['2h', 7_200_000],
    ['1.1h', 3_960_000],
    ['100.0', 100],
    ['5 s', 5000],
    ['5S', 5000],
    ['500MS', 500],
    ['2 Minutes', 120_000],
    ['1min', 60_000],
    ['1m30s', 90_000],
    ['1h 1m 1s 1ms', 3_661_001],
    ['0.05d', 4_320_000],
  ])('reads %s as %i ms', (given, ms) => {
    expect(flag.parse(given, '--ttl')).toBe(ms);
  });

  it.each([
    '0',
    '3h',
    '1.5',
    '-1s',
    '1e3',
    's',
    '5M',
    '1d',
    '1m30',
    '30s1m',
    '5s5s',
    '1,5s',
    '1 000',
    '0.5ms',
    '5us',
    '5s!',
    '',
  ])('rejects %s', (given) => {
    expect(() => flag.parse(given, '--ttl')).toThrow(`invalid --ttl "${given}": must be a duration from 1ms to 2h`);
  });

  it('shows its default with a unit', () => {
    expect(describeDefault(flag)).toBe('90s');
  });
});

it.each([
  ['s', '10', 10],
  ['s', '0.25', 0.25],
  ['s', '500ms', 0.5],
  ['s', '2m', 120],
  ['d', '90', 90],
  ['d', '2160h', 90],
] as const)('a duration flag in %s reads %s as %d', (unit, given, value) => {
  expect(duration('time', '', { min: 0, max: 1000, unit }).parse(given, '--time')).toBe(value);
});

describe('a range flag', () => {
  const flag = range('timeout', '', { min: 1, max: 600_000, default: { min: 500, max: 1000 } });

  it.each([
    ['150-300', 150, 300],
    ['150ms-300ms', 150, 300],
    ['150-300ms', 150, 300],
    ['1-2s', 1000, 2000],
    ['0.5 - 1.5 s', 500, 1500],
    ['500ms\u20131s', 500, 1000],
    ['1m-1m30s', 60_000, 90_000],
  ])('reads %s', (given, min, max) => {
    expect(flag.parse(given, '--timeout')).toEqual({ min, max });
  });

  it.each(['1s', '1s-2000', '500-1s', '1-2m30s', '1s-1000ms', '1-2-3', '-1-2', '1-', '1s-11m'])(
    'rejects %s',
    (given) => {
      expect(() => flag.parse(given, '--timeout')).toThrow('must be min-max, two durations from 1ms to 10m');
    },
  );
});

describe('a size flag', () => {
  const parse = (given: string, unit: 'bytes' | 'MiB' = 'bytes'): number | undefined =>
    size('size', '', { min: 0, max: 2 ** 40, unit }).parse(given, '--size');

  it.each([
    ['4096', 'bytes', 4096],
    ['0', 'bytes', 0],
    ['100B', 'bytes', 100],
    ['4kB', 'bytes', 4000],
    ['4KB', 'bytes', 4000],
    ['64MiB', 'bytes', 2 ** 26],
    ['64 mib', 'bytes', 2 ** 26],
    ['512Mi', 'bytes', 2 ** 29],
    ['1.1GB', 'bytes', 1_100_000_000],
    ['1.1KiB', 'bytes', 1126],
    ['1TiB', 'bytes', 2 ** 40],
    ['512', 'MiB', 512],
    ['1.5Gi', 'MiB', 1536],
    ['1GB', 'MiB', 953],
  ] as const)('reads %s in %s as %i', (given, unit, value) => {
    expect(parse(given, unit)).toBe(value);
  });

  it.each(['64M', '64m', '1G', '4k', '64Mb', '1.5', '1.5B', '0.0001KiB', '-1MB', '1,5GB', '1e3', '2TiB', 'MiB', '5s'])(
    'rejects %s',
    (given) => {
      expect(() => parse(given)).toThrow('must be a size from 0B to 1TiB, in bytes (the default), KiB, MiB');
    },
  );
});

it('does not take --output after -- for its own flag', () => {
  expect(wantsJson(['lock', 'x', '--', 'tool', '--output', 'json'], {})).toBe(false);
  expect(wantsJson(['lock', 'x', '--output', 'json', '--', 'tool'], {})).toBe(true);
});
