import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { structuredCodec } from '@raft/core';
import { expect, it, onTestFinished, vi } from 'vitest';
import { temporaryDirectory } from '../../support/cleanup.js';
import { skipStalls } from '../../support/stall-free-clock.js';
import { failed, keysOf, linesOf, patient, startShop, tokenOf } from '../support/rows-client.js';

skipStalls();

/** Archives an empty shop, and then three versions of one row. */
async function archived() {
  const { node, run } = await startShop();
  const scratch = temporaryDirectory();
  const directory = join(scratch, 'archive');
  expect((await run(`archive run ${directory} --once`)).code).toBe(0);
  for (const n of [1, 2, 3]) await node.propose(['put', 'notes', 'k', { n }], patient);
  await node.propose(['fill', 1], patient);
  expect((await run(`archive run ${directory} --once`)).code).toBe(0);
  const calls = linesOf(await run(`archive changes ${directory} notes k`)).filter(({ cause }) => cause === 'call');
  return { node, run, scratch, directory, calls: calls as { index: number; cursor: string; time: string }[] };
}

it('prints the history of a row, and its state at a point, without a server', async () => {
  const { node, run, scratch, directory, calls } = await archived();
  await node.stop();
  expect(calls).toMatchObject([
    {
      call: ['put', 'notes', 'k', { n: 1 }],
      changes: [{ after: { n: 1 } }],
      time: expect.stringMatching(/^\d{4}-.*Z$/),
    },
    { changes: [{ before: { n: 1 }, after: { n: 2 } }] },
    { changes: [{ before: { n: 2 }, after: { n: 3 } }] },
  ]);
  const [first, second] = calls;
  const at = `index:${second!.index}`;
  for (const start of [`--after ${first!.cursor}`, `--since ${at}`])
    expect(linesOf(await run(`archive changes ${directory} notes k ${start} --until ${at}`))).toEqual([second]);

  const row = { table: 'notes', key: 'k', row: { n: 2 } };
  expect(linesOf(await run(`rows --archive ${directory} --at ${at}`))).toEqual([row]);
  expect(keysOf(await run(`rows --archive ${directory}`))).toEqual(['k', 'u1000']);
  for (const line of [`rows note --archive ${directory}`, `archive changes ${directory} note`])
    expect(await run(line)).toEqual(failed(2, '"note"'));

  const file = join(scratch, 'shop.backup');
  const saved = await run(`archive to-backup ${directory} ${file} --at ${at} --output json`);
  expect(linesOf(saved)).toEqual([{ file, index: second!.index, time: expect.stringMatching(/Z$/) }]);
  expect(linesOf(await run(`rows --backup ${file}`))).toEqual([row]);
  expect(await run(`archive to-backup ${directory} ${file}2 --at 2999-01-01T00:00Z`)).toEqual(failed(5, '2999'));
  expect(existsSync(`${file}2`)).toBe(false);
  for (const target of ['-', scratch])
    expect(await run(`archive to-backup ${directory} ${target}`)).toEqual(failed(2, 'not a regular file'));
});

it('names the types of the values that JSON lacks', async () => {
  const { node, run } = await startShop({ codec: structuredCodec() });
  const directory = join(temporaryDirectory(), 'archive');
  await node.propose(['put', 'notes', 'k', { at: new Date(0) }], patient);
  await run(`archive run ${directory} --once`);
  await node.propose(['put', 'notes', 'k', { at: 0 }], patient);
  await run(`archive run ${directory} --once`);
  const types = linesOf(await run(`archive changes ${directory} notes k`)).map((line) => line['$types']);
  expect([types.at(-1), Object.values(Object.assign({}, ...types)).filter((type) => type !== 'Date')]).toEqual([
    { '/changes/0/before/at': 'Date' },
    [],
  ]);
});

it('reports the lag, and exits with 1 if it is too long', async () => {
  const { node, run, directory } = await archived();
  await node.stop();
  const [status] = linesOf(await run(`archive status ${directory} --max-lag 1h --output json`));
  expect(status).toMatchObject({ isLate: false, ranges: [{ since: { time: expect.any(String) } }] });
  vi.useFakeTimers({ toFake: ['Date'], now: Date.parse(status!['completeUntil'] as string) + 90_000 });
  onTestFinished(() => void vi.useRealTimers());
  expect(await run(`archive status ${directory}`)).toEqual({
    code: 1,
    stdout: expect.stringMatching(
      /^range .*\(index:\d+\)\ncomplete until .*Z\nlag +1m30s \(LATE: more than 1m\)\nbytes/,
    ),
    stderr: '',
  });
  const tolerant = await run(`archive status ${directory} --max-lag 2m --output json`);
  expect([tolerant.code, ...linesOf(tolerant)]).toMatchObject([0, { lagMs: 90_000, isLate: false }]);
  const missing = await run(`archive status ${directory}2`);
  expect(missing).toMatchObject({ stdout: '', stderr: expect.stringContaining(`${directory}2`) });
  expect(missing.code).not.toBe(0);
});

it('says how old the end of a late archive is, unless a point is given', async () => {
  const { node, run, directory, calls } = await archived();
  await node.stop();
  const end = linesOf(await run(`archive status ${directory} --output json`))[0]!['completeUntil'] as string;
  const lines = { [`rows notes --archive ${directory}`]: '--at', [`archive changes ${directory} notes`]: '--until' };
  onTestFinished(() => void vi.useRealTimers());
  for (const [line, flag] of Object.entries(lines)) {
    vi.useFakeTimers({ toFake: ['Date'], now: Date.parse(end) + 60_000 });
    const current = await run(line);
    expect(current).toMatchObject({ code: 0, stderr: '' });
    vi.setSystemTime(Date.parse(end) + 20 * 86_400_000);
    for (const output of ['', ' --output json'])
      expect(await run(line + output)).toEqual({ ...current, stderr: expect.stringContaining(`${end}, 20d ago`) });
    expect(await run(`${line} ${flag} index:${calls.at(-1)!.index}`)).toEqual(current);
  }
});

it('follows the changes of a running archiver until both are interrupted', async () => {
  const { node, run, directory, calls } = await archived();
  const stop = new AbortController();
  onTestFinished(() => stop.abort());
  const interrupted = (): AbortSignal => stop.signal;
  const archiver = run(`archive run ${directory} --output json`, { interrupted });
  const follower = run(`archive changes ${directory} notes k --follow --after ${calls.at(-1)!.cursor}`, {
    interrupted,
    stdout: (line) => void (String(line).includes('"after":{"n":4}') && stop.abort()),
  });
  await node.propose(['put', 'notes', 'k', { n: 4 }], patient);
  expect(await follower).toMatchObject({ code: 0, stderr: '' });
  const { code, stderr } = await archiver;
  expect([code, linesOf({ code, stderr, stdout: stderr }).at(-1)]).toEqual([
    0,
    { level: 'info', time: expect.any(String), event: 'archive_stopped', msg: 'stopped' },
  ]);
  expect((await run(`archive run ${directory} --once`, { interrupted })).code).toBe(1);
});

it('stops at another cluster until that is accepted', async () => {
  const { directory } = await archived();
  const { node, run } = await startShop();
  await node.propose(['put', 'notes', 'other', {}], patient);
  expect(await run(`archive run ${directory}`)).toEqual(failed(1, 'archive accept'));
  const asWriter = { env: { RAFT_TOKEN: tokenOf('write') } };
  expect(await run(`archive accept ${directory}`, asWriter)).toEqual(failed(1, 'admin role'));
  expect((await run(`archive accept ${directory}`)).code).toBe(0);
  expect(keysOf(await run(`rows --archive ${directory}`))).toEqual(['other']);
});
