import type { Clock } from '@raft/core';
import { traitsOf } from '@raft/core/internal';

type Versions = NonNullable<ReturnType<typeof traitsOf>['versions']>;

/** Stands in for the node that a definition with a `version` needs. Returns undefined for any other state machine. */
export function hostVersions(machine: object, clock: Clock): Versions | undefined {
  const { hosts, versions } = traitsOf(machine);
  if (versions !== undefined) hosts?.add({ clock, maxBlockMs: Infinity, fieldsMissing() {}, paused() {} });
  return versions;
}

export function switchToLatest(versions: Versions): void {
  versions.switchTo(versions.known.at(-1)!, versions.isUsed() ? 'migrate' : 'initial');
}
