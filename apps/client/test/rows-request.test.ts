import { parseCommandLine } from '@raft/cli/internal';
import type { CommandLine } from '@raft/cli/internal';
import { expect, it } from 'vitest';
import { program, readRequest } from '../src/flags/commands.js';

async function read(line: string, env: Record<string, string> = {}): Promise<unknown> {
  return readRequest((await parseCommandLine(program, line.split(' '), env, '')) as CommandLine, 'utf8');
}

it.each([
  ['rows', { command: 'tables' }],
  ['rows users 007', { command: 'rows', table: 'users', key: '007' }],
  ['rows users --index byCity --match ["paris",30]', { index: 'byCity', match: ['paris', 30], limit: 50 }],
  ['rows users --start 7', { start: '7' }],
  ['rows users --index i --start 7', { start: 7 }],
  [
    'rows users --index i --match [1,2,"3",true] --start 2027-01-04 --types string,bigint,json,json,Date',
    { match: ['1', 2n, '3', true], start: new Date('2027-01-04T00:00Z') },
  ],
  ['call a 5n +010000-01-01T00:00:00.000Z --types bigint,Date', { args: [5n, new Date('+010000-01-01')] }],
  ['rows --all', { command: 'export-rows', table: undefined }],
  ['rows users --archive a --at index:1799174009590004', { at: 1_799_174_009_590_004 }],
  ['rows users --archive a --at index:7 --csv', { command: 'saved-rows', path: 'a', at: 7, csv: true }],
  ['rows --archive a --at 2028-02-29T00:30+02:00', { at: new Date('2028-02-28T22:30:00Z') }],
  [
    'archive run a --keep 1d --delete-older --verify-every 2h --group-readable --accept=1-x',
    { deleteOlder: true, verifyEveryMs: 7_200_000, groupReadable: true, accept: '1-x' },
  ],
  ['archive run a --keep 0 --backup-every 1h30m', { keepMs: 0, backupEveryMs: 5_400_000, once: false }],
  ['archive status a', { command: 'archive-status', maxLagMs: 60_000 }],
  ['archive changes a users ada --until 2027-01-04T13:00:00.5Z', { key: 'ada', until: new Date(1_799_067_600_500) }],
])('accepts %s', async (line, request) => {
  expect(await read(line)).toMatchObject(request);
});

it('ignores the formats that the environment sets for other commands', async () => {
  expect(await read('rows users --csv', { RAFT_OUTPUT: 'json', RAFT_ENCODING: 'base64' })).toMatchObject({ csv: true });
});

it.each([
  ['rows --csv', '--csv needs a table'],
  ['rows --all --csv', '--csv needs a table'],
  ['rows --limit 5', '--limit needs a table'],
  ['rows --key ada', '--key needs a table'],
  ['rows users ada --limit 5', 'cannot use both --limit and a key'],
  ['rows users ada --index byCity', 'cannot use both --index and a key'],
  ['rows users --archive a --limit 5', 'cannot use both --limit and --archive'],
  ['rows users --all --start a', 'cannot use both --start and --all'],
  ['rows users --backup b --match []', 'cannot use both --match and --backup'],
  ['rows users --all --backup b', 'cannot use both --all and --backup'],
  ['rows users --backup=', '--backup is empty'],
  ['rows users --archive a --at index:9007199254740993', 'invalid --at'],
  ['rows users --backup b --at index:1', '--at needs --archive'],
  ['rows users --match []', '--match needs --index'],
  ['rows users --index i --match paris', 'must be a JSON array'],
  ['rows users --index i --match [9007199254740993]', 'too large for an exact number'],
  [`rows users --index i --match ${'['.repeat(300)}${']'.repeat(300)}`, 'is nested more than'],
  ['rows users --start 5 --types bigint', '--types needs --index'],
  ['rows users --index i --match [1] --types bigint,Date', '--types lists more types'],
  ['rows users --index i --match [1.5] --types bigint', 'not a valid bigint'],
  ['call a 5n', 'needs bigint in --types'],
  ['call a 5 --types Instant', 'each type must be one of'],
  ['call a 2027-01-04T13:00 --types Date', 'a time with its offset'],
  ['call a 2027-02-30 --types Date', 'not a valid Date'],
  ['call a 2027-01-04T13:00:00.0001Z --types Date', 'not a valid Date'],
  ['call a 2027-01-04T13:00 --types Temporal.PlainDate', 'not a valid Temporal.PlainDate'],
  ['call a 2027-01-04T13:00+02:00 --types Temporal.PlainDateTime', 'not a valid Temporal.PlainDateTime'],
  ['call a 2027-01-04T13:00 --types Temporal.PlainTime', 'not a valid Temporal.PlainTime'],
  ['call a 2027-01-04 --types Temporal.PlainYearMonth', 'not a valid Temporal.PlainYearMonth'],
  ['call a {"v":{"seconds":1,"milis":5},"$types":{"/v":"Temporal.Duration"}}', 'not a valid Temporal.Duration'],
  ['rows users --csv --output json', 'cannot use both --csv and --output json'],
  ['rows users YQ== --encoding base64', 'does not accept --encoding base64'],
  ['archive', 'archive needs an action'],
  ['archive constructor a', 'archive needs an action'],
  ['archive run', 'expected "archive run DIR"'],
  ['archive run a b', 'expected "archive run DIR"'],
  ['archive to-backup a', 'expected "archive to-backup DIR FILE"'],
  ['archive changes a t k more', 'expected "archive changes DIR [TABLE [KEY]]"'],
  ['archive status a --keep 1d', 'archive status does not accept --keep'],
  ['archive to-backup a f --until index:1', 'archive to-backup does not accept --until'],
  ['archive changes a --after c --since index:1', 'cannot use both --after and --since'],
  ['archive run a --keep 7', 'must be a duration with its unit'],
])('rejects %s', async (line, message) => {
  await expect(read(line)).rejects.toThrow(message);
});

it.each([
  '7',
  '2027-01-04',
  '2027-01-04T13:00:00',
  '2027-02-30T13:00:00Z',
  '2027-02-29T13:00:00+01:00',
  '2027-04-31T13:00Z',
  '2027-13-01T13:00Z',
  '2027-01-04T24:00Z',
  '2027-01-04T13:00:61Z',
  '2027-01-04T13:00+25:00',
])('rejects the point %s', async (point) => {
  await expect(read(`archive to-backup a f --at ${point}`)).rejects.toThrow('invalid --at');
});
