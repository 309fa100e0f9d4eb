import { CommandRejectedError } from '@raft/core';
import type { Clock } from '@raft/core';
import { traitsOf } from '@raft/core/internal';
import type { AnyMachine } from '../../../packages/testkit/src/simulator/node/clients/tagged.js';
import type { Process } from '../../../packages/testkit/src/simulator/shared/process.js';

export const buildSituations = [
  'writesDuringBuild',
  'commandsWaited',
  'queriesWaited',
  'snapshotsDuringBuild',
  'restoresDuringBuild',
  'switchesDuringBuild',
] as const;

export const isBuilding = (instance: AnyMachine): boolean => traitsOf(instance).indexWaits?.isBuilding() === true;

/**
 * Virtual time does not pass while code runs, so an index would be built in one step. This gives the definition a clock on
 * which each row takes `rowMs`, which also slices snapshots and restores. The slices of a build are `gapMs` apart.
 */
export function paceBuilds(instance: AnyMachine, process: Process, rowMs: number, gapMs: () => number): void {
  const { hosts, versions } = traitsOf(instance);
  if (hosts === undefined || versions === undefined) return;
  let spentMs = 0;
  const clock: Clock = {
    now: () => process.now() + (spentMs += rowMs),
    setTimer: (at, task) => process.setTimer(at - spentMs, task),
    defer: (task) => process.defer(task),
  };
  // A build takes its clock during the switch. If rehearsals were equally slow, the next switch would never overtake it.
  let current = clock;
  const switchTo = versions.switchTo.bind(versions);
  versions.switchTo = (...args) => {
    current = { ...clock, defer: (task) => void process.setTimer(process.now() + gapMs(), task) };
    switchTo(...args);
    current = clock;
  };
  const add = hosts.add.bind(hosts);
  hosts.add = (host) => add(Object.defineProperty(host, 'clock', { get: () => current }));
}

/** Reports what happens to the instance while it builds an index. */
export function watchBuilds(instance: AnyMachine, count: (situation: (typeof buildSituations)[number]) => void): void {
  const { indexWaits, versions } = traitsOf(instance);
  if (indexWaits === undefined || versions === undefined) return;
  const watch = <Owner>(
    owner: Owner,
    method: keyof Owner,
    situation: Parameters<typeof count>[0],
    counts: (result: unknown, args: unknown[]) => boolean = () => true,
  ): void => {
    const original = owner[method] as (...args: unknown[]) => unknown;
    owner[method] = ((...args: unknown[]): unknown => {
      const wasBuilding = indexWaits.isBuilding();
      const result = original(...args);
      if (wasBuilding && counts(result, args)) count(situation);
      return result;
    }) as never;
  };
  watch(instance, 'apply', 'writesDuringBuild', (all) => !((all as unknown[])[0] instanceof CommandRejectedError));
  watch(instance, 'snapshot', 'snapshotsDuringBuild');
  watch(instance, 'restore', 'restoresDuringBuild');
  watch(indexWaits, 'ofCommand', 'commandsWaited', Boolean);
  watch(indexWaits, 'ofQuery', 'queriesWaited', Boolean);
  watch(versions, 'switchTo', 'switchesDuringBuild', (_, [, kind]) => kind !== undefined);
}
