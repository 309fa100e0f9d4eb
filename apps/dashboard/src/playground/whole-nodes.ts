import type { ClusterView, simulate } from '@raft/testkit';
import type { Recording, Seed } from './seed-player.js';
import type { Step } from './step.js';

type Simulate = typeof simulate;

/**
 * Loads `simulator.js` as a classic script, because `file:` pages cannot load modules. Returns undefined if the script
 * is missing.
 */
export async function loadSimulator(): Promise<Simulate | undefined> {
  const scope = globalThis as { raftSimulate?: Simulate };
  if (scope.raftSimulate !== undefined) return scope.raftSimulate;
  const script = Object.assign(document.createElement('script'), { src: 'simulator.js' });
  await new Promise((resolve) => {
    for (const event of ['load', 'error']) script.addEventListener(event, resolve);
    document.head.append(script);
  });
  script.remove();
  return scope.raftSimulate;
}

/** Records the run that `pnpm simulate` produces for this seed. `signal` aborts it. */
export async function recordWholeNodes(
  run: Simulate,
  { seed, nodes, faults }: Seed,
  signal?: AbortSignal,
): Promise<Recording> {
  const steps: Step[] = [];
  const lines: string[] = [];
  const keep = (view: ClusterView): void =>
    void steps.push({ line: undefined, event: { type: 'change' }, view, text: lines.splice(0).join('\n') });
  const { failure } = await run({
    seed,
    nodes,
    onlyFaults: faults,
    log: (line) => void lines.push(line),
    onView(view) {
      signal?.throwIfAborted();
      keep(view);
    },
  }).catch((error: unknown) => ({ failure: error as Error }));
  const last = steps.at(-1);
  if (last !== undefined && lines.length > 0) keep(last.view);
  // A simulation of full nodes does not display election timers, so `electionMs` is only a placeholder.
  return { steps, failure, electionMs: 1 };
}
