import assert from 'node:assert/strict';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { decodeJson, encodeJson } from '../../src/serializer/json.js';
import { defineStateMachine } from '../../src/index.js';

// eslint-disable-next-line typescript/no-explicit-any -- Each case has its own state.
type State = Record<string, any>;

/** Applies `change`, then runs code on both the original state machine and one restored from its snapshot. */
async function bothAfter(change: (state: State) => void, initial: State = {}) {
  const define = defineStateMachine({
    initial,
    commands: { change: (state) => void change(state), run: (state, code: string) => runs[code]!(state) },
    queries: { run: (state, code: string) => runs[code]!(state) },
  });
  const runs: Record<string, (state: State) => unknown> = {};
  const [live, restored] = [define(), define()];
  await live.apply([{ index: 1, term: 1, command: ['change'] }]);
  await restored.restore(live.snapshot());
  return {
    /** Runs `code` as a query on both machines and returns the results. */
    ask: (code: (state: State) => unknown) => {
      runs['code'] = code;
      return [live.query(['run', 'code']), restored.query(['run', 'code'])];
    },
    /** Runs `code` as a command on both machines and returns the results. */
    run: async (code: (state: State) => unknown) => {
      runs['code'] = code;
      const entry = { index: 2, term: 1, command: ['run', 'code'] as const };
      return [...(await live.apply([entry])), ...(await restored.apply([entry]))];
    },
  };
}

test.for<[string, (state: State) => void, (state: State) => unknown, unknown]>([
  ['-0', (state) => (state['n'] = -0), (state) => String(1 / state['n']), '-Infinity'],
  ['NaN', (state) => (state['n'] = Number.NaN), (state) => String(state['n']), 'NaN'],
  ['an infinite number', (state) => (state['n'] = -Infinity), (state) => String(state['n']), '-Infinity'],
  ['an undefined property', (state) => (state['gone'] = undefined), (state) => 'gone' in state, true],
  ['an undefined element', (state) => (state['list'] = [undefined]), ({ list }) => String(list[0]), 'undefined'],
  [
    'a hole',
    (state) => (state['list'] = Object.assign([], { 0: 1, 2: 3 })),
    ({ list }) => [1 in list, list.length],
    [false, 3],
  ],
  [
    'an object without a prototype',
    (state) => (state['bare'] = Object.assign(Object.create(null), { a: 1 })),
    ({ bare }) => [bare['constructor'] ?? 'none', bare['__proto__'] ?? 'none', bare.a],
    ['none', 'none', 1],
  ],
  [
    'an own __proto__ property',
    (state) => (state['parsed'] = JSON.parse('{ "__proto__": { "zero": 0 }, "b": 1 }')),
    ({ parsed }) => [Object.keys(parsed), parsed['__proto__'].zero, parsed.zero ?? 'none'],
    [['__proto__', 'b'], 0, 'none'],
  ],
  [
    'a marked value under the key __proto__',
    (state) => (state['parsed'] = JSON.parse('{ "__proto__": -0 }')),
    ({ parsed }) => [Object.keys(parsed), String(1 / parsed['__proto__'])],
    [['__proto__'], '-Infinity'],
  ],
  ['a string that starts with NUL', (state) => (state['\0#0'] = '\0#0'), (state) => state['\0#0'].length, 3],
])('%s is the same after a snapshot', async ([, change, look, expected]) => {
  const { ask } = await bothAfter(change);
  expect(ask(look)).toEqual([expected, expected]);
});

test('arbitrary data survives an encode and decode round trip', async () => {
  const key = fc.oneof(fc.string(), fc.constantFrom('__proto__', 'constructor', 'toJSON', '\0', '0'));
  const text = fc.oneof(
    fc.string(),
    fc.string().map((rest) => `\0${rest}`),
  );
  const values = [fc.boolean(), fc.integer(), fc.double(), text, fc.constantFrom(null, undefined, -0, Number.NaN)];
  const data = fc.anything({ key, values, withNullPrototype: true, withSparseArray: true });
  await fc.assert(
    fc.property(data, (value) => {
      assert.deepEqual(decodeJson(encodeJson({ value }, 'state', 'state')), { value });
    }),
    { numRuns: 1000 },
  );
});

test('shared and circular references are preserved by a snapshot', async () => {
  const { run } = await bothAfter((state) => {
    const order = { amount: -0, paid: false, self: {} };
    order.self = order;
    state['latest'] = order;
    state['orders'] = [{}, order];
  });
  const pay = (state: State) => {
    state['latest'].self.paid = true;
    return state['orders'][1].paid;
  };
  expect(await run(pay)).toEqual([true, true]);
});

test('queries can read the contents of a frozen object but cannot change them', async () => {
  const { ask } = await bothAfter((state) => (state['plan'] = Object.freeze({ prices: Object.freeze([{ n: 1 }]) })));
  expect(ask(({ plan }) => plan.prices.map(({ n }: { n: number }) => n))).toEqual([[1], [1]]);
  expect(() => ask(({ plan }) => (plan.prices[0].n = 2))).toThrow('a query must not change the state');
});

test('a frozen object stays frozen, but a frozen initial state can be changed', async () => {
  const { run } = await bothAfter((state) => (state['plan'] = Object.freeze({ price: 1 })), Object.freeze({ n: 0 }));
  const results = await run((state) => (state['plan'].price = 2));
  expect(results.map((result) => (result as Error).message)).toEqual([
    expect.stringMatching(/read only/),
    expect.stringMatching(/read only/),
  ]);
});

test.for<[RegExp, () => unknown]>([
  [/^state\.it is a RegExp, which the built-in codec cannot hold/, () => /x/],
  [/^state\.it\.a\[1\] is a function/, () => ({ a: [1, () => 1] })],
  [
    /^state\.it\.half is computed by a getter/,
    () => ({
      get half() {
        return 1;
      },
    }),
  ],
  [/^state\.it is an object with a hidden property/, () => ({ [Symbol('hidden')]: 1 })],
  [/^state\.it is an array with other properties/, () => /a/.exec('a')],
  [/^state\.it is an object with a custom prototype/, () => Object.create({ a: 1 })],
])('a snapshot error gives the path of the value that cannot be restored: %s', async ([message, make]) => {
  await expect(bothAfter((state) => (state['it'] = make()))).rejects.toThrow(message);
});

test('strings in a plain JSON snapshot are restored literally, even if they start with NUL', async () => {
  const machine = defineStateMachine({
    initial: { text: '' },
    commands: {},
    queries: { length: ({ text }) => text.length },
  })();
  const written = [new TextEncoder().encode(JSON.stringify({ text: '\0#0' }))];
  await machine.restore(
    (async function* () {
      yield* written;
    })(),
  );
  expect(machine.query(['length'])).toBe(3);
});
