import { describe, expect, test } from 'vitest';
import { defineObjects, defineStateMachine, defineTables, structuredCodec, table } from '../../../src/index.js';
import { NOT_STORED, startRows } from './support.js';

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

  test("a rejection has a validator's copies of the arguments, but the log does not", async () => {
    const t = await startRows(define({}));
    const form = { email: 'ada(at)example.com', password: SECRET };
    const proposal = t.node(t.followers()[0]).propose(['register', 'ada', JSON.stringify(form)]);
    const { cause } = await t.run(proposal).catch((error) => error);
    const issue = { message: 'invalid', input: SECRET, received: `"${SECRET}"`, path: [{ input: form, key: 'email' }] };
    const issues = [issue, { received: 'number' }];
    expect({ ...cause }).toEqual({ details: { issues }, branch: 'main', value: { email: form.email } });
    const params = { originalValue: form, resolved: [SECRET], min: 8 };
    expect({ ...cause.cause }).toEqual({ name: 'ValidationError', value: form, params });
    expect(JSON.stringify(t.entries())).not.toContain(SECRET);
  });

  test('a thrown object reaches its caller unchanged, and the log has only its code', async () => {
    const t = await startRows(define({}));
    const raise = (thrown: object) =>
      t.run(t.node(t.followers()[0]).propose(['raise', 'ada', thrown])).catch((error) => error);
    const thrown = { code: 'BAD', details: [{ message: 'too short', path: ['password'], context: { value: SECRET } }] };
    const { cause, message } = await raise(thrown);
    expect([cause, message]).toEqual([thrown, expect.stringContaining('too short')]);
    const long = { code: SECRET.repeat(20) };
    expect((await raise(long)).cause).toEqual(long);
    await raise({ details: [{ input: SECRET + 'x'.repeat(70_000) }] });
    expect(t.entries().map((entry) => entry[3])).toEqual([
      { error: NOT_STORED, code: 'BAD' },
      { error: NOT_STORED },
      { error: NOT_STORED },
    ]);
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
