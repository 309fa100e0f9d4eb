import type { LogIndex } from '@raft/core';
import type { KvStateMachine } from '@raft/kv';
import type { Hosted } from '@raft/member/internal';

/** Adds an application's state machine to the store. It is asynchronous, and its state is the index of every command. */
export function withApp(
  store: KvStateMachine,
  indexes: LogIndex[],
  canSnapshot: () => boolean,
): Hosted['stateMachine'] {
  return {
    resultCodec: store.resultCodec,
    commandVersions: store.commandVersions,
    query: (query) => store.query(query),
    upgraded: (version) => store.upgraded(version),
    attach: (context) => store.attach(context),
    recovered: (index, context) => store.recovered(index, context),
    async apply(entries) {
      indexes.push(...entries.map(({ index }) => index));
      return store.apply(entries);
    },
    snapshot() {
      if (indexes.length > 0 && !canSnapshot()) throw new Error('the state cannot be serialized');
      return stream(Buffer.from(`${JSON.stringify(indexes)}\n`), store.snapshot());
    },
    async restore(chunks) {
      let bytes = Buffer.alloc(0);
      for await (const chunk of chunks) bytes = Buffer.concat([bytes, chunk]);
      const end = bytes.indexOf('\n');
      indexes.splice(0, Infinity, ...(JSON.parse(bytes.toString('utf8', 0, end)) as LogIndex[]));
      await store.restore(stream(bytes.subarray(end + 1)));
    },
  };
}

async function* stream(first: Uint8Array, rest?: AsyncIterable<Uint8Array>): AsyncIterable<Uint8Array> {
  yield first;
  yield* rest ?? [];
}
