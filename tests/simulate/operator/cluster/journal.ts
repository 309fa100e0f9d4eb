import type { StateMachine } from '@raft/core';

/** A state machine that appends numbers to a list. Its only query returns the list. */
export type Journal = StateMachine<number, undefined, undefined, readonly number[]>;

const encode = (value: unknown): Uint8Array => new TextEncoder().encode(JSON.stringify(value));
const decode = (bytes: Uint8Array): unknown => JSON.parse(new TextDecoder().decode(bytes));

export function journal(): Journal {
  let numbers: number[] = [];
  return {
    codec: { encode, decode: (bytes) => decode(bytes) as number },
    apply: (entries) => entries.map(({ command }) => void numbers.push(command)),
    query: () => [...numbers],
    snapshot: () => inOneChunk(encode(numbers)),
    async restore(chunks) {
      const parts = [];
      for await (const chunk of chunks) parts.push(chunk.slice());
      numbers = decode(Buffer.concat(parts)) as number[];
    },
  };
}

/** A journal whose first write fails after `delay`, as with a database that is misconfigured. */
export function failingJournal(delay: () => Promise<void>): Journal {
  async function fail(): Promise<never> {
    await delay();
    throw new Error('simulated failure of the state machine');
  }
  return { ...journal(), apply: fail, restore: fail };
}

async function* inOneChunk(bytes: Uint8Array): AsyncIterable<Uint8Array> {
  yield bytes;
}
