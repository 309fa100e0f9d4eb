import type { StateMachine } from '@raft/core';

/** A state machine that counts the bytes of its commands. Its snapshot is as large as all of them together. */
export function byteCounter(): StateMachine<Uint8Array, undefined, undefined, undefined> & { bytes: number } {
  const machine = {
    bytes: 0,
    apply: (entries: readonly { readonly command: Uint8Array }[]) =>
      entries.map(({ command }) => void (machine.bytes += command.length)),
    query: () => undefined,
    snapshot() {
      const state = new Uint8Array(machine.bytes);
      return (async function* () {
        yield state;
      })();
    },
    async restore(chunks: AsyncIterable<Uint8Array>) {
      machine.bytes = 0;
      for await (const chunk of chunks) machine.bytes += chunk.length;
    },
  };
  return machine;
}
