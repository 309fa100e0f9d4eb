import { inspect } from 'node:util';
import { type } from 'arktype';
import * as v from 'valibot';
import { describe, expect, expectTypeOf, it } from 'vitest';
import { z } from 'zod';
import type { JsonStore, StandardSchema } from '../src/index.js';
import { clientOfSharedNode } from './support/shared-node.js';

const kv = await clientOfSharedNode();

// oxlint-disable-next-line typescript/no-explicit-any -- The cases have schemas of different types.
type Untyped = any;
type AnySchema = StandardSchema<Untyped, Untyped>;

async function open(schema: AnySchema, stored?: unknown) {
  const raw = kv.json('');
  await (stored === undefined ? raw.delete('k') : raw.set('k', stored));
  return { store: kv.json('', { schema }), stored: async () => (await raw.get('k'))?.value };
}

const cents = (euros: number) => euros * 100;
const split = (text: string) => text.split(',');
const newId = () => crypto.randomUUID();

describe.each<{ name: string } & Record<'user' | 'job' | 'price' | 'converted' | 'count', AnySchema>>([
  {
    name: 'zod',
    user: z.object({ name: z.string().trim(), tags: z.array(z.object({ id: z.number() })) }),
    job: z.object({ id: z.string().default(newId), tries: z.number().default(0) }),
    price: z.object({ price: z.number().transform(cents), sold: z.number() }),
    converted: z.object({ id: z.string().default(newId), tags: z.string().transform(split), at: z.coerce.date() }),
    count: z.object({ count: z.number() }),
  },
  {
    name: 'valibot',
    user: v.object({ name: v.pipe(v.string(), v.trim()), tags: v.array(v.object({ id: v.number() })) }),
    job: v.object({ id: v.optional(v.string(), newId), tries: v.optional(v.number(), 0) }),
    price: v.object({ price: v.pipe(v.number(), v.transform(cents)), sold: v.number() }),
    converted: v.object({
      id: v.optional(v.string(), newId),
      tags: v.pipe(v.string(), v.transform(split)),
      at: v.pipe(v.string(), v.toDate()),
    }),
    count: v.object({ count: v.number() }),
  },
  {
    name: 'arktype',
    user: type({ name: 'string.trim', tags: type({ id: 'number' }).array() }).onDeepUndeclaredKey('delete'),
    job: type({ id: type('string').default(newId), tries: 'number = 0' }),
    price: type({ price: type('number').pipe(cents), sold: 'number' }),
    converted: type({ id: type('string').default(newId), tags: type('string').pipe(split), at: 'string.date.parse' }),
    count: type({ count: 'number' }),
  },
])('with $name', ({ user, job, price, converted, count }) => {
  it.each([
    [{ name: 'ada', tags: [{ id: 1, password: 'secret' }] }, 'would remove "tags.0.password"; leave it out'],
    [{ name: 'ada', tags: [], password: 'secret' }, 'would remove "password"; leave it out'],
    [{ name: ' secret ', tags: [] }, 'would convert "name"; write the converted value'],
  ])('refuses a value that the schema would change (%#)', async (body, message) => {
    for (const before of [
      undefined,
      { name: 'bob', tags: [] },
      { name: 'bob', tags: [{ id: 2, password: 'old' }], more: 1 },
    ]) {
      const { store, stored } = await open(user, before);
      for (const write of [() => store.set('k', body), () => store.update('k', () => body)]) {
        const error = await write().catch((thrown) => thrown);
        expect([error.code, error.message]).toEqual(['RAFT_INVALID_ARGUMENT', expect.stringContaining(message)]);
        expect(inspect(error, { depth: null })).not.toContain('secret');
      }
      expect(await stored()).toEqual(before);
    }
  });

  it('keeps unknown properties in an update, and removes them in a set', async () => {
    const { store, stored } = await open(user, { name: 'ada', email: 'a@b', tags: [{ id: 1, color: 'red' }] });
    const { value } = await store.update('k', (old) => ({ name: 'bob', tags: [{ id: 2 }, ...old.tags] }));
    expect(value).toStrictEqual({ name: 'bob', tags: [{ id: 2 }, { id: 1 }] });
    expect(await stored()).toEqual({ name: 'bob', email: 'a@b', tags: [{ id: 2 }, { id: 1, color: 'red' }] });
    await store.set('k', value);
    expect(await stored()).toEqual(value);
  });

  it('refuses to fill in a default, but stores one that an update has seen', async () => {
    const { store, stored } = await open(job, {});
    await expect(store.set('k', { tries: 0 })).rejects.toThrow('would fill in "id"; write its value');
    const { value } = await store.update('k', (old) => old);
    expect([await stored(), (await store.get('k'))?.value]).toEqual([{ id: value.id, tries: 0 }, value]);
  });

  it('reads through a conversion that changes its own output, and refuses to write', async () => {
    const { store, stored } = await open(price, { price: 3, sold: 0 });
    await expect(store.set('k', { price: 4, sold: 0 })).rejects.toThrow('would convert "price"');
    await expect(store.update('k', () => ({ price: 300, sold: 0 }))).rejects.toThrow('convert "price" twice; move');
    expect([await stored(), (await store.get('k'))?.value.price]).toEqual([{ price: 3, sold: 0 }, 300]);
  });

  it('keeps the stored JSON of converted properties until they change', async () => {
    const { store, stored } = await open(converted, { id: 'a', tags: 'a,b', at: '2020-01-01' });
    const { value } = await store.update('k', (old) => ({ ...old, id: 'b' }));
    expect(value).toEqual({ id: 'b', tags: ['a', 'b'], at: new Date('2020-01-01') });
    expect(await stored()).toEqual({ id: 'b', tags: 'a,b', at: '2020-01-01' });
    await store.update('k', (old) => (old.at.setTime(5), old));
    expect(await stored()).toEqual({ id: 'b', tags: 'a,b', at: new Date(5).toJSON() });
    await expect(store.update('k', (old) => ({ ...old, tags: 'c' }))).rejects.toThrow('would convert "tags"');
  });

  it('names the field of an invalid value, and quotes the value only in issues', async () => {
    const { store } = await open(count, { count: 'swordfish' });
    for (const call of [() => store.get('k'), () => store.set('k', { count: 'swordfish' })]) {
      const error = await call().catch((thrown) => thrown);
      expect([error.message, error.issues.length]).toEqual([expect.stringContaining('rejects "count"'), 1]);
      expect(inspect(error, { depth: null }) + JSON.stringify(error)).not.toContain('swordfish');
    }
  });
});

it("takes and returns the schema's output type", async () => {
  type Store = JsonStore<{ n: number }>;
  const schemas = {
    zod: z.object({ n: z.number().default(0) }),
    valibot: v.object({ n: v.optional(v.number(), 0) }),
    arktype: type({ n: 'number = 0' }),
  };
  expectTypeOf(kv.json('', { schema: schemas.zod })).toEqualTypeOf<Store>();
  expectTypeOf(kv.json('', { schema: schemas.valibot })).toEqualTypeOf<Store>();
  expectTypeOf(kv.json('', { schema: schemas.arktype })).toEqualTypeOf<Store>();
  // @ts-expect-error The output has `n`.
  await expect(kv.json('', { schema: schemas.zod }).set('k', {})).rejects.toThrow('"n"');
});

class Counter {
  #count: number;
  constructor(count: number) {
    this.#count = count;
  }
  increment(): number {
    return ++this.#count;
  }
}

const point = z.object({ x: z.number() });
const withToken = z
  .object({ sealed: z.string(), n: z.number() })
  .transform((value) => ({ ...value, token: Buffer.from(value.sealed, 'hex').toString() }));

describe('set', () => {
  it.each<[string, AnySchema, unknown]>([
    ['properties in another order', point.extend({ y: z.number() }), { y: 1, x: 2 }],
    ['an undefined property', point.partial(), { x: undefined }],
    ['a Date', z.object({ at: z.coerce.date() }), { at: new Date(5) }],
    ['a loose object', z.looseObject({}), { other: 1 }],
    ['an asynchronous schema', point.refine(async () => true), { x: 1 }],
  ])('stores the JSON of %s', async (_, schema, value) => {
    const { store } = await open(schema);
    await store.set('k', value);
    expect(Buffer.from((await kv.get('k'))!.value).toString()).toBe(JSON.stringify(value));
    expect((await store.get('k'))?.value).toEqual(value);
  });

  it.each<[string, AnySchema, unknown, string]>([
    ['a random default', z.object({ n: z.number().default(() => Math.round(Math.random())) }), {}, 'fill in "n"'],
    ['a fallback', z.object({ n: z.number().catch(0) }), { n: 'none' }, 'convert "n"'],
    ['a computed property', withToken, { sealed: '61', n: 0 }, 'fill in "token"'],
    ['a cleared property', z.object({ s: z.string().transform(() => undefined) }), { s: 'a' }, 'convert "s"'],
    ['a bigint', z.object({ n: z.coerce.bigint() }), { n: '12' }, 'convert "n"'],
    ['a shortened array', z.array(z.number()).transform((all) => all.slice(1)), [1, 1], 'convert the value'],
    ['a rename', point.transform(({ x }) => ({ y: x })), { x: 1 }, 'remove "x"'],
    ['an asynchronous schema', point.refine(async () => true), { x: 1, y: 1 }, 'remove "y"'],
  ])('refuses %s', async (_, schema, value, message) => {
    const { store, stored } = await open(schema);
    await expect(store.set('k', value)).rejects.toThrow(`the schema would ${message}`);
    expect(await stored()).toBeUndefined();
  });

  it('keeps its call order', async () => {
    const { store, stored } = await open(point);
    await Promise.all([store.set('k', { x: 1 }), kv.set('k', '2')]);
    expect(await stored()).toBe(2);
  });
});

describe('update', () => {
  type Case<Outcome> = [string, AnySchema, unknown, (old: Untyped) => unknown, Outcome];
  const item = z.object({ sku: z.string(), n: z.number() });
  const [a, b] = [
    { sku: 'a', n: 1, note: 'A' },
    { sku: 'b', n: 1, note: 'B' },
  ];
  const c = { sku: 'c', n: 1 };
  const column = (field: z.ZodType) => z.object({ field, n: z.number() });
  const count = (old: Untyped) => ({ ...old, n: old.n + 1 });
  const keeps = (name: string, field: z.ZodType, stored: unknown): Case<unknown> => [
    `keeps ${name}`,
    column(field),
    { field: stored, n: 0 },
    count,
    { field: stored, n: 1 },
  ];
  const set = z.string().transform((text) => new Set(split(text)));
  const sorted = z.array(item).transform((all) => all.toSorted((x, y) => x.sku.localeCompare(y.sku)));
  const filtered = z.array(z.string()).transform((all) => all.filter((each) => each !== 'new'));
  const cart = z.object({ items: z.array(item), n: z.number() });
  const payment = z.union([
    z.object({ type: z.literal('card'), number: z.string() }),
    z.object({ type: z.literal('cash') }),
  ]);

  it.each<Case<unknown>>([
    keeps('an unknown enum value', z.enum(['red']).catch('red'), 'blue'),
    keeps('a Set', set, 'a,b'),
    keeps('a bigint', z.coerce.bigint(), '12'),
    keeps(
      'a cleared property',
      z.string().transform((text) => text || undefined),
      '',
    ),
    keeps('a sorted array', sorted, [b, a]),
    keeps('a filtered array', filtered, ['old', 'new']),
    keeps('a conversion that throws for its output', z.preprocess(split, z.array(z.string())), 'a,b'),
    [
      'ignores the order of properties',
      column(z.object({ x: z.number().catch(0), y: z.number() })),
      { field: { x: 'new', y: 1 }, n: 0 },
      ({ field: { x, y } }) => ({ n: 1, field: { y, x } }),
      { field: { x: 'new', y: 1 }, n: 1 },
    ],
    [
      'notices a change inside a default that all reads share',
      column(z.object({ tags: z.array(z.string()) }).default({ tags: [] })),
      { n: 0 },
      (old) => (old.field.tags.push('a'), old),
      { field: { tags: ['a'] }, n: 0 },
    ],
    ['removes a known property', item.partial(), a, () => ({ n: 1 }), { n: 1, note: 'A' }],
    ['removes a whole object', column(item.optional()), { field: a, n: 0 }, () => ({ n: 0 }), { n: 0 }],
    ['replaces an object with null', item.nullable(), a, () => null, null],
    ['follows a renamed element', z.array(item), [a, b], (old) => [{ ...old[1], sku: 'c' }], [{ ...b, sku: 'c' }]],
    ['follows frozen elements', z.array(item.readonly()), [a, b], (old) => old.toReversed(), [b, a]],
    ['follows elements to another array', z.array(z.array(item)), [[a], [b]], (old) => [[], old.flat()], [[], [a, b]]],
    ['gives nothing to a new element', z.array(item), [a, b], (old) => [c, old[1]], [c, b]],
    ['evicts the last element with an unknown property', z.array(item), [a, c], (old) => [old[1], c], [c, c]],
    ['empties an array', cart, { items: [a], n: 0 }, (old) => ({ ...old, items: [] }), { items: [], n: 0 }],
    ['stores a default that may be generated', column(z.number().default(5)), { n: 0 }, count, { field: 5, n: 1 }],
    [
      'stores a default in an element',
      column(z.array(item.extend({ id: z.number().default(5) }))),
      { field: [a], n: 0 },
      count,
      { field: [{ ...a, id: 5 }], n: 1 },
    ],
    ['gives nothing to a new twin', z.array(item), [a], (old) => [{ sku: 'a', n: 1 }, ...old], [{ sku: 'a', n: 1 }, a]],
    ['removes one of two twins', z.array(point), [{ x: 1, y: 1 }, { x: 1 }], (old) => old.slice(1), [{ x: 1 }]],
    [
      'keeps properties with inherited names',
      column(point),
      JSON.parse('{"field":{"x":1,"__proto__":2},"n":0,"__proto__":2,"constructor":3}'),
      (old) => ({ n: 1, field: { ...old.field, x: 2 } }),
      JSON.parse('{"field":{"x":2,"__proto__":2},"n":1,"__proto__":2,"constructor":3}'),
    ],
  ])('%s', async (_, schema, before, change, after) => {
    const { store, stored } = await open(schema, before);
    const { value } = await store.update('k', change);
    expect([await stored(), (await store.get('k'))?.value]).toEqual([after, value]);
  });

  it.each<Case<string>>([
    [
      'a rebuilt object',
      column(item),
      { field: a, n: 0 },
      (old) => ({ ...old, field: { sku: 'c', n: 1 } }),
      'drops "field.note", which is stored but not in the schema; spread the old object',
    ],
    [
      'parsed elements',
      cart,
      { items: [a], n: 0 },
      (old) => cart.parse({ ...old, items: [{ sku: 'c', n: 1 }, ...old.items] }),
      'drops "items.0.note"',
    ],
    [
      'parsed elements that have all changed',
      cart,
      { items: [a, b], n: 0 },
      (old) => cart.parse({ ...old, items: old.items.map(count) }),
      'drops "items.0.note"',
    ],
    ['a computed property', withToken, { sealed: '61', n: 0 }, count, 'computes "token"'],
    [
      'a default that looks computed',
      z.preprocess((old: Untyped) => ({ ...old }), column(z.number().default(Math.random))),
      { n: 0 },
      count,
      'computes "field"; move that out of the schema, or write it with set',
    ],
    [
      'rebuilt elements that keep a nested array',
      z.array(column(z.array(point))),
      [{ field: [{ x: 1 }], n: 0, note: 'A' }],
      (old) => old.map(({ field, n }: Untyped) => ({ field, n: n + 1 })),
      'drops "0.note"',
    ],
    [
      'parsed elements that are fewer',
      z.array(item),
      [a, b],
      (old) => z.array(item).parse(old.slice(1)),
      'drops "0.note"',
    ],
    ['replaced elements, which may be rebuilt', z.array(item), [a], () => [c], 'drops "0.note"'],
    [
      'a change next to a fallback',
      column(z.array(z.enum(['open']).catch('open'))),
      { field: ['refunded'], n: 0 },
      (old) => ({ ...old, field: [...old.field, 'open'] }),
      'converts "field.0"',
    ],
    [
      'a change next to a computed property',
      column(withToken),
      { field: { sealed: '61', n: 0 }, n: 0 },
      (old) => ({ ...old, field: count(old.field) }),
      'computes "field.token"',
    ],
    [
      'a default that the schema would complete',
      column(z.object({ theme: z.string().default('dark') }).default({} as Untyped)),
      { n: 0 },
      count,
      'would fill in "field.theme"',
    ],
    [
      'a changed unknown property',
      z.array(item),
      [a, b],
      (old) => [{ ...old[0], note: 'C' }, old[1]],
      'remove "0.note"',
    ],
    ['a change to a sorted array', sorted, [b, a], (old) => old.slice(1), 'would overwrite what is stored'],
    ['a change to a filtered array', filtered, ['old', 'new'], () => ['other'], 'would overwrite what is stored'],
    ['a modified Set', column(set), { field: 'a', n: 0 }, (old) => (old.field.add('b'), old), 'an instance of Set'],
    [
      'an instance that may have changed',
      column(z.number().transform((n) => new Counter(n))),
      { field: 1, n: 0 },
      (old) => (old.field.increment(), old),
      'an instance of Counter',
    ],
    [
      'a property of the former variant',
      payment,
      { type: 'card', number: '1', added: 1 },
      (old) => ({ ...old, type: 'cash' }),
      'remove "number"',
    ],
    [
      'a result that a former name would override',
      z.preprocess((old: Untyped) => ({ x: old.former ?? old.x }), point),
      { former: 1 },
      () => ({ x: 2 }),
      'computes "x"',
    ],
  ])('refuses %s', async (_, schema, before, change, message) => {
    const { store, stored } = await open(schema, before);
    await expect(store.update('k', change)).rejects.toThrow(message);
    expect(await stored()).toEqual(before);
  });
});
