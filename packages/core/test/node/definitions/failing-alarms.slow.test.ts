import { afterEach, describe, expect, test } from 'vitest';
import { defineObjects, defineStateMachine, defineTables, table } from '../../../src/index.js';
import type { CommandContext } from '../../../src/index.js';
import { startTickets, v2With, v3With } from '../support/tickets.js';
import type { Tickets } from '../support/tickets.js';

let t: Tickets;
afterEach(() => t.cluster.end());

type Account = { charges: number; email: string | null; renewAt?: number };

const thrice = <T>(value: T): T[] => [value, value, value];
const failing = () => t.node(t.leader()).status().stateMachineVersion?.failingAlarms;

function renew(account: Account): void {
  account.charges++;
  account.email = account.email!.toLowerCase();
  account.renewAt! += 86_400_000;
}

/** The calls have a key, which a single state ignores. */
async function start(define: unknown, run = renew, ids?: string[]) {
  const release = (define as (definition: object) => () => object)({
    version: 1,
    initial: { charges: 0, email: null },
    commands: {
      open(this: CommandContext, account: Account) {
        account.renewAt = this.now + 50;
      },
      clear: (account: Account) => void (account.email = null),
      repair: (account: Account) => void (account.email = 'A'),
    },
    queries: { charges: (account: Account) => account.charges },
    alarm: { at: (account: Account) => account.renewAt, run },
  });
  t = await startTickets(release, ids);
  await t.propose('1', 'open', 'a');
  return release;
}

const withCommands = (define: unknown) => (definition: object) =>
  (define as (given: object) => unknown)({ ...definition, replicate: 'commands' });

test.each([defineObjects, defineStateMachine])(
  'an alarm that throws changes nothing, and runs once the data is repaired: %o',
  async (define) => {
    await start(define);
    await t.clock.advance(2000);
    expect([await t.readAll('charges', 'a'), failing()]).toEqual([thrice(0), 1]);
    await t.propose('1', 'repair', 'a');
    await t.clock.advance(5000);
    expect([await t.readAll('charges', 'a'), failing()]).toEqual([thrice(1), undefined]);
  },
);

describe('with logged commands, an alarm that throws', () => {
  test.each([
    ['an object', defineObjects],
    ['a single state', defineStateMachine],
  ])('does not repeat its changes to %s, and runs once the data is repaired', async (_, define) => {
    await start(withCommands(define));
    await t.clock.advance(2000);
    await t.run(t.node(t.leader()).transferLeadership());
    await t.clock.advance(1000);
    expect([await t.readAll('charges', 'a'), failing()]).toEqual([thrice(1), 1]);
    expect(t.logged('alarm_failed')[0]?.message).toContain('failed: a command was rejected');
    await t.propose('1', 'repair', 'a');
    await t.clock.advance(2000);
    expect([await t.readAll('charges', 'a'), failing()]).toEqual([thrice(2), undefined]);
  });

  test.each([defineObjects, defineStateMachine])(
    'keeps its changes if an earlier release proposes it: %o',
    async (define) => {
      await start(withCommands(define));
      await t.clock.advance(100);
      await expect(t.propose('1', '$alarm', 'a')).rejects.toThrow('toLowerCase');
      expect(await t.readAll('charges', 'a')).toEqual(thrice(2));
    },
  );

  test('does not block the leader for all of its trial runs together', async () => {
    let [runs, longestStreak] = [0, 0];
    await start(
      withCommands(defineStateMachine),
      (account) => {
        t.clock.stall(40);
        longestStreak = Math.max(longestStreak, ++runs);
        t.clock.defer(() => (runs = 0));
        renew(account);
      },
      ['1'],
    );
    await t.clock.advance(5000);
    expect([failing(), longestStreak]).toEqual([1, 1]);
  });

  test('is not tried by a new leader before that has applied its log', async () => {
    const release = await start(withCommands(defineObjects), renew, ['1']);
    await t.propose('1', 'repair', 'a');
    await t.run(t.node('1').snapshot());
    await t.restart('1', release, { snapshotThresholdEntries: 0, snapshotThresholdBytes: 0 });
    await t.propose('1', 'clear', 'a');
    await t.clock.advance(100);
    await t.run(t.node('1').stop());
    await t.clock.advance(1000);
    const { storage } = t.cluster.member('1');
    const entries = storage.entries.bind(storage);
    storage.entries = (...range) =>
      new Promise((resolve) => void t.clock.setTimer(t.clock.now() + 50, () => resolve(entries(...range))));
    await t.restart('1', release);
    await t.clock.advance(1000);
    expect([await t.read('1', 'charges', 'a'), failing()]).toEqual([1, 1]);
  });

  test('after it has dropped a bad record gets to the records with the same deadline', async () => {
    await start(withCommands(defineStateMachine), (account) => {
      if (++account.charges <= 3) throw new Error('bad record');
      delete account.renewAt;
    });
    await t.clock.advance(2000);
    expect([await t.readAll('charges', 'a'), failing()]).toEqual([thrice(4), undefined]);
  });

  test('after it has moved its deadline runs once per deadline', async () => {
    await start(withCommands(defineObjects), (account) => {
      account.renewAt! += 1000;
      renew(account);
    });
    await t.clock.advance(2500);
    expect([await t.readAll('charges', 'a'), failing()]).toEqual([thrice(3), 1]);
    await t.propose('1', '$delete', 'a');
    await t.clock.advance(100);
    expect(failing()).toBeUndefined();
  });
});

test.each([defineObjects, defineStateMachine])('an alarm that works is not tried on a copy: %o', async (define) => {
  let runs = 0;
  await start(withCommands(define), (account) => void (runs++, (account.renewAt! += 1000)), ['1']);
  await t.clock.advance(2500);
  expect(runs).toBe(3);
});

test('a new leader tries an overdue alarm on a copy only once', async () => {
  let runs = 0;
  const release = await start(withCommands(defineObjects), (account) => void (runs++, (account.renewAt! += 1000)), [
    '1',
  ]);
  t.skewAll(9500);
  await t.propose('1', 'repair', 'a');
  await t.restart('1', release);
  await t.clock.advance(100);
  // Ten deadlines have passed.
  expect(runs).toBe(10 + 1);
});

describe('a table alarm with a fixed deadline', () => {
  type Rows = { set(key: string, row: object): unknown; delete(key: string): unknown };

  async function startBatches(step: (rows: Rows, run: number) => void): Promise<void> {
    const release = defineTables({
      version: 1,
      tables: { jobs: table<{ runs: number }>(), rows: table<object>() },
      commands: {
        fill(db) {
          for (let at = 0; at < 2200; at++) db.rows.set(String(at), {});
          db.jobs.set('purge', { runs: 0 });
        },
      },
      queries: { runs: (db) => db.jobs.get('purge')!.runs },
      alarms: {
        jobs: { at: ({ runs }) => (runs < 1100 ? 0 : undefined), run: (db, job) => step(db.rows, job.runs++) },
      },
    });
    t = await startTickets(release, ['1']);
    await t.propose('1', 'fill');
    await t.clock.advance(2000);
  }

  test('deletes rows in batches without a backoff or a report', async () => {
    await startBatches((rows, run) => [2 * run, 2 * run + 1].forEach((at) => rows.delete(String(at))));
    expect([await t.read('1', 'runs'), t.errors()]).toEqual([1100, []]);
  });

  test('backs off if it writes as many rows as it deletes, and the report names the fix', async () => {
    await startBatches((rows, run) => rows.delete(String(run)));
    expect([await t.read('1', 'runs'), t.errors()]).toEqual([5, [expect.stringContaining('to this.now + 1')]]);
  });
});

test.each([
  ['at throws', { at: () => JSON.parse(''), run() {} }],
  ['the deadline does not move', { at: () => 0, run() {} }],
])('the status counts an alarm as failing while %s', async (_, alarm) => {
  t = await startTickets(v2With({ alarm: undefined }), ['1']);
  for (const key of ['a', 'b']) await t.propose('1', 'sell', key, '1');
  await t.deploy(v2With({ alarm }));
  await t.clock.advance(2000);
  expect(failing()).toBe(2);
  await t.propose('1', '$delete', 'a');
  await t.clock.advance(100);
  expect(failing()).toBe(1);
});

test('an alarm that is due again as soon as it has run is reported and slowed down', async () => {
  function run(this: CommandContext, account: Account): void {
    account.charges++;
    account.renewAt = this.now;
  }
  await start(defineObjects, run, ['1']);
  // Each command gets a later time than the leader saw when it decided to propose it.
  const node = t.node('1');
  const propose = node.propose.bind(node);
  node.propose = (call) => (t.clock.stall(1), propose(call));
  await t.clock.advance(3000);
  expect(t.errors()).toEqual([expect.stringContaining('still in the past')]);
  expect(await t.read('1', 'charges', 'a')).toBeLessThan(1030);
});

describe.each([
  ['a table', defineTables],
  ['an object', defineObjects],
  ['a single state', defineStateMachine],
])('an alarm of %s that works in 1,100 batches', (_, define) => {
  async function work(delayMs: number): Promise<unknown> {
    function run(this: CommandContext, account: Account): void {
      if (++account.charges < 1100) account.renewAt = this.now + delayMs;
      else delete account.renewAt;
    }
    if (define === defineTables) {
      const release = defineTables({
        version: 1,
        tables: { accounts: table<Account>() },
        commands: { open: (db, key: string) => void db.accounts.set(key, { charges: 0, email: null, renewAt: 0 }) },
        queries: { charges: (db, key: string) => db.accounts.get(key)?.charges },
        alarms: {
          accounts: {
            at: (account) => account.renewAt,
            run(_db, account) {
              run.call(this, account);
            },
          },
        },
      });
      t = await startTickets(release, ['1']);
      await t.propose('1', 'open', 'a');
    } else await start(define, run, ['1']);
    // Time passes between two runs, as on a real disk.
    const node = t.node('1');
    const propose = node.propose.bind(node);
    node.propose = (call) => (t.clock.stall(1), propose(call));
    await t.clock.advance(4000);
    return t.read('1', 'charges', 'a');
  }

  test('is slowed down if it continues at this.now, and the report advises this.now + 1', async () => {
    expect(await work(0)).toBeLessThan(1100);
    expect(t.errors()).toEqual([expect.stringMatching(/still in the past .* set it to this\.now \+ 1 or later/)]);
  });

  test('finishes without a report if it follows that advice', async () => {
    expect([await work(1), t.errors()]).toEqual([1100, []]);
  });
});

test('an alarm whose next deadline passes before each run has ended is not reported', async () => {
  function run(this: CommandContext, account: Account): void {
    if (++account.charges > 1100) delete account.renewAt;
    else account.renewAt = this.now + 1;
    t.clock.stall(2);
  }
  await start(defineObjects, run, ['1']);
  await t.clock.advance(20_000);
  expect([await t.read('1', 'charges', 'a'), t.errors()]).toEqual([1101, []]);
});

test('a version must repeat the alarm, or end it', async () => {
  const omitting = v3With({}, {});
  for (const release of [omitting, v3With({ version: 4, previous: omitting }, {})])
    expect(release).toThrow('version 3 omits alarm, which would end the deadlines of previous');
  t = await startTickets(v3With({ version: 4, previous: omitting, alarm: undefined }), ['1']);
});

test.each([defineObjects, defineStateMachine])(
  'an alarm runs although its state has private fields: %o',
  async (define) => {
    function run(account: Account & { url?: URL }): void {
      account.charges += (account.url ??= new URL('x:y')).pathname.length;
      account.renewAt! += 1000;
    }
    await start(withCommands(define), run, ['1']);
    await t.clock.advance(2500);
    expect([await t.read('1', 'charges', 'a'), t.errors()]).toEqual([3, []]);
  },
);
