import { inspect, isDeepStrictEqual } from 'node:util';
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
  it('stores only the properties that a read returns', async () => {
    const { store, stored } = await open(user);
    const body = { name: ' ada ', password: 'secret', tags: [{ id: 1, password: 'secret' }] };
    for (const write of [() => store.set('k', body), () => store.update('k', () => body)]) {
      await write();
      expect(await stored()).toEqual({ name: ' ada ', tags: [{ id: 1 }] });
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

  it('generates a default once, also for a value that was stored without it', async () => {
    const { store, stored } = await open(job, {});
    const { value } = await store.update('k', (old) => old);
    expect([await stored(), (await store.get('k'))?.value]).toEqual([value, value]);
    await store.set('k', {});
    expect(await stored()).toEqual({ id: expect.any(String), tries: 0 });
  });

  it('applies a transform that changes its own output only once', async () => {
    const { store, stored } = await open(price);
    await store.set('k', { price: 3, sold: 0 });
    const { value } = await store.update('k', (old) => ({ ...old, sold: 1 }));
    expect([await stored(), value.price]).toEqual([{ price: 3, sold: 1 }, 300]);
    await store.update('k', (old) => ({ ...old, price: 4 }));
    expect([await stored(), (await store.get('k'))?.value.price]).toEqual([{ price: 4, sold: 1 }, 400]);
  });

  it('stores the input of a conversion to another type', async () => {
    const { store, stored } = await open(converted);
    await store.set('k', { tags: 'a,b', at: new Date(5) });
    const { id } = (await store.get('k'))!.value;
    const { value } = await store.update('k', (old) => ({ ...old, tags: [...old.tags, 'c'].join() }));
    expect(value).toEqual({ id, tags: ['a', 'b', 'c'], at: new Date(5) });
    expect(await stored()).toEqual({ id, tags: 'a,b,c', at: new Date(5).toJSON() });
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

it('infers the input and output types', async () => {
  type Store = JsonStore<{ n: number }, { n: string }>;
  const schemas = {
    zod: z.object({ n: z.string().transform(Number) }),
    valibot: v.object({ n: v.pipe(v.string(), v.transform(Number)) }),
    arktype: type({ n: 'string.numeric.parse' }),
  };
  expectTypeOf(kv.json('', { schema: schemas.zod })).toEqualTypeOf<Store>();
  expectTypeOf(kv.json('', { schema: schemas.valibot })).toEqualTypeOf<Store>();
  expectTypeOf(kv.json('', { schema: schemas.arktype })).toEqualTypeOf<Store>();
  for (const schema of Object.values(schemas))
    // @ts-expect-error The output is not valid input.
    await expect(kv.json<{ n: number }, { n: string }>('', { schema }).set('k', { n: 1 })).rejects.toThrow('"n"');
});

class Point {
  readonly x: number;
  constructor({ x }: { x: number }) {
    this.x = x;
  }
}

class Opaque {
  readonly #x: number | undefined;
  constructor({ x }: { x?: number | undefined }) {
    this.#x = x;
  }
  get x() {
    return this.#x;
  }
}

const point = z.object({ x: z.number() });
const uuid = '1ffa3488-4a11-4127-abc5-5351505be846';
const euros = z.number().transform(cents);
const day = z.iso.date().transform((text) => new Date(text));
const short = z.object({ name: z.string().min(3).trim(), n: z.number().optional() });
const prefs = z.object({ theme: z.string().default('dark') }).default({} as Untyped);
/** Like a clock that advances between any two reads. */
let ticks = 0;
const aged = point.transform(({ x }) => ({ x, age: ++ticks }));

describe('a write', () => {
  it.each<[string, AnySchema, unknown, unknown]>([
    ['a bigint', z.object({ n: z.coerce.bigint() }), { n: '12', other: 1 }, { n: '12' }],
    ['a Set', z.array(point).transform((all) => new Set(all)), [{ x: 1, other: 1 }], [{ x: 1 }]],
    [
      'a Map',
      z.record(z.string(), point).transform((all) => new Map(Object.entries(all))),
      { a: { x: 1, other: 1 } },
      { a: { x: 1 } },
    ],
    ['an instance', point.transform((value) => new Point(value)), { x: 1 }, { x: 1 }],
    ['a fallback', z.object({ n: z.number().catch(0) }), { n: 'none' }, { n: 'none' }],
    ['a default that is not valid input', z.object({ on: z.stringbool().default(false) }), {}, {}],
    ['a computed property', z.strictObject({ x: z.number() }).transform(({ x }) => ({ x, y: x })), { x: 1 }, { x: 1 }],
    [
      'a conversion that throws for its output',
      z.preprocess((text: string) => text.split(','), z.array(z.string())),
      'a,b',
      'a,b',
    ],
    ['a default that skips inner defaults', z.object({ prefs }), { other: 1 }, {}],
    ['a default that skips a transform', z.object({ country: z.string().toLowerCase().default('US') }), {}, {}],
    ['a constant Date default', z.object({ at: z.date().default(new Date(5)) }), {}, {}],
    [
      'a default that becomes a Date',
      v.object({ at: v.pipe(v.optional(v.pipe(v.string(), v.isoDate()), '2020-01-01'), v.toDate()) }),
      {},
      {},
    ],
    [
      'a default timestamp',
      z.object({
        at: z
          .number()
          .transform((ms) => new Date(ms))
          .default(() => new Date(5)),
      }),
      {},
      { at: 5 },
    ],
    ['a check before a transform', short, { name: 'Al ', other: 1 }, { name: 'Al ' }],
    [
      'a field that becomes undefined',
      z.object({ s: z.string().transform((s) => s || undefined) }),
      { s: '' },
      { s: '' },
    ],
    ['a transform with a fallback', z.object({ n: euros.catch(0) }), { n: 3 }, { n: 3 }],
    [
      'an escape',
      z.string().transform((text) => text.replaceAll('&', '&amp;')),
      'salt & pepper & oil',
      'salt & pepper & oil',
    ],
    [
      'a Map of entries',
      z.array(z.tuple([z.string(), point])).transform((all) => new Map(all)),
      [['a', { x: 1, other: 1 }]],
      [['a', { x: 1 }]],
    ],
    [
      'converted fields in a sorted array',
      z.array(z.object({ name: z.string(), day })).transform((all) => all.toSorted((a, b) => +a.day - +b.day)),
      [
        { name: 'b', day: '2021-01-01', other: 1 },
        { name: 'a', day: '2020-01-01' },
      ],
      [
        { name: 'b', day: '2021-01-01' },
        { name: 'a', day: '2020-01-01' },
      ],
    ],
    ['a reformatted id', z.uuid().transform((id) => id.replaceAll('-', '')), uuid, uuid],
    ['a loose object', z.looseObject({}), { other: 1 }, { other: 1 }],
    ['an asynchronous schema', point.refine(async () => true), { x: 1, other: 1 }, { x: 1 }],
  ])('supports %s', async (_, schema, input, expected) => {
    const { store, stored } = await open(schema);
    await store.set('k', input);
    expect(await stored()).toEqual(expected);
    const { value }: Untyped = await schema['~standard'].validate(input);
    expect((await store.get('k'))?.value).toEqual(value);
  });

  it('stores a generated default next to the input of other fields, also in a union', async () => {
    const { store, stored } = await open(
      z.union([z.object({ id: z.string().default(newId), day, price: euros }), point]),
    );
    await store.set('k', { day: '2020-01-01', price: 3, password: 'secret' });
    expect(await stored()).toEqual({ id: (await store.get('k'))!.value.id, day: '2020-01-01', price: 3 });
  });

  it('supports methods, and properties that differ at each read', async () => {
    const { store, stored } = await open(aged.transform((value) => ({ ...value, half: () => value.x / 2 })));
    await store.set('k', { x: 2, password: 'secret' });
    expect([await stored(), (await store.get('k'))?.value.half()]).toEqual([{ x: 2 }, 1]);
  });

  const decrypt = (text: string) => Buffer.from(text, 'hex').toString();
  const sealed = z.object({ sealed: z.string() });

  it.each<[string, AnySchema]>([
    ['decrypts it in place', z.object({ sealed: z.string().transform((text) => decrypt(text) || text) })],
    ['decrypts it into another property', sealed.transform((value) => ({ ...value, token: decrypt(value.sealed) }))],
    [
      'decrypts it into a declared property',
      sealed
        .extend({ token: z.string().optional() })
        .transform((value) => ({ ...value, token: decrypt(value.sealed) })),
    ],
    [
      'decrypts it into a URL',
      sealed.transform((value) => ({ ...value, url: new URL(`db://${decrypt(value.sealed)}`) })),
    ],
    [
      'decrypts it into a property with a format',
      sealed
        .extend({ token: z.enum(['secret']).optional() })
        .transform((value) => ({ ...value, token: decrypt(value.sealed) })),
    ],
    [
      'mixes it with a nonce',
      sealed.transform((value) => ({ ...value, token: decrypt(value.sealed) + Math.random() })),
    ],
    ['redacts it', z.object({ sealed: z.string().transform(() => ({ toJSON: () => '[redacted]' })) })],
  ])('stores the input of a secret if the schema %s', async (_, schema) => {
    const { store, stored } = await open(schema);
    await store.set('k', { sealed: '736563726574', other: 1 });
    expect(await stored()).toEqual({ sealed: '736563726574' });
  });

  it('does not store a required field that the schema clears', async () => {
    const { store, stored } = await open(z.object({ password: z.string().transform(() => undefined) }));
    await expect(store.set('k', { password: 'secret' })).rejects.toThrow('would not read back');
    expect(await stored()).toBeUndefined();
  });

  it.each<[string, AnySchema, unknown]>([
    ['a rename of an optional property', point.partial().transform(({ x }) => ({ y: x ?? 0 })), { x: 1 }],
    ['a generated default that would be transformed', z.object({ n: euros.default(() => ++ticks) }), {}],
    ['a rename', point.transform(({ x }) => ({ y: x })), { x: 1, password: 'secret' }],
    ['a conversion of an object to a string', point.transform(({ x }) => `${x}`), { x: 1, password: 'secret' }],
    ['private fields', point.partial().transform((value) => new Opaque(value)), { x: 1 }],
    ['a generated Date that the schema cannot read', z.object({ at: z.date().default(() => new Date(5)) }), {}],
  ])('is rejected for %s', async (_, schema, input) => {
    const { store, stored } = await open(schema);
    await expect(store.set('k', input)).rejects.toThrow('would not read back unchanged');
    expect(await stored()).toBeUndefined();
  });

  it('keeps its call order if the schema validates it twice', async () => {
    const { store, stored } = await open(point);
    await Promise.all([store.set('k', { x: 1, other: 1 }), kv.set('k', '2')]);
    expect(await stored()).toBe(2);
  });
});

describe('an update', () => {
  const item = z.object({ sku: z.string(), n: z.number() });
  const [a, b] = [
    { sku: 'a', n: 1, note: 'A' },
    { sku: 'b', n: 1, note: 'B' },
  ];
  const owned = z.object({ owner: z.object({ id: z.string(), n: z.number() }) });

  it.each<[string, AnySchema, unknown, (old: Untyped) => unknown, unknown]>([
    [
      'follows a spread that shares a child object',
      z.array(item.extend({ tags: z.array(z.string()) })),
      [
        { ...a, tags: [] },
        { ...b, tags: [] },
      ],
      (old) => [{ ...old[1], sku: 'c' }],
      [{ ...b, sku: 'c', tags: [] }],
    ],
    [
      'follows copies whose first property takes the value of the next one',
      z.array(z.object({ n: z.number(), sku: z.string() })),
      [a, { ...b, n: 2 }],
      (old) => old.map(({ n, sku }: Untyped) => ({ n: n + 1, sku })),
      [
        { ...a, n: 2 },
        { ...b, n: 3 },
      ],
    ],
    [
      'gives nothing in a tie',
      z.array(z.object({ x: z.number(), y: z.number() })),
      [
        { x: 1, y: 1, note: 'A' },
        { x: 2, y: 2, note: 'B' },
      ],
      () => [{ x: 1, y: 2 }],
      [{ x: 1, y: 2 }],
    ],
    [
      'gives nothing to a root with another id',
      z.object({ id: z.number() }),
      { id: 1, admin: true },
      () => ({ id: 2 }),
      { id: 2 },
    ],
    [
      'gives nothing to another variant',
      z.union([z.object({ type: z.literal('card'), number: z.string() }), z.object({ type: z.literal('cash') })]),
      { type: 'card', number: '1', cvv: '9' },
      () => ({ type: 'cash' }),
      { type: 'cash' },
    ],
    [
      'gives nothing to a nested object whose strings all differ',
      z.object({ owner: z.object({ email: z.string() }) }),
      { owner: { email: 'a', verified: true } },
      () => ({ owner: { email: 'b' } }),
      { owner: { email: 'b' } },
    ],
    [
      'follows a root whose only field changes',
      z.object({ sku: z.string() }),
      a,
      (old) => ({ ...old, sku: 'c' }),
      { ...a, sku: 'c' },
    ],
    [
      'follows a nested object whose only number changes',
      z.object({ at: point }),
      { at: { x: 1, y: 1 } },
      (old) => ({ at: { ...old.at, x: 2 } }),
      { at: { x: 2, y: 1 } },
    ],
    ['replaces a value that has no round trip', short, { name: 'Al ' }, () => ({ name: 'Alice' }), { name: 'Alice' }],
    [
      'keeps a value that has no round trip',
      short,
      { name: 'Al ' },
      (old) => ({ ...old, n: 1 }),
      { name: 'Al ', n: 1 },
    ],
    [
      'keeps a field that an instance lacks',
      point.transform((value) => new Point(value)),
      { x: 1, y: 1 },
      () => ({ x: 2 }),
      { x: 2, y: 1 },
    ],
    [
      'leaves out a default that would read back changed',
      point.extend({ prefs }),
      { x: 1 },
      (old) => ({ ...old, x: 2 }),
      { x: 2 },
    ],
    ['transforms moved primitives once', z.array(euros), [3, 4], (old) => [5, ...old.toReversed()], [5, 4, 3]],
    [
      'does not apply a transform again that would settle on a wrong value',
      z.number().transform((n) => Math.min(cents(n), 10_000)),
      3,
      (old) => old,
      3,
    ],
    [
      'follows elements that the schema indexes',
      z.array(item).transform((all) => Object.fromEntries(all.map((each) => [each.sku, each]))),
      [a, b],
      (old) => [{ ...old.b, n: 2 }],
      [{ ...b, n: 2 }],
    ],
    [
      'follows an element to another array',
      z.array(z.array(item)),
      [[a], [b]],
      (old) => [[], old.flat()],
      [[], [a, b]],
    ],
    [
      'follows copies of equal elements',
      z.array(point),
      [
        { x: 1, y: 1 },
        { x: 1, y: 2 },
      ],
      (old) => structuredClone(old),
      [
        { x: 1, y: 1 },
        { x: 1, y: 2 },
      ],
    ],
    ['follows frozen elements', z.array(item.readonly()), [a, b], (old) => [{ ...old[1], n: 2 }], [{ ...b, n: 2 }]],
    [
      'follows elements that the schema sorts',
      z.array(item).transform((all) => all.toSorted((x, y) => x.sku.localeCompare(y.sku))),
      [b, a],
      (old) => old,
      [a, b],
    ],
    [
      'gives nothing to an element that replaces a similar one',
      z.array(z.object({ user: z.number(), role: z.string() })),
      [
        { user: 1, role: 'member', token: 'T1' },
        { user: 2, role: 'member', token: 'T2' },
      ],
      (old) => [old[1], { user: 3, role: 'member' }],
      [
        { user: 2, role: 'member', token: 'T2' },
        { user: 3, role: 'member' },
      ],
    ],
    ['gives nothing to a new element', z.array(item), [a], () => [{ sku: 'c', n: 1 }], [{ sku: 'c', n: 1 }]],
    ['gives nothing to a new twin', z.array(item), [a], (old) => [{ sku: 'a', n: 1 }, ...old], [{ sku: 'a', n: 1 }, a]],
    [
      'gives nothing to an object with another id',
      owned,
      { owner: { id: 'a', n: 1, admin: true } },
      () => ({ owner: { id: 'b', n: 1 } }),
      { owner: { id: 'b', n: 1 } },
    ],
    ['removes a known property', item.partial(), a, () => ({ n: 1 }), { n: 1, note: 'A' }],
    [
      'keeps an unknown enum value',
      z.object({ color: z.enum(['red']).catch('red'), n: z.number() }),
      { color: 'blue', n: 1 },
      (old) => ({ ...old, n: 2 }),
      { color: 'blue', n: 2 },
    ],
    [
      'keeps properties with inherited names',
      point,
      JSON.parse('{"x":1,"__proto__":2,"constructor":3}'),
      () => ({ x: 2 }),
      JSON.parse('{"x":2,"__proto__":2,"constructor":3}'),
    ],
    [
      'drops only a former name that would override the result',
      z.preprocess((old: Untyped) => ({ x: old.former ?? old.x }), point),
      { p: 1, former: 1, q: 1 },
      () => ({ x: 2 }),
      { x: 2, p: 1, q: 1 },
    ],
  ])('%s', async (_, schema, before, change, after) => {
    const { store, stored } = await open(schema, before);
    const { value } = await store.update('k', change);
    expect([await stored(), (await store.get('k'))?.value]).toEqual([after, value]);
  });

  it('passes ordinary objects to its callback', async () => {
    const schema = z.object({ headers: z.record(z.string(), z.string()), items: z.array(point) });
    const shown = { headers: { a: 'b' }, items: [{ x: 1 }] };
    const { store, stored } = await open(schema, { ...shown, items: [{ x: 1, y: 1 }], added: 1 });
    await store.update('k', (old) => {
      expect([isDeepStrictEqual(old, shown), new Headers(old.headers).get('a')]).toEqual([true, 'b']);
      return schema.parse({ ...old });
    });
    expect(await stored()).toEqual({ ...shown, items: [{ x: 1, y: 1 }], added: 1 });
  });

  it('keeps unknown properties next to one that differs at each read', async () => {
    const { store, stored } = await open(aged, { x: 1, y: 1 });
    await store.update('k', (old) => ({ ...old, x: 2 }));
    expect(await stored()).toMatchObject({ x: 2, y: 1 });
  });

  it('is rejected if an element that it cannot match may have been transformed already', async () => {
    const { store, stored } = await open(z.array(z.object({ sku: z.string(), price: euros })), [
      { sku: 'a', price: 3 },
    ]);
    await expect(store.update('k', (old) => [{ ...old[0], sku: 'b' }])).rejects.toThrow('transform "0.price" twice');
    expect(await stored()).toEqual([{ sku: 'a', price: 3 }]);
  });

  it('succeeds if a computed property was stored, and differs at each read', async () => {
    let reads = 0;
    const counted = z.object({ n: z.number() }).transform((value) => ({ ...value, reads: ++reads }));
    const { store } = await open(counted, { n: 1, reads: -1 });
    expect((await store.update('k', (old) => ({ ...old, n: 2 }))).value).toMatchObject({ n: 2 });
  });

  it.each<[string, AnySchema, unknown, (old: Untyped) => unknown]>([
    ['moves to another field', z.object({ a: euros, b: euros }), { a: 3, b: 4 }, ({ a, b }) => ({ a: b, b: a })],
    [
      'has a fallback, and cannot be traced to its input',
      z.array(euros.catch(0)).transform((all) => all.toSorted((x, y) => x - y)),
      [5, 3],
      (old) => old.slice(1),
    ],
    [
      'cannot be traced to its input',
      z.array(euros).transform((all) => all.toSorted((x, y) => x - y)),
      [5, 3],
      (old) => old.slice(1),
    ],
  ])('is rejected if a transformed value %s', async (_, schema, before, change) => {
    const { store, stored } = await open(schema, before);
    await expect(store.update('k', change)).rejects.toThrow('twice');
    expect(await stored()).toEqual(before);
  });
});
