import { getHeapStatistics } from 'node:v8';
import type { Model, State, Step } from './model.js';
import { Violation } from './properties.js';
import { checkRecovery } from './recovery.js';
import { Visited } from './visited.js';

export type Result = { readonly states: number; readonly recoveries: number } & (
  | { readonly outcome: 'complete' }
  | { readonly outcome: 'cut short'; readonly reason: string }
  | { readonly outcome: 'violation'; readonly violation: Violation; readonly steps: readonly Step[] }
);

/** A run, from its last step backward. Runs share their beginnings. */
type Path = { readonly step: Step; readonly before: Path } | undefined;

class CutShort extends Error {}

/**
 * Visits every state of the model. The search is breadth-first over the states whose queue is empty, so it reports a
 * run with as few events as possible. Between those states it is depth-first, which needs no memory.
 */
export function search(model: Model, maxStates: number): Result {
  const visited = new Visited();
  let frontier: { readonly state: State; readonly path: Path }[] = [{ state: model.initial, path: undefined }];
  const standings = new Set<number>();
  let latest: Path;
  let [idleStates, recoveries] = [0, 0];

  function expand(state: State, before: Path): void {
    for (const step of model.stepsFrom(state)) {
      const path = (latest = { step, before });
      const next = model.apply(state, step);
      if (next === undefined || !visited.add(next)) continue;
      checkLimits(visited.size, maxStates);
      if (next.queue.length > 0) expand(next, path);
      else {
        frontier.push({ state: next, path });
        sampleRecovery(next);
      }
    }
  }

  /**
   * A recovery costs as much as hundreds of states. It is checked from the first states, from one in a thousand after
   * that, and once for each combination of standings.
   */
  function sampleRecovery({ servers }: State): void {
    if (!model.properties.checks('recovery')) return;
    const standing = servers.reduce((key, { view }) => Math.imul(key, 1_000_003) + view.standing, 0);
    if (++idleStates > 20 && idleStates % 1000 !== 0 && standings.has(standing)) return;
    standings.add(standing);
    recoveries++;
    checkRecovery(servers.map(({ server }) => server));
  }

  try {
    while (frontier.length > 0) {
      const level = frontier.toReversed();
      frontier = [];
      for (let next = level.pop(); next !== undefined; next = level.pop()) expand(next.state, next.path);
    }
    return { outcome: 'complete', states: visited.size, recoveries };
  } catch (error) {
    const counts = { states: visited.size, recoveries };
    if (error instanceof CutShort) return { outcome: 'cut short', reason: error.message, ...counts };
    if (!(error instanceof Violation)) throw error;
    const steps: Step[] = [];
    for (let path = latest; path !== undefined; path = path.before) steps.unshift(path.step);
    return { outcome: 'violation', violation: error, steps, ...counts };
  }
}

function checkLimits(states: number, maxStates: number): void {
  if (states > maxStates) throw new CutShort(`more than ${maxStates} states (--max-states)`);
  if (states % 10_000 !== 0) return;
  const heap = getHeapStatistics();
  if (heap.used_heap_size > 0.9 * heap.heap_size_limit) throw new CutShort('out of memory');
}
