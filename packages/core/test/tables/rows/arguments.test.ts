import { describe, expect, test } from 'vitest';
import { defineObjects, defineStateMachine, defineTables, structuredCodec, table } from '../../../src/index.js';
import { startRows } from './support.js';

const SECRET = 'correct-horse';
const custom = {
  encode: (value: unknown) => new TextEncoder().encode(JSON.stringify(value)),
  decode: (bytes: Uint8Array) => JSON.parse(new TextDecoder().decode(bytes)),
};
const commands = {
  login: () => true,
  fail() {
    throw new Error('wrong password');
  },
  order() {},
  raise(...args: unknown[]) {
    throw args.at(-1);
  },
  register(...args: unknown[]) {
    const form = JSON.parse(args.at(-1) as string);
    const issue = {
      message: 'invalid',
      input: form.password,
      received: `"${form.password}"`,
      path: [{ input: form, key: 'email' }],
    };
    const params = { originalValue: form, resolved: [form.password], min: 8 };
    const cause = Object.assign(new Error('invalid'), { name: 'ValidationError', value: form, params });
    const details = { issues: [issue, { received: 'number' }] };
    throw Object.assign(new Error('invalid form', { cause }), {
      details,
      branch: 'main',
      value: { email: form.email },
    });
  },
};

describe.each([
  ['defineTables', defineTables, { version: 1, tables: { a: table() } }],
  ['defineObjects', defineObjects, { initial: {} }],
  ['defineStateMachine', defineStateMachine, { initial: {} }],
])('%s', (_, api, fields) => {
  const define = (own: object) =>
    (api as (definition: object) => () => object)({ ...fields, commands, queries: {}, ...own });

  test.each([
    ['JSON', undefined],
    ['structuredCodec', structuredCodec()],
    ['a custom codec', custom],
  ])('logs only the arguments of the listed commands, with %s', async (_codec, codec) => {
    const t = await startRows(define({ codec, logArguments: ['order'] }));
    const node = t.node(t.followers()[0]);
    expect(await t.run(node.propose(['login', 'ada', SECRET]))).toBe(true);
    await expect(t.run(node.propose(['fail', 'ada', SECRET]))).rejects.toThrow('wrong password');
    await t.run(node.propose(['order', 'ada', 2]));
    await t.run(node.propose(['order', 'ada', 'x'.repeat(256)]));
    expect(t.entries().map(([, call]) => call)).toEqual(['login', 'fail', ['order', 'ada', 2], 'order']);
    expect(JSON.stringify(t.entries())).not.toContain(SECRET);
  });

  test("leaves a validator's copies of the arguments out of a rejection, and keeps its other properties", async () => {
    const t = await startRows(define({}));
    const form = { email: 'ada(at)example.com', password: SECRET };
    const proposal = t.node(t.followers()[0]).propose(['register', 'ada', JSON.stringify(form)]);
    const { cause } = await t.run(proposal).catch((error) => error);
    const issues = [{ message: 'invalid', path: [{ key: 'email' }] }, { received: 'number' }];
    expect({ ...cause }).toEqual({ details: { issues }, branch: 'main', value: { email: form.email } });
    expect({ ...cause.cause }).toEqual({ name: 'ValidationError', params: { min: 8 } });
    expect(JSON.stringify(t.entries())).not.toContain(SECRET);
  });

  test('also cleans bare issues and the message of a thrown object, but not what only has the same names', async () => {
    const t = await startRows(define({}));
    const raise = (thrown: object) =>
      t.run(t.node(t.followers()[0]).propose(['raise', 'ada', thrown])).catch((error) => error);
    const issue = { message: 'too short', path: ['password'] };
    const { cause, message } = await raise({ code: 'BAD', details: [{ ...issue, context: { value: SECRET } }] });
    expect(cause).toEqual({ code: 'BAD', details: [{ ...issue, context: {} }] });
    expect(message).toContain('too short');
    await raise({ details: [{ ...issue, input: SECRET + 'x'.repeat(70_000) }] });
    await raise({ issues: [{ message: 'too short', path: 'password', context: { value: SECRET } }] });
    expect(JSON.stringify(t.entries())).not.toContain(SECRET);
    const blocked = { branch: 'main', issues: [{ id: 7, resolved: false, value: 3 }] };
    expect((await raise(blocked)).cause).toEqual(blocked);
  });

  test('refuses logArguments unless it lists commands', () => {
    expect(() => define({ logArguments: true })).toThrow(/logArguments.*an array of command names/);
    for (const name of ['ordr', 'toString', ['order']])
      expect(() => define({ logArguments: [name] })).toThrow(`there is no command ${String(name)}`);
  });
});

test('the compiler checks the names in logArguments', () => {
  const [value, tables] = [{ initial: {} }, { version: 1, tables: {} }];
  defineStateMachine({ ...value, commands, queries: {}, logArguments: ['order'] });
  defineObjects({ ...value, commands, queries: {}, logArguments: ['order'] });
  defineTables({ ...tables, commands, queries: {}, logArguments: ['order'] });
  // @ts-expect-error -- there is no such command
  expect(() => defineStateMachine({ ...value, commands, queries: {}, logArguments: ['ordr'] })).toThrow('ordr');
  // @ts-expect-error -- there is no such command
  expect(() => defineObjects({ ...value, commands, queries: {}, logArguments: ['ordr'] })).toThrow('ordr');
  // @ts-expect-error -- there is no such command
  expect(() => defineTables({ ...tables, commands, queries: {}, logArguments: ['ordr'] })).toThrow('ordr');
});
