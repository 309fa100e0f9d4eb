import { describe, expect, test } from 'vitest';
import { defineObjects, defineStateMachine, structuredCodec } from '../../src/index.js';
import { rows, startRows } from '../tables/rows/support.js';
import type { Row } from '../tables/support.js';

const refused = 'is a result of JSON.rawJSON';

describe.each([
  ['JSON', undefined],
  ['structuredCodec', structuredCodec()],
])('with %s, a result of JSON.rawJSON', (_, codec) => {
  test.each(['rows', 'commands'])('is refused in an argument, at any depth, with %s', async (replicate) => {
    const t = await startRows(rows({ codec, replicate, commands: { put() {} } }), ['1']);
    const deep = Array.from({ length: 200 }).reduce((inner) => [inner], JSON.rawJSON('1'));
    for (const value of [JSON.rawJSON('null'), { id: JSON.rawJSON('12345678901234567890') }, deep])
      await expect(t.run(t.node('1').propose(['put', value]))).rejects.toThrow(refused);
    await t.run(t.node('1').propose(['put', Object.assign(Object.create(null), { rawJSON: 'null' })]));
  });

  test('is refused in a row and in a result', async () => {
    const t = await startRows(rows({ codec }), ['1']);
    const id = JSON.rawJSON('12345678901234567890');
    await expect(t.propose('1', (db) => void db.a.set('x', { id }))).rejects.toThrow(`row.id ${refused}`);
    for (const call of [t.propose, t.read]) await expect(call('1', () => id)).rejects.toThrow(refused);
  });

  test.each([defineStateMachine, defineObjects])('is refused in a state: %o', async (api) => {
    const commands = { put: (state: Row) => void (state.id = JSON.rawJSON('null')) };
    const define = (initial: object) => (api as Row)({ initial, commands, queries: {}, codec });
    expect(() => define({ id: JSON.rawJSON('1') })).toThrow(refused);
    const t = await startRows(define({}), ['1']);
    await expect(t.run(t.node('1').propose(['put', 'key']))).rejects.toThrow(refused);
  });

  test('has the same effect in a logged command as in earlier releases', async () => {
    const t = await startRows(rows({ codec, replicate: 'commands' }), ['1']);
    const put = (text: string) =>
      t.propose('1', (db) => [db.a.set('x', { id: JSON.rawJSON(text) }), JSON.rawJSON(text)]);
    expect(await put('7')).toEqual([{ id: 7 }, 7]);
    await expect(put('null')).rejects.toMatchObject({ code: 'RAFT_COMMAND_REJECTED' });
  });
});

test('a command that an earlier release has logged with JSON.rawJSON can be decoded', () => {
  const logged = '\0["put",["\\u0000without prototype",null],["\\u0000without prototype",7]]';
  expect(structuredCodec().decode(new TextEncoder().encode(logged))).toEqual(['put', null, 7]);
});
