import { EventQueue } from '../../../packages/testkit/src/simulator/shared/event-queue.js';
import { Rng } from '../../../packages/testkit/src/simulator/shared/rng.js';
import { must } from '../../../packages/testkit/src/simulator/shared/violation.js';
import { Caller } from './caller.js';
import type { Attempt } from './caller.js';
import { Cluster } from './cluster.js';
import type { Disturbance, Workload } from './workload.js';

const MAX_RUN_MS = 3_600_000;
/** The service waits for real event-loop iterations, but one after every event would triple the real time of a run. */
const EVENTS_PER_ITERATION = 16;

/**
 * Runs a workload, and returns the attempts of each caller. `noise` changes the election timeouts, arrival times and single
 * costs, but not the application. Throws if an error says that a command was not applied, although it was.
 */
export async function runWorkload(workload: Workload, noise: number = 0): Promise<Attempt[][]> {
  const agenda = new EventQueue();
  const running = play(new Cluster(agenda, new Rng(noise + 1), workload), new Rng(noise + 1000));
  let hasEnded = false;
  void Promise.allSettled([running]).then(() => (hasEnded = true));
  for (;;) {
    const isIdle = !agenda.isDue(MAX_RUN_MS);
    await new Promise(isIdle || agenda.steps % EVENTS_PER_ITERATION === 0 ? setImmediate : process.nextTick);
    if (hasEnded) return running;
    must(agenda.isDue(MAX_RUN_MS), () => `the workload does not end: ${JSON.stringify(workload)}`);
    agenda.runNext();
  }
}

async function play(cluster: Cluster, costRng: Rng): Promise<Attempt[][]> {
  const { clock, rng, workload } = cluster;
  await cluster.start();
  const callers: Caller[] = [];
  for (const [number, plan] of workload.callers.entries()) {
    const endpoint = await cluster.open(plan);
    await endpoint.target.propose(['work', `first ${number}`, 0], {});
    callers.push(new Caller(String(number), plan, endpoint, rng.fork(), costRng.fork()));
  }
  const from = clock.now();
  await Promise.all([
    ...callers.map((caller) => caller.run(from, from + workload.durationMs)),
    ...(workload.disturbances ?? []).map((plan) => clock.sleep(plan.atMs).then(() => disturb(plan, cluster, callers))),
  ]);
  const attempts = callers.map((caller) => caller.attempts);
  await expectNotApplied(cluster, attempts.flat());
  const withRun = (attempt: Attempt): Attempt => {
    const ranAt = cluster.ranAt.get(attempt.id);
    return ranAt === undefined ? attempt : { ...attempt, ranAt: ranAt - from };
  };
  return attempts.map((each) => each.map(withRun));
}

async function disturb(plan: Disturbance, { byRole, clock }: Cluster, callers: readonly Caller[]): Promise<unknown> {
  const until = clock.now() + plan.forMs;
  switch (plan.kind) {
    case 'slowCommand':
      return callers[plan.caller]!.every(1, clock.now(), clock.now() + 1, () =>
        callers[plan.caller]!.extraJob(plan.forMs),
      );
    case 'spike': {
      const caller = callers[plan.caller]!;
      const commandMs = Math.max(caller.plan.commandMs, 20);
      return caller.every(commandMs / plan.load, clock.now(), until, () => caller.extraJob(commandMs));
    }
    case 'pause':
      return byRole[plan.member]!.loop.block(plan.forMs);
    case 'failover':
      return byRole[0]!.cutOff(plan.forMs, clock);
    case 'diskStall':
      return byRole.forEach(({ disk }) => (disk.busyUntil = Math.max(disk.busyUntil, until)));
    case 'slowDisks':
      for (const { disk } of byRole) disk.writeMs += plan.writeMs;
      await clock.sleep(plan.forMs);
      return byRole.forEach(({ disk }) => (disk.writeMs -= plan.writeMs));
  }
}

async function expectNotApplied(cluster: Cluster, attempts: readonly Attempt[]): Promise<void> {
  const refused = attempts.filter(({ error }) => error !== undefined && !error.maybeDone).map(({ id }) => id);
  if (refused.length === 0) return;
  const { node } = cluster.byRole[0]!;
  const options = { timeoutMs: MAX_RUN_MS };
  // This command runs after all that are still queued. A failover can lose it, but then it has lost those too.
  await Promise.allSettled([node.propose(['work', 'last', 0], { ...options, shed: false })]);
  const applied = await node.read(['applied', refused], options);
  must(
    applied.length === 0,
    () => `refused calls were applied: ${applied.join()}, in ${JSON.stringify(cluster.workload)}`,
  );
}
