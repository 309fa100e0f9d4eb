import { type } from 'arktype';
import * as v from 'valibot';
import { expect, expectTypeOf, test } from 'vitest';
import { z } from 'zod';
import { defineTables, table } from '../../../src/index.js';
import type { Database } from '../../../src/index.js';

// The compiler checks this file. The functions with mistakes are never called.

const tables = {
  users: table(z.object({ orgId: z.string(), email: z.email(), seat: z.number().optional() }))
    .unique('byEmail', (user) => [user.email.toLowerCase()])
    .index('byOrg', (user) => [user.orgId])
    .unique('bySeat', (user) => user.seat !== undefined && [user.orgId, user.seat]),
  orgs: table(v.object({ plan: v.picklist(['free', 'pro']) })),
  invoices: table(type({ cents: 'bigint', due: 'Date' })).index('byDue', (invoice) => [invoice.due.getTime()]),
  plain: table<{ name: string }>().unique('byName', (row) => [row.name]),
  shapes: table(
    z.discriminatedUnion('kind', [
      z.object({ kind: z.literal('a') }),
      z.object({ kind: z.literal('b'), n: z.number() }),
    ]),
  ),
};

const narrow = (db: Database<Pick<typeof tables, 'users'>>) => db.users.find('byEmail', 'a')?.key;

const v1 = defineTables({
  version: 1,
  tables,
  commands: {
    check(db) {
      expectTypeOf(db.orgs.get('a')).toEqualTypeOf<{ plan: 'free' | 'pro' } | undefined>();
      expectTypeOf(db.invoices.get('a')).toEqualTypeOf<{ cents: bigint; due: Date } | undefined>();
      expectTypeOf(narrow(db)).toEqualTypeOf<string | undefined>();
      expectTypeOf(db.users.find('bySeat', 'acme', 1)?.row.seat).toEqualTypeOf<number | undefined>();
      expectTypeOf(db.plain.find('byName', 'a')?.row.name).toEqualTypeOf<string | undefined>();
      expectTypeOf(
        db.users.count() + db.users.count({ index: 'bySeat', match: ['acme'], from: 1 }) + db.orgs.count({ from: 'a' }),
      ).toEqualTypeOf<number>();
      for (const { key, row } of db.users.all({ index: 'byOrg', match: ['acme'] })) row.email = key;
      db.users.list({ index: 'byEmail', match: ['a'], limit: 1 });
      db.shapes.insert('a', { kind: 'b', n: 1 });
      // @ts-expect-error a missing field
      db.users.insert('a', { orgId: 'acme' });
      // @ts-expect-error insert returns nothing
      db.orgs.insert('a', { plan: 'free' }).plan = 'pro';
      // @ts-expect-error not unique
      db.users.find('byOrg', 'acme');
      // @ts-expect-error the table has no unique index
      db.orgs.find('byEmail', 'a');
      // @ts-expect-error a part is missing
      db.users.find('bySeat', 'acme');
      // @ts-expect-error a part has the wrong type
      db.users.find('bySeat', 'acme', '1');
      // @ts-expect-error match has the wrong type
      db.invoices.count({ index: 'byDue', match: ['2027'] });
      // @ts-expect-error from has the wrong type
      db.users.all({ index: 'bySeat', match: ['acme'], from: 'a' });
      // @ts-expect-error match needs an index
      db.users.count({ match: ['acme'] });
      // @ts-expect-error all has no limit
      db.users.all({ limit: 10 });
    },
  },
  queries: {
    check(db) {
      // @ts-expect-error a query cannot insert
      db.orgs.insert('a', { plan: 'free' });
      // @ts-expect-error a query cannot change a row
      db.users.find('byEmail', 'a')!.row.email = 'b';
      return db.users.all();
    },
  },
});

test('the compiler refuses a schema that converts, or that does not describe a row', () => {
  expectTypeOf(() => {
    // @ts-expect-error a default
    table(z.object({ currency: z.string().default('USD') }));
    // @ts-expect-error a nested default
    table(v.object({ lines: v.array(v.object({ n: v.optional(v.number(), 1) })) }));
    // @ts-expect-error a default in arktype
    table(type({ n: 'number = 1' }));
    // @ts-expect-error a coercion
    table(z.object({ n: z.coerce.number() }));
    // @ts-expect-error a conversion
    table(z.object({ n: z.string().transform(Number) }));
    // @ts-expect-error a row must be an object
    table(z.string());
    // @ts-expect-error not a schema
    table({ name: 'string' });
    // @ts-expect-error the schema does not match the stated type
    table<{ n: string }>(z.object({ n: z.number() }));
    // @ts-expect-error no such field
    table(z.object({ n: z.number() })).unique('byName', (row) => [row.name]);

    // @ts-expect-error a default next to a brand
    table(z.object({ id: z.string().brand<'UserId'>(), plan: z.string().default('free') }));
  }).toBeFunction();
});

test('a new required field needs migrate', () => {
  const next = { version: 2, previous: v1, commands: {}, queries: {} } as const;
  const orgs = table(z.object({ plan: z.enum(['free', 'pro']), currency: z.string() }));
  expect(
    defineTables({ ...next, tables: { ...tables, orgs }, migrate: { orgs: (old) => ({ ...old, currency: 'USD' }) } }),
  ).toBeTypeOf('function');
  // @ts-expect-error a required field needs migrate
  defineTables({ ...next, tables: { ...tables, orgs } });
});

test('a schema whose input type is only wider than its output type is accepted', () => {
  table(z.object({ id: z.string().brand<'UserId'>(), friends: z.array(z.uuid().brand<'UserId'>()) }));
  table(v.object({ id: v.pipe(v.string(), v.brand('UserId')) }));
  table(type({ id: 'string#UserId' }));
  table(z.object({ id: z.string().refine((id): id is `u_${string}` => id.startsWith('u_')) }));
  type Tree = { name: string; children: Tree[] };
  const Tree: z.ZodType<Tree> = z.lazy(() => z.object({ name: z.string(), children: z.array(Tree) }));
  expect(table(Tree)).toHaveProperty('unique');
});
