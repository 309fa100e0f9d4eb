import assert from 'node:assert/strict';
import type { Entry, LogBatch, Restored, Storage, TermRun } from '@raft/core';
import type { Content } from '../simulator/shared/content.js';
import { batch, command, snapshotAt, snapshotMeta } from './world.js';

export type Step = { readonly append: LogBatch } | { readonly compact: number } | { readonly snapshot: TermRun };

/** Returns a random step that a node could take in the model's current state. */
export function randomStep(random: () => number, model: Content): Step {
  const below = (n: number): number => Math.floor(random() * n);
  const { base, lastIndex, hardState: before } = model;
  const snapshot = model.snapshot?.meta ?? base;
  const committed = Math.max(before.commitIndex, snapshot.index);
  // A snapshot from the leader that conflicts with the log is followed by a reset.
  const resetTo =
    model.termAt(snapshot.index) === snapshot.term ? undefined : { index: snapshot.index, term: snapshot.term };
  const kind = resetTo ? 1 : random();
  if (kind < 0.16 && snapshot.index > base.index)
    return { compact: base.index + 1 + below(snapshot.index - base.index) };
  if (kind < 0.1 && lastIndex > snapshot.index) {
    const index = snapshot.index + 1 + below(lastIndex - snapshot.index);
    return { snapshot: { index, term: model.termAt(index)! } };
  }
  if (kind >= 0.16 && kind < 0.19) return { snapshot: { index: committed + 1 + below(20), term: before.term + 1 } };
  const truncateFrom = kind >= 0.19 && kind < 0.34 ? committed + 1 + below(lastIndex - committed + 1) : undefined;
  // Only a new leader replaces entries.
  const isNewTerm = before.term === 0 || resetTo !== undefined || truncateFrom !== undefined || random() < 0.2;
  const term = Math.max(before.term, snapshot.term) + (isNewTerm ? 1 : 0);
  const first = (resetTo?.index ?? (truncateFrom === undefined ? lastIndex : truncateFrom - 1)) + 1;
  const size = below(5) === 0 ? 3000 : 60;
  const entries = Array.from({ length: below(6) }, (_, i): Entry => {
    const entry = command(first + i, term, below(size));
    return below(12) === 0 ? { ...entry, type: 2 } : entry;
  });
  const vote = random() < 0.5 ? `n${below(3)}` : undefined;
  const votedFor = isNewTerm ? vote : (before.votedFor ?? vote);
  const commitIndex = Math.min(committed + below(4), first + entries.length - 1);
  const hardState = isNewTerm || random() < 0.2 ? { term, votedFor, commitIndex } : undefined;
  return { append: batch(entries, { hardState, resetTo, truncateFrom }) };
}

export function applyToModel(model: Content, step: Step): void {
  if ('append' in step) model.append(step.append);
  else if ('compact' in step) model.compact(step.compact);
  else model.snapshot = { meta: snapshotMeta(step.snapshot.index, step.snapshot.term), chunks: [] };
}

export function applyStep(storage: Storage, step: Step): Promise<void> {
  if ('snapshot' in step) return snapshotAt(storage, step.snapshot.index, step.snapshot.term);
  return 'append' in step ? storage.append(step.append) : storage.compact(step.compact);
}

/** Asserts that a newly opened storage backend has restored the model's state. */
export async function assertHolds(storage: Storage, restored: Restored, model: Content, what = ''): Promise<void> {
  await assertHoldsOneOf(storage, restored, [model], what);
}

/**
 * Asserts that the storage backend has restored the state of one of the models, and returns that model's index. The log
 * may start earlier than the model's, because a crash may undo a compaction.
 */
export async function assertHoldsOneOf(
  storage: Storage,
  restored: Restored,
  models: readonly Content[],
  what: string,
): Promise<number> {
  const entries: Entry[] = [];
  for (let next = restored.firstIndex; next <= restored.lastIndex;) {
    const some = await storage.entries(next, restored.lastIndex, 64 * 1024);
    assert.ok(some.length > 0, `${what}: entries from ${next} are missing`);
    entries.push(...some);
    next += some.length;
  }
  const found = models.findIndex((model) => isSame(model, restored, entries));
  assert.ok(found >= 0, `${what}: found ${summary(restored)}, expected ${models.map(summaryOf).join(' or ')}`);
  return found;
}

function isSame(model: Content, restored: Restored, found: readonly Entry[]): boolean {
  const { hardState, firstIndex, lastIndex } = restored;
  const first = model.base.index + 1;
  if (lastIndex !== model.lastIndex || firstIndex > first) return false;
  const same =
    hardState.term === model.hardState.term &&
    hardState.votedFor === model.hardState.votedFor &&
    hardState.commitIndex === model.hardState.commitIndex;
  const kept = found.slice(first - firstIndex);
  return (
    same && kept.length === model.entries.length && kept.every((entry, i) => isSameEntry(entry, model.entries[i]!))
  );
}

function isSameEntry(a: Entry, b: Entry): boolean {
  return a.index === b.index && a.term === b.term && a.type === b.type && Buffer.compare(a.data, b.data) === 0;
}

function summary({
  hardState,
  firstIndex,
  lastIndex,
}: Pick<Restored, 'hardState' | 'firstIndex' | 'lastIndex'>): string {
  return `${JSON.stringify(hardState)} with entries ${firstIndex} to ${lastIndex}`;
}

function summaryOf({ hardState, base, lastIndex }: Content): string {
  return summary({ hardState, firstIndex: base.index + 1, lastIndex });
}
