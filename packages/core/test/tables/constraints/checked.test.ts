import { type } from 'arktype';
import * as v from 'valibot';
import { expect, test } from 'vitest';
import { z } from 'zod';
import { checked, defineObjects, defineStateMachine } from '../../../src/index.js';
import type { ObjectCommandContext } from '../../../src/index.js';
import { startRows } from '../rows/support.js';
import { violationOf } from './support.js';

const echo = checked(
  [v.pipe(v.string(), v.trim()), type({ cents: 'bigint' }), z.number().default(1)],
  (_state: object, ...args) => args,
);
const slow = checked([z.string().refine(async () => true)], (_state: object) => {});
const functions = { echo, slow };
const single = defineStateMachine({ initial: {}, commands: functions, queries: functions });

test("a checked command or query gets the schemas' outputs", async () => {
  const t = await startRows(single);
  const node = t.node(t.followers()[0]);
  for (const call of [node.propose(['echo', ' a ', { cents: 5n }]), node.read(['echo', ' a ', { cents: 5n }])])
    expect(await t.run(call)).toEqual(['a', { cents: 5n }, 1]);
});

test.each<[string, [string, ...unknown[]], string[]]>([
  ['an invalid property', ['echo', 'a', { cents: '5n' }], ['1', 'cents']],
  ['a missing argument', ['echo'], ['0']],
  ['a surplus argument', ['echo', 'a', { cents: 5n }, 1, null], ['3']],
  ['an asynchronous schema', ['slow', 'a'], ['0']],
])('%s fails with its path', async (_, call, path) => {
  const t = await startRows(single);
  const node = t.node(t.followers()[0]);
  const expected = { code: 'RAFT_INVALID_ARGUMENT', path };
  expect(await violationOf(t.run(node.propose(call)))).toMatchObject(expected);
  await expect(t.run(node.read(call))).rejects.toMatchObject(expected);
});

test("an object's checked command gets its this, and no schema covers the key", async () => {
  const close = checked([z.number()], function (this: ObjectCommandContext, _state: object, ms) {
    this.delete();
    return this.now > ms;
  });
  const t = await startRows(defineObjects({ version: 1, initial: {}, commands: { close }, queries: {} }), ['1']);
  expect(await t.run(t.node('1').propose(['close', 'key', 1e12]))).toBe(true);
  expect(await t.run(t.node('1').read(['$keys']))).toEqual({ keys: [] });
});

test('a logged command cannot be checked, but its queries can', () => {
  const logged = { replicate: 'commands', initial: {}, commands: {}, queries: { echo } } as const;
  expect(() => defineStateMachine(logged)).not.toThrow();
  expect(() => defineStateMachine({ ...logged, commands: { echo } })).toThrow('commands.echo is checked');
});

test.each([
  ['invalid schemas of checked', z.string(), () => {}],
  ['invalid schema 2 of checked', [z.string(), String], () => {}],
  ['invalid function of checked', [], undefined],
  ['the function of checked is async', [], async () => {}],
])('checked throws: %s', (message, schemas, run) => {
  expect(() => checked(schemas as never, run as never)).toThrow(message);
});
