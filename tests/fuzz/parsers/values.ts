import { EntryType } from '@raft/core';
import type { Configuration, Entry, HardState, SnapshotMeta, TermRun } from '@raft/core';
import type { Rng } from '../../../packages/testkit/src/simulator/shared/rng.js';

// Generators of valid values that several formats share.

export function bytes(rng: Rng, most = 20): Uint8Array {
  return Uint8Array.from({ length: rng.whole(0, most) }, () => rng.whole(0, 255));
}

export function name(rng: Rng): string {
  return rng.pick(['1', '2', '3', 'node-4', 'host.example', 'größe', 'x'.repeat(64)]);
}

/** Returns an integer from 0 to 2^53 - 1, with every order of magnitude equally likely. */
export function number(rng: Rng): number {
  return Math.floor(rng.random() * 2 ** rng.whole(0, 53));
}

export function list<T>(rng: Rng, most: number, make: (i: number) => T): T[] {
  return Array.from({ length: rng.whole(0, most) }, (_, i) => make(i));
}

/** Returns a generated value half of the time, and otherwise undefined. */
export function maybe<T>(rng: Rng, make: () => T): T | undefined {
  return rng.chance(0.5) ? make() : undefined;
}

/** Returns consecutive entries starting at index `first`, with non-decreasing terms. */
export function entries(rng: Rng, first: number, most = 6): Entry[] {
  let term = rng.whole(0, 3);
  return list(rng, most, (i) => {
    if (rng.chance(0.2)) term += rng.whole(1, 1000);
    return { index: first + i, term, type: rng.pick(Object.values(EntryType)), data: bytes(rng) };
  });
}

export function termRun(rng: Rng): TermRun {
  return { index: number(rng), term: number(rng) };
}

export function hardState(rng: Rng): HardState {
  return { term: number(rng), votedFor: maybe(rng, () => name(rng)), commitIndex: number(rng) };
}

export function configuration(rng: Rng): Configuration {
  const ids = (): string[] => [...new Set(list(rng, 4, () => name(rng)))].toSorted();
  const texts = (): Record<string, string> => Object.fromEntries(ids().map((id) => [id, name(rng)]));
  const learners = ids();
  return {
    voters: ids(),
    outgoing: ids(),
    learners,
    addresses: texts(),
    stores: texts(),
    returning: learners.slice(0, rng.whole(0, 2)),
    clusterUuid: maybe(rng, () => name(rng)),
    commandVersion: maybe(rng, () => rng.whole(1, 1000)),
  };
}

export function snapshotMeta(rng: Rng): SnapshotMeta {
  return { ...termRun(rng), configuration: configuration(rng), configurationIndex: number(rng) };
}
