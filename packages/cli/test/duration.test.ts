import { describe, expect, it } from 'vitest';
import { describeDefault, duration, wantsJson } from '../src/internal.js';

describe('a duration flag', () => {
  const flag = duration('ttl', '', { min: 1, max: 7_200_000, default: 90_000 });

  it.each([
    ['250', 250],
    ['500ms', 500],
    ['30s', 30_000],
    ['5m', 300_000],
    ['2h', 7_200_000],
    ['1.1h', 3_960_000],
  ])('reads %s as %i ms', (given, ms) => {
    expect(flag.parse(given, '--ttl')).toBe(ms);
  });

  it.each(['0', '3h', '1.5', '-1s', '1e3', 's', '5M', '1m30s', '1d'])('rejects %s', (given) => {
    expect(() => flag.parse(given, '--ttl')).toThrow(`invalid --ttl "${given}": must be a duration from 1ms to 2h`);
  });

  it('shows its default with a unit', () => {
    expect(describeDefault(flag)).toBe('90s');
  });
});

it('does not take --output after -- for its own flag', () => {
  expect(wantsJson(['lock', 'x', '--', 'tool', '--output', 'json'], {})).toBe(false);
  expect(wantsJson(['lock', 'x', '--output', 'json', '--', 'tool'], {})).toBe(true);
});
