import { must } from '../../../packages/testkit/src/simulator/shared/violation.js';
import { Model } from './model.js';
import type { World } from './world.js';

/** The state of a member at the end of a run. */
export interface Contents {
  readonly head: number;
  readonly tasks: readonly { readonly id: string; readonly state: string; readonly name: string }[];
  readonly keys: number;
}

function replay(world: World, history: readonly number[], count: (situation: string) => void): Model {
  const model = new Model(world.runs, count);
  for (const number of history) model.apply(world.event(number));
  return model;
}

/** Checks the history of the cluster, and of the one that a restore has replaced, once no task is left to run. */
export function checkHistories(world: World, contents: Contents): void {
  const { acknowledged, backupAt, restoredAt } = world;
  const history = world.history(contents.head);
  const model = replay(world, history, (situation) => world.count(situation));
  const oldHeads = acknowledged.map(({ head }) => head).filter((head) => world.event(head).at <= restoredAt);
  const oldHistory = restoredAt < Infinity ? world.history(Math.max(...oldHeads)) : [];
  const oldModel = replay(world, oldHistory, () => {});

  const [kept, replaced] = [new Set(history), new Set(oldHistory)];
  for (const { at, head } of acknowledged) {
    if (kept.has(head)) continue;
    must(replaced.has(head) && at >= backupAt, () => `the acknowledged event ${head} is lost`);
    world.count('callsUndoneByRestore');
  }

  for (const { claim, claimedAt, id, job, process } of world.runs) {
    const key = `${id} ${claim}`;
    const { claimed, tasks } = model.claimed.has(key) ? model : oldModel;
    must(claimed.has(key), () => `${job.name} has run without a committed claim`);
    must(tasks.get(id)!.job.name === job.name, () => `${job.name} has run with the id of another task`);
    // Otherwise the lost lease would count as a crash.
    const mustBeReported = process.isAlive && (restoredAt === Infinity || claimedAt > restoredAt);
    must(!mustBeReported || model.reported.has(key), () => `a surviving worker has not reported ${job.name}`);
  }

  const stored = new Set(contents.tasks.map(({ id }) => id));
  for (const { id, isCanceled, isSuccessAccepted, job, state } of model.tasks.values()) {
    must(state !== 'open' || (isCanceled === true && !isSuccessAccepted), () => `${job.name} is lost`);
    must(
      stored.has(id) === (state === 'dead'),
      () => `${job.name} is ${state}, but ${stored.has(id) ? 'has a' : 'has no'} row`,
    );
  }
  must(contents.keys === 0, () => `${contents.keys} serial or dedupe keys are left behind`);
}
