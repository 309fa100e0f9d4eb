import type { Machine } from '../../../packages/testkit/src/simulator/node/cluster/machine.js';
import { digest } from '../../../packages/testkit/src/simulator/shared/trace.js';

/** The checksum covers all keys in order, so any lost, duplicate or half-applied command makes the two fields disagree. */
export interface Totals {
  count: number;
  checksum: number;
}

/** A command is the text of a key, which it appends. */
export interface State {
  readonly keys: string[];
  readonly totals: Totals;
}

export const emptyState = (): State => ({ keys: [], totals: { count: 0, checksum: 0 } });

export const copyOf = ({ keys, totals }: State): State => ({ keys: [...keys], totals: { ...totals } });

export const keyOf = (command: Uint8Array): string => Buffer.from(command).toString();

export const addKey = (checksum: number, key: string): number => digest(`${checksum} ${key}`);

/** What every generated state machine must be equivalent to. It only replays commands and answers queries. */
export function createModel(): Machine {
  const { keys, totals } = emptyState();
  const unsupported = (): never => {
    throw new Error('the model has no snapshots');
  };
  return {
    apply: (entries) =>
      entries.map(({ index, command }) => {
        totals.count = keys.push(keyOf(command));
        totals.checksum = addKey(totals.checksum, keyOf(command));
        return { index, result: totals.checksum };
      }),
    query: (query) => (query === 'inspect' ? copyOf({ keys, totals }) : { ...totals }),
    snapshot: unsupported,
    restore: unsupported,
  };
}
