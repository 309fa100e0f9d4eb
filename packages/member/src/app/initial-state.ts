import type { LogIndex, StateMachine } from '@raft/core';

/** Returns a state machine to its initial state. */
export type Reset = (machine: Pick<StateMachine, 'restore'>, index: LogIndex | undefined) => Promise<void>;

/** Copies the state of an unused state machine. If that fails, only the reset throws, since few nodes ever need one. */
export async function prepareReset(unused: Pick<StateMachine, 'snapshot'>): Promise<Reset> {
  const chunks: Uint8Array[] = [];
  try {
    for await (const chunk of unused.snapshot()) chunks.push(new Uint8Array(chunk));
  } catch (cause) {
    const message = 'cannot reset the stateMachine for the new cluster: the snapshot of its initial state failed';
    return () => Promise.reject(new Error(`${message}; restart this process`, { cause }));
  }
  return (machine, index) => machine.restore(copies(chunks), index);
}

/** A state machine may keep the chunks as its state, and change them. */
async function* copies(chunks: readonly Uint8Array[]): AsyncGenerator<Uint8Array> {
  for (const chunk of chunks) yield Buffer.from(chunk);
}
