import { defineStateMachine } from '@raft/core';
import { expectTypeOf, test } from 'vitest';
import { type ArchivedCall, type ChangeEvent, readChanges, readRows, writeBackup } from '../src/index.js';
import { centsShop, type Order, shop } from './shop.js';

// The compiler checks these functions. They are never called.

test('stateMachine types the rows of each table', () => {
  expectTypeOf(async () => {
    for await (const { changes } of readChanges('archive', { stateMachine: centsShop })) {
      for (const change of changes) {
        expectTypeOf(change.table).toEqualTypeOf<'orders' | 'users'>();
        if (change.table === 'orders') expectTypeOf(change.before).toEqualTypeOf<Order | undefined>();
        else expectTypeOf(change.after).toEqualTypeOf<{ name: string } | undefined>();
      }
    }
    for await (const each of readRows('archive', { stateMachine: shop }))
      if (each.table === 'orders') expectTypeOf(each.row).toEqualTypeOf<Order>();
    await writeBackup('archive', 'file', { stateMachine: shop });
  }).toBeFunction();
});

test('tables narrows the rows, and must name tables of stateMachine', () => {
  expectTypeOf(async () => {
    for await (const { changes, partial } of readChanges('archive', { stateMachine: shop, tables: ['orders'] })) {
      expectTypeOf(changes[0]!.after).toEqualTypeOf<Order | undefined>();
      expectTypeOf(partial![0]!.after).toEqualTypeOf<Order | undefined>();
    }
    for await (const { row } of readRows('archive', { stateMachine: shop, tables: ['orders'] }))
      expectTypeOf(row).toEqualTypeOf<Order>();
    // @ts-expect-error -- There is no such table.
    readChanges('archive', { stateMachine: shop, tables: ['ordres'] });
    // @ts-expect-error -- There is no such table.
    readRows('archive', { stateMachine: shop, tables: ['ordres'] });
    // @ts-expect-error -- The definition has no tables.
    readRows('archive', { stateMachine: defineStateMachine({ initial: { n: 0 }, commands: {}, queries: {} }) });
  }).toBeFunction();
});

test('stateMachine types the call, whose arguments may be missing', () => {
  expectTypeOf(async () => {
    for await (const event of readChanges('archive', { stateMachine: centsShop, tables: ['orders'] })) {
      const { call } = event;
      expectTypeOf(call).toEqualTypeOf<ArchivedCall<typeof centsShop> | undefined>();
      expectTypeOf(event).toExtend<ChangeEvent<{ orders: Order }>>();
      if (call?.[0] === 'reprice') {
        expectTypeOf(call[2]).toEqualTypeOf<number | undefined>();
        if (call.length !== 1) expectTypeOf(call).toEqualTypeOf<readonly ['reprice', string, number]>();
      }
      if (call?.[0] === '$alarm') expectTypeOf(call[1]).toEqualTypeOf<string | undefined>();
      // @ts-expect-error -- There is no such command.
      if (call?.[0] === 'repirce') break;
    }
  }).toBeFunction();
});

test('without the type of a definition, a call may be anything', () => {
  expectTypeOf(async (untyped: () => unknown, optional: typeof shop | undefined) => {
    for await (const { call } of readChanges('archive'))
      expectTypeOf(call).toEqualTypeOf<readonly unknown[] | undefined>();
    for await (const { call } of readChanges('archive', { stateMachine: untyped }))
      expectTypeOf(call).toEqualTypeOf<readonly unknown[] | undefined>();
    for await (const { call } of readChanges('archive', { stateMachine: optional }))
      expectTypeOf(call).toEqualTypeOf<ArchivedCall<typeof shop> | undefined>();
  }).toBeFunction();
});

test('without stateMachine, any table may exist', () => {
  expectTypeOf(async () => {
    for await (const { row } of readRows('archive', { tables: ['anything'] }))
      expectTypeOf(row).toEqualTypeOf<Record<string, unknown>>();
  }).toBeFunction();
});
