import { defineStateMachine } from '@raft/core';
import type { StateMachine } from '@raft/core';
import { expectTypeOf, test } from 'vitest';
import { joinCluster } from '../src/index.js';

// The compiler checks these functions. They are never called.

declare const other: StateMachine<Uint8Array, number, undefined, number>;

test('this in an inline state machine has its methods and its own fields', () => {
  expectTypeOf(async () => {
    const { app } = await joinCluster({
      stateMachine: {
        count: 0,
        apply(entries): number[] {
          return entries.map(() => ++this.count);
        },
        query() {
          return this.snapshot();
        },
        snapshot: () => other.snapshot(),
        async restore() {
          this.apply([]);
          // @ts-expect-error -- There is no such field.
          this.total = 0;
        },
      },
    });
    expectTypeOf(await app.propose(new Uint8Array())).toEqualTypeOf<number>();
    expectTypeOf(await app.read(undefined)).toEqualTypeOf<AsyncIterable<Uint8Array>>();
  }).toBeFunction();
});

test('a promise among the results of apply is a compile error', () => {
  expectTypeOf(async () => {
    const { app } = await joinCluster({
      stateMachine: { ...other, resultCodec: undefined, apply: () => [Promise.resolve(1)] },
    });
    // @ts-expect-error -- Property 'propose' does not exist on type 'apply must not return promises as results'.
    await app.propose(new Uint8Array());
  }).toBeFunction();
});

test('the type of stateMachine may be a union', () => {
  const counter = defineStateMachine({ initial: { n: 0 }, commands: { add: (state) => ++state.n }, queries: {} });
  expectTypeOf(async (orUrl: typeof counter | URL, orOther: typeof counter | typeof other) => {
    const { app } = await joinCluster({ stateMachine: orUrl });
    expectTypeOf(await app.propose(['add'])).toEqualTypeOf<number>();
    expectTypeOf(await joinCluster({ stateMachine: orOther })).toHaveProperty('app');
  }).toBeFunction();
});
