import { afterEach, describe, expect, onTestFinished, test } from 'vitest';
import { defineObjects, defineStateMachine, defineTables, InvalidArgumentError, table } from '../../../src/index.js';
import { instrumentsOf } from '../../../src/node/instruments/instruments.js';
import { script, scripted } from '../../tables/support.js';
import type { Db, Row } from '../../tables/support.js';
import { startTickets } from '../support/tickets.js';
import type { Tickets } from '../support/tickets.js';

let t: Tickets;
let records: { message: string; fields: Record<string, unknown> | undefined }[];
afterEach(() => t.cluster.end());

const SECRET = 'hunter2';
const FORGED_FRAME = `    at ${SECRET} (/${SECRET}.js:1:1)`;

const creditsOf = (tenant: unknown): unknown => (tenant as { credits: number }).credits;
const propertyOf = (holder: unknown, key: string): unknown => (holder as Record<string, unknown>)[key];
const recurse = (): number => recurse() + 1;
function raise(error: unknown): never {
  throw error;
}
function editError(input: string, edit: (error: Error) => unknown): void {
  try {
    propertyOf(undefined, input);
  } catch (error) {
    // Format the stack before the edit.
    void (error as Error).stack;
    edit(error as Error);
    throw error;
  }
}

const bugs: Record<string, (input: string) => unknown> = {
  property: (input) => propertyOf(undefined, input),
  json: (input) => JSON.parse(input),
  bigint: (input) => BigInt(input),
  recursion: recurse,
  result: (input) => ({ [input]: Number.NaN }),
  functionName: (input) => ({ [input]: () => creditsOf(undefined) })[input]!(),
  methodName: (input) => Object.fromEntries([[input, () => creditsOf(undefined)]])[input]!(),
  shortened: (input) => editError(input, (error) => (error.message = error.message.split('\n')[0]!)),
  replaced: (input) => editError(input, (error) => (error.message = 'failed')),
  appended: (input) => editError(input, (error) => (error.stack += `\n${input}`)),
  renamed: (input) => editError(input, (error) => Object.defineProperty(error, 'name', { value: input })),
};
const rejections: Record<string, (input: string) => unknown> = {
  plain: (input) => raise(new Error(input)),
  range: (input) => raise(new RangeError(`${input}\n    at JSON.parse (<anonymous>)`)),
  coded: (input) => raise(Object.assign(new TypeError(input), { code: 'INVALID' })),
  named: (input) => raise(Object.assign(new TypeError(input), { name: input })),
  subclass: (input) => raise(new (class extends TypeError {})(input)),
  object: (input) => raise({ name: 'TypeError', message: input, stack: input }),
  library: (input) => raise(new InvalidArgumentError(input)),
  string: raise,
  proxy: () => raise(new Proxy({}, { getPrototypeOf: () => raise(new Error('trap')) })),
};

const functions = {
  charge: () => creditsOf(undefined),
  ...Object.fromEntries(
    Object.entries({ ...bugs, ...rejections }).map(([name, run]) => [
      name,
      (...args: unknown[]) => run(args.at(-1) as string),
    ]),
  ),
};
const common = { commands: functions, queries: functions };
const tables = { ...common, version: 1, tables: { rows: table() } };

async function start(release: () => object, ids = ['1']): Promise<void> {
  records = [];
  t = await startTickets(release, ids, {
    snapshotThresholdEntries: 0,
    snapshotThresholdBytes: 0,
    logger: (_level, message, fields) => void records.push({ message, fields }),
  });
}
const reports = () => records.filter(({ fields }) => fields?.['event'] === 'state_machine_bug');
const countOf = (id: string): number => instrumentsOf(t.node(id))!.bugCount();

/** The key is for `defineObjects`. */
async function callBoth(name: string, input: string): Promise<void> {
  for (const call of [t.propose, t.read])
    expect(await Promise.allSettled([call('1', name, 'key', input)])).toMatchObject([{ status: 'rejected' }]);
}

describe.each([
  ['tables that log commands', defineTables({ ...tables, replicate: 'commands' }), 3],
  ['tables that log rows', defineTables(tables), 1],
  ['objects', defineObjects({ ...common, initial: {} }), 1],
  ['objects that log commands', defineObjects({ ...common, replicate: 'commands', initial: {} }), 3],
  ['one state that logs commands', defineStateMachine({ ...common, replicate: 'commands', initial: {} }), 3],
  ['one state', defineStateMachine({ ...common, initial: {} }), 1],
  ['one state with a version', defineStateMachine({ ...common, version: 1, initial: {} }), 1],
])('with %s', (_, release, runners) => {
  test('each member that runs a command with a bug counts it, and logs its location once per minute', async () => {
    const ids = ['1', '2', '3'];
    await start(release, ids);
    for (let i = 0; i < 20; i++) await expect(t.propose('2', 'charge', 'key')).rejects.toThrow("reading 'credits'");
    await t.clock.advance(1000);
    expect(ids.map(countOf).filter(Boolean)).toEqual(Array.from({ length: runners }, () => 20));
    expect(reports()).toHaveLength(runners);
    expect(reports()[0]).toMatchObject({
      message: expect.stringMatching(
        /^the command charge threw a TypeError.* at creditsOf \(.*bugs\.slow\.test\.ts:\d+/,
      ),
      fields: { command: 'charge', errorClass: 'TypeError' },
    });
    await t.clock.advance(60_000);
    await expect(t.propose('2', 'charge', 'key')).rejects.toThrow('credits');
    await t.clock.advance(1000);
    expect(reports()).toHaveLength(2 * runners);
  });

  test('a bug in a query is reported', async () => {
    await start(release);
    for (let i = 0; i < 3; i++) await expect(t.read('1', 'charge', 'key')).rejects.toThrow('credits');
    const frames = expect.arrayContaining([expect.stringContaining('creditsOf')]);
    expect([countOf('1'), reports()]).toMatchObject([3, [{ fields: { query: 'charge', frames } }]]);
  });

  test.each([SECRET, `x\n${FORGED_FRAME}`, FORGED_FRAME])('the input %j does not reach the log', async (input) => {
    await start(release);
    for (const name of Object.keys(bugs)) await callBoth(name, input);
    await expect(t.propose('1', input, 'key')).rejects.toThrow('unknown function');
    await expect(t.read('1', input, 'key')).rejects.toThrow('unknown function');
    expect(reports()).toHaveLength(2 * Object.keys(bugs).length);
    expect(reports().filter(({ fields }) => fields!['error'] !== undefined)).toEqual([]);
    expect(JSON.stringify(records)).not.toContain(SECRET);
  });

  test('an input with line breaks does not reach the log with a higher stackTraceLimit', async () => {
    const { stackTraceLimit } = Error;
    onTestFinished(() => void (Error.stackTraceLimit = stackTraceLimit));
    Error.stackTraceLimit = 50;
    await start(release);
    for (const name of Object.keys(bugs)) await callBoth(name, `a\n    at ${SECRET}:1:1\n    at b`);
    expect(reports()[0]!.message).toContain('bugs.slow.test.ts');
    expect(JSON.stringify(records)).not.toContain(SECRET);
  });

  test('deliberate rejections are not reported', async () => {
    await start(release);
    for (const name of Object.keys(rejections)) await callBoth(name, SECRET);
    expect([countOf('1'), reports()]).toEqual([0, []]);
  });

  test('a replay logs a bug at most once', async () => {
    await start(release);
    for (let i = 0; i < 20; i++) await expect(t.propose('1', 'charge', 'key')).rejects.toThrow('credits');
    await t.clock.advance(60_000);
    records.length = 0;
    await t.restart('1', release);
    await t.clock.advance(5000);
    expect([countOf('1'), reports().length]).toEqual(runners === 1 ? [0, 0] : [20, 1]);
  });
});

describe.each(['rows', 'commands'])('with tables that log %s', (replicate) => {
  const release = scripted({ replicate, tables: { a: table(), b: table<Row>().index('byFee', ({ fee }) => [fee]) } });

  test.each<[string, string, (db: Db) => unknown]>([
    ['NaN', 'a row of a that cannot be stored', (db) => db.a.set(SECRET, { [SECRET]: Number.NaN })],
    ['a RegExp', 'a row of a that cannot be stored', (db) => db.a.set(SECRET, { at: /x/ })],
    ['a string as a row', 'a row of a that cannot be stored', (db) => db.a.set(SECRET, SECRET)],
    ['an undefined key', 'a key of a that is not a string', (db) => db.a.get(undefined as never)],
  ])('%s is reported at the call of db', async (_, problem, code) => {
    await start(release);
    await expect(t.propose('1', ...script(code))).rejects.toMatchObject({ code: 'RAFT_COMMAND_REJECTED' });
    const message = expect.stringContaining(`the command run threw an InvalidArgumentError for ${problem}`);
    expect([countOf('1'), reports()]).toMatchObject([1, [{ message, fields: { errorClass: 'InvalidArgumentError' } }]]);
    expect((reports()[0]!.fields!['frames'] as string[])[0]).toContain('bugs.slow.test.ts');
    expect(JSON.stringify(records)).not.toContain(SECRET);
  });

  test.each<[string, (db: Db) => unknown]>([
    ['a change in place', (db) => void (db.a.set('key', { n: 1 }).n += Number.NaN)],
    ['an index value that is removed in place', (db) => void delete db.b.set('key', { fee: 1 }).fee],
    ['a RegExp as the result', () => /x/],
    ['a promise as the result', () => Promise.resolve()],
  ])('%s is reported without the locations of the library', async (_, code) => {
    await start(release);
    await expect(t.propose('1', ...script(code))).rejects.toMatchObject({ code: 'RAFT_COMMAND_REJECTED' });
    expect(reports()).toMatchObject([{ message: expect.stringContaining('suggests a bug; '), fields: { frames: [] } }]);
  });

  test('a change in place, an index value and the key of a query are reported, but not an invalid cursor', async () => {
    await start(release);
    const calls = [
      () => t.propose('1', ...script((db) => void (db.a.set(SECRET, { n: 1 }).n += Number.NaN))),
      () => t.propose('1', ...script((db) => db.b.set(SECRET, {}))),
      () => t.read('1', ...script((db) => db.a.get(1 as never))),
      () => t.propose('1', ...script((db) => db.a.list({ limit: 1, after: SECRET }))),
    ];
    for (const call of calls) await expect(call()).rejects.toThrow(/cannot|invalid/);
    expect([countOf('1'), reports().length]).toEqual([3, 3]);
    expect(JSON.stringify(records)).not.toContain(SECRET);
  });
});

/** With the two frames that the test adds, these reach the limit. */
const fullStack = () => Array<string>(Error.stackTraceLimit - 2).fill('parse (unknown)');

// The gate does not run Bun, so this test imitates the stacks of Bun 1.5.
test.each<[string, ErrorConstructor, string, string[], boolean]>([
  ['a stack overflow', RangeError, 'Maximum call stack size exceeded.', [], true],
  ['JSON.parse', SyntaxError, 'JSON Parse error', ['<parse> (:0)', 'parse (unknown)'], true],
  ['JSON.parse with a full stack', SyntaxError, 'JSON Parse error', ['<parse> (:0)', ...fullStack()], true],
  ['toISOString', RangeError, 'Invalid Date', ['toISOString (unknown)'], true],
  ['a built-in function in JavaScript', RangeError, 'Array index out of range', ['with (native:1:11)'], true],
  ['a bug below sort', TypeError, 'undefined is not an object', ['sort (unknown)'], true],
  ['a deliberate SyntaxError', SyntaxError, 'invalid', ['<parse> (:0)'], false],
])('on Bun, %s is classified as on Node.js', async (_, type, message, top, isBug) => {
  const frames = [...top, '<anonymous> (/app.js:3:56)', 'loadAndEvaluateModule (native:2)'];
  const stack = [`${type.name}: ${message}`, ...frames.map((frame) => `    at ${frame}`)].join('\n');
  await start(scripted({ replicate: 'rows', tables: { a: table() } }));
  const fail = () => raise(Object.assign(new type(message), { stack }));
  await expect(t.propose('1', ...script(fail))).rejects.toThrow(message);
  expect(reports().map(({ fields }) => fields!['frames'])).toEqual(isBug ? [['/app.js:3:56']] : []);
});
