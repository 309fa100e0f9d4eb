import { defineStateMachine } from '../../../src/index.js';
import { traitsOf, withTraits } from '../../../src/node/machine/traits.js';
import type { Applied, Codec, StateMachine } from '../../../src/index.js';

export const textCodec: Codec<string> = {
  encode: (text) => new TextEncoder().encode(text),
  decode: (bytes) => new TextDecoder().decode(bytes),
};

/** A state machine that records the strings that it applies. A command's result is `text@index`. */
export interface Recorder extends StateMachine<string, string, Ask, readonly string[]> {
  readonly applied: Applied<string>[];
  /** The number of commands in each `apply` call. */
  readonly batches: number[];
}

/** A query for all applied commands, which returns immediately, resolves later, never resolves, or throws. */
export type Ask = 'all' | 'later' | 'never' | 'throw';

/**
 * It has no `resultCodec`, so each command is one log entry, and the node does not retry it. `before` is called before each
 * batch. If it throws or rejects, so does `apply`.
 */
export function recorder(before?: (entries: readonly Applied<string>[]) => void | Promise<void>): Recorder {
  const applied: Applied<string>[] = [];
  const batches: number[] = [];
  const texts = (): string[] => applied.map((entry) => entry.command);

  function record(entries: readonly Applied<string>[]): string[] {
    applied.push(...entries);
    batches.push(entries.length);
    return entries.map(({ command, index }) => `${command}@${index}`);
  }

  return {
    applied,
    batches,
    codec: textCodec,
    apply(entries) {
      const wait = before?.(entries);
      return wait === undefined ? record(entries) : wait.then(() => record(entries));
    },
    query(ask) {
      if (ask === 'throw') throw new Error('no such query');
      if (ask === 'never') return new Promise(() => {});
      return ask === 'later' ? Promise.resolve().then(texts) : texts();
    },
    /** Yields one chunk per entry that had been applied when the first chunk was requested. */
    async *snapshot() {
      for (const entry of applied.slice()) yield new TextEncoder().encode(`${JSON.stringify(entry)}\n`);
    },
    async restore(chunks) {
      let text = '';
      for await (const chunk of chunks) text += new TextDecoder().decode(chunk);
      const lines = text.split('\n').filter((line) => line !== '');
      applied.splice(0, applied.length, ...lines.map((line) => JSON.parse(line) as Applied<string>));
    },
  };
}

/** A recorder for sessions, including the one behind `propose`. */
export const sessionRecorder: typeof recorder = (before) => ({ ...recorder(before), resultCodec: textCodec });

const definition = defineStateMachine({
  version: 1,
  replicate: 'commands',
  initial: { applied: [] as Applied<string>[] },
  commands: {
    record(state, entry: Applied<string>) {
      state.applied.push(entry);
      return `${entry.command}@${entry.index}`;
    },
  },
  queries: { applied: (state) => state.applied },
});

/** A recorder that keeps its state in a definition with a `version`, so every command needs the first switch. */
export function versionedRecorder(): Recorder {
  const inner = definition() as unknown as Required<StateMachine<unknown, string, unknown, Applied<string>[]>>;
  const machine: Recorder = {
    ...recorder(),
    get applied() {
      return inner.query(['applied']) as Applied<string>[];
    },
    commandVersions: { latest: 1, of: () => 1 },
    apply: (entries) => inner.apply(entries.map((entry) => ({ ...entry, command: ['record', { ...entry }] }))),
    query: () => machine.applied.map(({ command }) => command),
    snapshot: () => inner.snapshot(),
    restore: (chunks, index) => inner.restore(chunks, index),
  };
  const { identity, hosts, versions } = traitsOf(inner);
  // Omit the alarms. A leader that runs them hands over when it stops, and tests await `stop` without driving the clock.
  return withTraits(machine, { identity, hosts, versions: { ...versions!, attach: () => () => {} } });
}
