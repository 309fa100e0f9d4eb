import { type Applied, type Codec, createNode, startNode, type StateMachine, type Transport } from '@raft/core';
import { kvService, KvStateMachine } from '@raft/kv';
import { memoryStorage } from '@raft/storage-memory';
import { memoryNetwork } from '@raft/transport-memory';
import { expectTypeOf, it } from 'vitest';
import { type Client, connect, nodeService } from '../src/index.js';
import { bank } from './support.js';

// The compiler checks these functions. They are never called.

const reach = { peers: ['1'], connector: memoryNetwork().connector() };

it('infers the type of each call from its function', () => {
  expectTypeOf(async () => {
    await using client = connect({ ...reach, stateMachine: bank });
    expectTypeOf(await client.propose(['deposit', 'ada', 1])).toEqualTypeOf<number>();
    expectTypeOf(await client.read(['balance', 'ada'])).toEqualTypeOf<number | undefined>();
    expectTypeOf(
      await connect({ ...reach, stateMachine: bank() }).propose(['deposit', 'a', 1]),
    ).toEqualTypeOf<number>();
    // @ts-expect-error -- There is no such command.
    await client.propose(['steal', 'ada']);
    // @ts-expect-error -- The amount is a number.
    await client.propose(['deposit', 'ada', '1']);
    // @ts-expect-error -- A command is not a query.
    await client.read(['deposit', 'ada', 1]);
  }).toBeFunction();
});

declare class Counter {
  readonly codec: Codec<number>;
  readonly resultCodec: Codec<bigint>;
  readonly queryCodec: Codec<'total'>;
  readonly answerCodec: Codec<string>;
  apply(entries: readonly Applied<number>[]): bigint[];
  query(query: 'total'): string;
  snapshot(): AsyncIterable<Uint8Array>;
  restore(): Promise<void>;
}

it('infers the types from a handwritten state machine or its codecs', () => {
  type Expected = Client<number, bigint, 'total', string>;
  type Codecs = Pick<Counter, 'codec' | 'resultCodec' | 'queryCodec' | 'answerCodec'>;
  type Bytes = Uint8Array | undefined;
  expectTypeOf((declared: StateMachine<number, bigint, 'total', string>, codecs: Codecs) => {
    expectTypeOf(connect({ ...reach, stateMachine: new Counter() })).toEqualTypeOf<Expected>();
    expectTypeOf(connect({ ...reach, stateMachine: () => new Counter() })).toEqualTypeOf<Expected>();
    expectTypeOf(connect({ ...reach, stateMachine: declared })).toEqualTypeOf<Expected>();
    expectTypeOf(connect({ ...reach, stateMachine: codecs })).toEqualTypeOf<Expected>();
    expectTypeOf(connect({ ...reach, stateMachine: {} })).toEqualTypeOf<Client<Uint8Array, Bytes, Bytes, Bytes>>();
  }).toBeFunction();
});

it('keeps the types of a node that has a service', () => {
  expectTypeOf(async (transport: Transport) => {
    const options = { id: '1', storage: memoryStorage(), transport };
    const node = await startNode({ ...options, stateMachine: bank(), service: nodeService });
    expectTypeOf(await node.propose(['deposit', 'ada', 1])).toEqualTypeOf<number>();
    nodeService(node);
    nodeService(createNode({ ...options, stateMachine: new Counter() }));
    const other = await startNode({ ...options, stateMachine: bank(), service: (served) => nodeService(served, {}) });
    expectTypeOf(await other.propose(['deposit', 'ada', 1])).toEqualTypeOf<number>();
    const counter = await startNode({
      ...options,
      stateMachine: new Counter(),
      service: (served) => nodeService(served),
    });
    expectTypeOf(await counter.propose(1)).toEqualTypeOf<bigint>();
    await startNode({ ...options, stateMachine: new KvStateMachine(), service: kvService });
    await startNode({ ...options, stateMachine: new KvStateMachine(), service: (served) => kvService(served, {}) });
    // @ts-expect-error -- The key-value service needs the key-value state machine.
    await startNode({ ...options, stateMachine: bank(), service: kvService });
  }).toBeFunction();
});
