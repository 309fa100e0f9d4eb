import { testStateMachine } from '@raft/testkit';
import { describe, expect, it, vi } from 'vitest';
import { contextOf, defineTables, table } from '../../src/index.js';

const describeCall = (db: object, value: unknown) => {
  const context = contextOf(db);
  return [context.now, context.maxEntryBytes, context.sizeOf(value)];
};
const tablesOf = (length: number) => Object.fromEntries(Array.from({ length }, (_, at) => [`t${at}`, table()]));

describe.each([1, 20])('contextOf, with %i tables,', (count) => {
  const start = (replicate: 'rows' | 'commands') =>
    testStateMachine(
      defineTables({
        version: 1,
        replicate,
        tables: tablesOf(count),
        commands: { describeCall, spread: (db) => contextOf({ ...db }).now, names: (db) => Object.keys(db).length },
        queries: { describeCall },
      }),
    );

  it('has the time, the limit and the codec of a command', async () => {
    const app = start('rows');
    await app.advance(5);
    expect(await app.propose(['describeCall', 'é'])).toEqual([app.now, 4 * 2 ** 20, 4]);
    expect([await app.propose(['spread']), await app.propose(['names'])]).toEqual([app.now, count]);
  });

  it('refuses the db of a query or a logged command', async () => {
    await expect(start('rows').read(['describeCall', 1])).rejects.toThrow('the first argument of a command');
    await expect(start('commands').propose(['describeCall', 1])).rejects.toThrow('that logs rows');
  });
});

describe('requires', () => {
  it('runs each check with the definition and the name of the table', () => {
    const [first, second] = [vi.fn<() => void>(), vi.fn<() => void>()];
    const checked = table<{ n: number }>()
      .requires(first)
      .index('byN', ({ n }) => [n])
      .requires(second);
    const definition = { version: 1, tables: { a: checked }, commands: {}, queries: {} };
    defineTables(definition);
    expect([first.mock.calls, second.mock.calls]).toEqual([[[definition, 'a']], [[definition, 'a']]]);
  });

  it('lets a check refuse the definition', () => {
    const a = table().requires(() => expect.unreachable('needs an alarm'));
    expect(() => defineTables({ version: 1, tables: { a }, commands: {}, queries: {} })).toThrow('needs an alarm');
  });

  it.each([undefined, async () => {}])('refuses the check %s', (check) => {
    expect(() => table().requires(check as never)).toThrow(expect.objectContaining({ code: 'RAFT_INVALID_ARGUMENT' }));
  });
});
