import { inspect } from 'node:util';
import { expect, onTestFinished, test, vi } from 'vitest';
import { CommandRejectedError, PartialFailureError, proposeTraced } from '../../../src/index.js';
import { guardLogger } from '../../../src/util/callbacks.js';
import { script } from '../support.js';
import type { Db, Row } from '../support.js';
import { rows, startRows } from './support.js';

const SECRET = 'hunter2';
const SUMMARY = 'a command was rejected with the code TOKEN; its message is not logged, because it may quote a secret';

function refuse(): never {
  throw Object.assign(new Error(`unknown token ${SECRET}`), { code: 'TOKEN', token: SECRET });
}

async function start(release = rows()) {
  const records: Row[] = [];
  const t = await startRows(release, ['1'], {
    logger: (_level, message, fields) => void records.push({ message, ...fields }),
  });
  async function recordOf(event: string): Promise<Row> {
    await t.clock.advance(50);
    expect(inspect(records, { depth: null, showHidden: true })).not.toContain(SECRET);
    return records.find((record) => record.event === event);
  }
  function startJob(job: () => unknown): void {
    const stop = t.node('1').whileLeader(job);
    onTestFinished(() => t.run(stop()));
  }
  return { t, recordOf, startJob };
}

const withLocation = {
  code: 'RAFT_COMMAND_REJECTED',
  cause: { code: 'TOKEN' },
  stack: expect.stringMatching(/^[^\n]*\n +at [^\n]*rejection-logs\.test\.ts:1\d:/),
};

test.each<[string, (error: Row) => unknown]>([
  ['rethrows it', (error) => error],
  ['throws its cause', (error) => error.cause],
  ['wraps it', (error) => new Error(`sync failed: ${error.message}`, { cause: error })],
  ['collects it', (error) => new AggregateError([new Error('other'), error])],
  ['suppresses it', (error) => new SuppressedError(new Error('cleanup'), error)],
  [
    'has it behind a revoked proxy and many objects',
    (error) => {
      const { proxy, revoke } = Proxy.revocable({}, {});
      revoke();
      return Object.assign(new Error('failed'), {
        proxy,
        rows: [...Array.from({ length: 11_000 }, () => ({})), { error }],
      });
    },
  ],
  ['puts it into an object', (error) => ({ step: 2, error })],
  [
    'has it among other failures',
    (error) => new PartialFailureError([new Error('other'), error].map((reason) => ({ status: 'rejected', reason }))),
  ],
])('job_failed has only the code and the location of a rejection if the job %s', async (_, wrap) => {
  const { t, recordOf, startJob } = await start();
  startJob(() => t.call('1', refuse).catch((error: unknown) => Promise.reject(wrap(error))));
  expect(await recordOf('job_failed')).toMatchObject({
    message: expect.stringContaining(`a whileLeader job failed: ${SUMMARY}`),
    error: withLocation,
  });
});

test('job_failed has the codes of the errors next to a rejection', async () => {
  const { t, recordOf, startJob } = await start();
  const refused = Object.assign(new Error('connect'), { code: 'ECONNREFUSED' });
  startJob(() => Promise.any([t.call('1', refuse), Promise.reject(refused)]));
  expect((await recordOf('job_failed')).message).toBe(
    `a whileLeader job failed: ${SUMMARY}; other errors: ECONNREFUSED`,
  );
});

test('job_failed has any other error as it is', async () => {
  const { recordOf, startJob } = await start();
  const error = new Error('connect ECONNREFUSED');
  startJob(() => Promise.reject(Object.assign(error, { cause: error })));
  const record = await recordOf('job_failed');
  expect(record.message).toBe('a whileLeader job failed: connect ECONNREFUSED');
  expect(record.error).toBe(error);
});

test('alarm_failed has only the code and the location of what the alarm threw', async () => {
  const { t, recordOf } = await start(rows({ alarms: { b: { at: () => 0, run: refuse } } }));
  await t.propose('1', (db: Db) => void db.b.set('due', {}));
  expect(await recordOf('alarm_failed')).toMatchObject({
    message: `the alarm of "b/due" failed: ${SUMMARY}`,
    error: withLocation,
  });
});

test('callback_failed has only the code of a rejection that a listener has awaited', async () => {
  const { t, recordOf } = await start();
  t.node('1').subscribe(
    script(() => 1),
    () => t.call('1', refuse),
  );
  expect(await recordOf('callback_failed')).toMatchObject({ error: withLocation });
});

test('a span has only the code of a rejection, and the caller gets all of it', async () => {
  const { t } = await start();
  const span = {
    setAttribute() {},
    addEvent() {},
    setStatus() {},
    end() {},
    recordException: vi.fn<(error: unknown) => void>(),
  };
  const traced = proposeTraced({ startSpan: () => span }, t.node('1'), script(refuse));
  await expect(t.run(traced)).rejects.toThrow(`unknown token ${SECRET}`);
  expect(span.recordException.mock.calls).toMatchObject([[{ ...withLocation, message: SUMMARY }]]);
});

test('the default logger prints only the code of a rejection', () => {
  const printed = vi.spyOn(console, 'error').mockImplementation(() => {});
  onTestFinished(() => printed.mockRestore());
  const error = new CommandRejectedError({ code: 'TOKEN', token: SECRET });
  guardLogger(undefined)('error', 'failed', { error });
  expect(printed.mock.calls).toEqual([[expect.stringContaining(SUMMARY)]]);
  expect(inspect(printed.mock.calls)).not.toContain(SECRET);
});
