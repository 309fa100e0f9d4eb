import { Rng } from '../../../packages/testkit/src/simulator/shared/rng.js';
import type { Attempt } from './caller.js';
import { runWorkload } from './simulation.js';
import { drawImpatientWorkload, drawStalledWorkload, drawWorkload } from './workload.js';
import type { CallerPlan, Workload } from './workload.js';

const MAX_LOAD = 0.7;
const RECOVERY_MS = 30_000;
/** The results of this much time after the recovery are counted. */
const WINDOW_MS = 15_000;
/** The capacity is measured with the jobs of this much time. */
const SAMPLE_MS = 20_000;
/** The share of the undisturbed results that counts as the full rate. Jobs near the edges of the window cause some noise. */
const FULL_RATE = 0.95;
/** An application has no full rate to return to if more than this share of its calls fails without any disturbance. */
const MAX_FAILING = 0.01;

export type Recovery = 'recovered' | 'degraded' | 'neverHealthy';

/** A pool takes all the capacity that it can get. */
function jobsPerMs({ arrivals }: CallerPlan): number {
  if (arrivals.kind === 'pool') return Infinity;
  return arrivals.kind === 'rate' ? arrivals.perSecond / 1000 : arrivals.size / arrivals.everyMs;
}

/** Round trips and disks also limit the capacity, so this measures how long the cluster needs for a sample of the jobs. */
async function isBelowCapacity(workload: Workload): Promise<boolean> {
  if (workload.callers.reduce((sum, caller) => sum + jobsPerMs(caller) * caller.commandMs, 0) >= MAX_LOAD) return false;
  const callers = workload.callers.map((caller): CallerPlan => ({
    ...caller,
    arrivals: { kind: 'bursts', size: Math.ceil(jobsPerMs(caller) * SAMPLE_MS), everyMs: 1 },
    costs: 'equal',
    deadline: 'timeoutMs',
    deadlineMs: 10 * SAMPLE_MS,
  }));
  const attempts = await runWorkload({ ...workload, callers, durationMs: 1, disturbances: [] });
  return attempts.flat().every(({ endedAt }) => endedAt < MAX_LOAD * SAMPLE_MS);
}

const spreadsRetries = ({ attempts = 1, retryAfterMs = 0, hasJitter }: CallerPlan): boolean =>
  attempts === 1 || (hasJitter === true && retryAfterMs > 0);

/** Draws applications until one has a disturbance, is below 70% of the capacity, and has jitter in all its retries. */
export async function drawRecoverable(seed: number): Promise<Workload> {
  const rng = new Rng(seed);
  const draw = rng.chance(0.5) ? drawWorkload : rng.chance(2 / 3) ? drawStalledWorkload : drawImpatientWorkload;
  for (;;) {
    const workload = draw(rng.seed());
    if (workload.disturbances?.length && workload.callers.every(spreadsRetries) && (await isBelowCapacity(workload)))
      return workload;
  }
}

/** A disturbance that adds jobs lasts until the last of them has ended, and all their commands have run. */
function endOfDisturbances({ disturbances = [] }: Workload, attempts: readonly Attempt[]): number {
  const extra = attempts.filter(({ job }) => job < 0);
  return Math.max(
    ...disturbances.map(({ atMs, forMs }) => atMs + forMs),
    ...extra.map(({ endedAt, ranAt = 0 }) => Math.max(endedAt, ranAt)),
  );
}

/** Counts the results of the jobs that started before the end of the window, unless they arrived before its start. */
function resultsFrom(from: number, attempts: readonly Attempt[]): number {
  const jobs = new Set(attempts.filter(({ startedAt }) => startedAt < from + WINDOW_MS).map(({ job }) => job));
  return attempts.filter(({ job, endedAt, error }) => jobs.has(job) && endedAt >= from && !error).length;
}

/** Runs a workload until 45 s after its disturbances, and compares its last results with an undisturbed run. */
export async function recoveryOf(workload: Workload): Promise<Recovery> {
  let disturbed: Attempt[][] = [];
  let durationMs = 0;
  let from = endOfDisturbances(workload, []) + RECOVERY_MS;
  // Only a run shows when the disturbances end.
  while (durationMs < from + WINDOW_MS) {
    durationMs = from + WINDOW_MS + 5000;
    disturbed = await runWorkload({ ...workload, durationMs });
    from = endOfDisturbances(workload, disturbed.flat()) + RECOVERY_MS;
  }
  if (disturbed.flat().every(({ endedAt, error }) => endedAt < from || !error)) return 'recovered';
  const calm = await runWorkload({ ...workload, durationMs, disturbances: [] });
  if (calm.flat().filter(({ error }) => error).length > MAX_FAILING * calm.flat().length) return 'neverHealthy';
  const results = (run: Attempt[][]): number => run.reduce((sum, attempts) => sum + resultsFrom(from, attempts), 0);
  return results(disturbed) >= FULL_RATE * results(calm) - 2 ? 'recovered' : 'degraded';
}
