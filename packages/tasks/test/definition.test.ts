import { defineTables, table } from '@raft/core';
import { testStateMachine } from '@raft/testkit';
import { expect, it } from 'vitest';
import { defineTasks, task } from '../src/index.js';
import { type Any, startQueue } from './support.js';

const tasks = defineTasks({ job: task<string>() });
const queue = tasks.queue({});
const app: Any = { subscribe: () => () => {} };

it.each<[string, Any]>([
  ["do not support replicate: 'commands'", { replicate: 'commands' }],
  ['add ...queue.alarms', { alarms: undefined }],
  ['add ...queue.alarms', { alarms: { tasks: { at: () => false, run() {} } } }],
  ['add ...queue.commands', { commands: {} }],
  ['add ...queue.queries', { queries: {} }],
  ['pass all of queue.tables', { tables: { tasks: queue.tables.tasks } }],
])('defineTables says: %s', (message, fields) => {
  expect(() => defineTables({ version: 1, ...queue, ...fields })).toThrow(message);
});

it.each<[string, () => unknown]>([
  ['unknown name retries', () => task({ retries: 3 } as Any)],
  ['invalid attempts', () => task({ attempts: 0 })],
  ['invalid timeoutMs', () => task({ timeoutMs: '5' as Any })],
  ['invalid maxTasks', () => task({ maxTasks: Infinity })],
  ['backoffMs must be an object', () => task({ backoffMs: 5 as Any })],
  ['invalid backoffMs.max', () => task({ backoffMs: { min: 5 } as Any })],
  ['min must not be greater than max', () => task({ backoffMs: { min: 5, max: 4 } })],
  ['at least one kind', () => defineTasks({})],
  ['invalid kind job', () => defineTasks({ job: task as Any })],
  ['invalid kind constructor', () => defineTasks({ constructor: task() })],
  ['reserved for the queue', () => tasks.queue({ tasks: table() })],
  ['unknown name jbo', () => tasks.queue({}, { jbo: {} } as Any)],
  ['unknown name failed', () => tasks.queue({}, { job: { failed() {} } } as Any)],
  ['must be a synchronous function', () => tasks.queue({}, { job: { async done() {} } as Any })],
  ['app must be a node', () => tasks.work(Promise.resolve(app) as Any, { job() {} })],
  ['unknown name jbo', () => tasks.work(app, { jbo() {} } as Any)],
  ['one or more functions', () => tasks.work(app, {})],
  ['unknown name parallel', () => tasks.work(app, { job() {} }, { parallel: 2 } as Any)],
  ['invalid concurrency', () => tasks.work(app, { job() {} }, { concurrency: 0.5 })],
  ['invalid leaseMs', () => tasks.work(app, { job() {} }, { leaseMs: Infinity })],
  ['onError must be a function', () => tasks.work(app, { job() {} }, { onError: true as Any })],
])('an invalid argument throws: %s', (message, call) => {
  expect(call).toThrow(
    expect.objectContaining({ code: 'RAFT_INVALID_ARGUMENT', message: expect.stringContaining(message) }),
  );
});

it.each([{ graceMs: -1 }, { graceMs: Number.NaN }, { timeoutMs: 5 }])('stop rejects %j', async (options) => {
  await using worker = tasks.work(app, { job() {} });
  await expect(worker.stop(options as Any)).rejects.toMatchObject({ code: 'RAFT_INVALID_ARGUMENT' });
});

it('enqueue refuses the db of a query, or of a definition without the queue', async () => {
  const add = (db: Any) => tasks.enqueue(db, 'job', 'a');
  const inQuery = testStateMachine(defineTables({ version: 1, ...queue, queries: { ...queue.queries, add } }));
  await expect(inQuery.read(['add'])).rejects.toThrow('the first argument of a command');
  const without = testStateMachine(defineTables({ version: 1, tables: {}, commands: { add }, queries: {} }));
  await expect(without.propose(['add'])).rejects.toThrow('queue.tables');
});

it('a payload is optional', async () => {
  const bare = defineTasks({ tick: task<void>() });
  const fields = bare.queue({});
  const commands = { ...fields.commands, add: (db: Any) => bare.enqueue(db, 'tick', undefined) };
  const machine = testStateMachine(defineTables({ version: 1, ...fields, commands }));
  await machine.propose(['add']);
  const payloads: unknown[] = [];
  await bare.runReady(machine, { tick: (payload) => void payloads.push(payload) });
  expect(payloads).toStrictEqual([undefined]);
});

it('runReady returns the number of attempts', async () => {
  const started = startQueue();
  await started.app.propose(['add', [1, 2, 3]]);
  expect(await started.tasks.runReady(started.app, { job() {} })).toBe(3);
});
