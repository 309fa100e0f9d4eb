import { EntryType } from '@raft/core';
import type { Configuration, Entry, HardState, SnapshotMeta, TermRun } from '@raft/core';
import type { Dice } from '../../../packages/testkit/src/simulator/shared/dice.js';

// Valid values that several formats have in common.

export function bytes(dice: Dice, most = 20): Uint8Array {
  return Uint8Array.from({ length: dice.whole(0, most) }, () => dice.whole(0, 255));
}

export function name(dice: Dice): string {
  return dice.pick(['1', '2', '3', 'node-4', 'host.example', 'größe', 'x'.repeat(64)]);
}

/** From 0 to 2^53 - 1, each order of magnitude as often as any other. */
export function number(dice: Dice): number {
  return Math.floor(dice.random() * 2 ** dice.whole(0, 53));
}

export function list<T>(dice: Dice, most: number, make: (i: number) => T): T[] {
  return Array.from({ length: dice.whole(0, most) }, (_, i) => make(i));
}

/** Now and then undefined. */
export function perhaps<T>(dice: Dice, make: () => T): T | undefined {
  return dice.chance(0.5) ? make() : undefined;
}

/** Consecutive entries from `first` on, with terms that do not decrease. */
export function entries(dice: Dice, first: number, most = 6): Entry[] {
  let term = dice.whole(0, 3);
  return list(dice, most, (i) => {
    if (dice.chance(0.2)) term += dice.whole(1, 1000);
    return { index: first + i, term, type: dice.pick(Object.values(EntryType)), data: bytes(dice) };
  });
}

export function termRun(dice: Dice): TermRun {
  return { index: number(dice), term: number(dice) };
}

export function hardState(dice: Dice): HardState {
  return { term: number(dice), votedFor: perhaps(dice, () => name(dice)), commitIndex: number(dice) };
}

export function configuration(dice: Dice): Configuration {
  const ids = (): string[] => [...new Set(list(dice, 4, () => name(dice)))].toSorted();
  const texts = (): Record<string, string> => Object.fromEntries(ids().map((id) => [id, name(dice)]));
  const learners = ids();
  return {
    voters: ids(),
    outgoing: ids(),
    learners,
    addresses: texts(),
    stores: texts(),
    returning: learners.slice(0, dice.whole(0, 2)),
    clusterUuid: perhaps(dice, () => name(dice)),
    commandVersion: perhaps(dice, () => dice.whole(1, 1000)),
  };
}

export function snapshotMeta(dice: Dice): SnapshotMeta {
  return { ...termRun(dice), configuration: configuration(dice), configurationIndex: number(dice) };
}
