import { expect, test } from 'vitest';
import { parsePoint } from '../src/readers/parse-point.js';
import { archivedWorld, invalid } from './support.js';

test.each([
  ['ISO 8601', '2027-01-04T14:00+01:00'],
  ['PostgreSQL', '2027-01-04 14:00:00+01'],
  ['PostgreSQL in India', '2027-01-04 18:30:00.000999+05:30'],
  ['the Postgres style', 'Mon Jan 04 14:00:00 2027 CET'],
  ['the Postgres style with DMY', 'Mon 04 Jan 14:00:00 2027 CET'],
  ['the German style', '04.01.2027 14:00:00 CET'],
  ['date', 'Mon Jan  4 13:00:00 UTC 2027\n'],
  ['date in Brazil', 'Mon Jan  4 10:00:00 -03 2027'],
  ['date in Nepal', 'Mon Jan  4 18:45:00 +0545 2027'],
  ['date in Newfoundland', 'Mon Jan  4 09:30:00 NST 2027'],
  ['date in en_US', 'Mon Jan  4 08:00:00 AM EST 2027'],
  ['date in the afternoon', 'Mon 04 Jan 2027 01:00:00 PM UTC'],
  ['date at noon', 'Mon Jan  4 12:00:00 PM -01 2027'],
  ['date at midnight', 'Tue Jan  5 12:00:00 AM AEDT 2027'],
  ['date in en_GB', 'Mon  4 Jan 13:00:00 GMT 2027'],
  ['date -R', 'Mon, 04 Jan 2027 05:00:00 -0800'],
  ['date -Ins', '2027-01-04T14:00:00,000000000+01:00'],
  ['date +%FT%T%z', '2027-01-04T14:00:00+0100'],
  ['git log', 'Mon Jan 4 14:00:00 2027 +0100'],
  ['git log --date=iso', '2027-01-04 12:30:00 -0030'],
  ['git log --date=raw', '1799067600 +0100'],
  ['Python', '2027-01-04 13:00:00+00:00'],
  ["Python's %Z", '2027-01-04 14:00:00 UTC+01:00'],
  ['systemd', 'Mon 2027-01-04 22:00:00 JST'],
])('reads the time of %s', (_, text) => {
  expect(parsePoint(text, 'at')).toEqual(new Date('2027-01-04T13:00:00Z'));
});

test.each([
  ['2027-01-04 13:00:00', 'a time without a zone is ambiguous'],
  ['Mon Jan  4 01:00:00 PM 2027', 'a time without a zone is ambiguous'],
  ['Mon Jan  4 13:00:00 CST 2027', 'the zone CST is ambiguous; replace it with -06:00 or -05:00 or +08:00'],
  ['2027-01-04 13:00:00 IST', 'the zone IST is ambiguous'],
  ['2027-01-04 13:00:00 GMT+1', 'POSIX reverses its sign'],
  ['01/04/2027 13:00:00 UTC', 'the order of the day and the month is ambiguous'],
  ['2027-01-04 13:00:00 XYZ', 'unknown zone XYZ'],
  ['2027-01-04 13:00:00+01:60', 'unknown zone'],
  ['Tue Jan  4 13:00:00 UTC 2027', 'the weekday does not match'],
  ['Feb 30 13:00:00 UTC 2027', 'no such date or time'],
  ['Jan 4 13:00:00 PM UTC 2027', 'no such date or time'],
  ['1799067600', 'must be index:N'],
  ['', 'must be index:N'],
])('rejects %j', (text, reason) => {
  expect(() => parsePoint(text, 'at')).toThrow(reason);
});

test('every reader takes a point as text', async () => {
  const world = await archivedWorld();
  const text = (): string => world.moment().toISOString().replace('T', ' ').replace('Z', '+00');
  const since = text();
  world.aheadMs += 1000;
  await world.call('put', 'a', 2);
  world.aheadMs += 1000;
  const until = text();
  world.aheadMs += 1000;
  await world.call('put', 'a', 3);
  await world.sync();
  expect(await world.prices({ at: until })).toEqual({ a: 2 });
  expect(await world.feed({ since, until })).toEqual(
    await world.feed({ since: new Date(since), until: new Date(until) }),
  );
  await expect(world.prices({ at: '2027-01-04 13:00' })).rejects.toMatchObject(invalid);
});
