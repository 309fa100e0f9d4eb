import type { FaultTable } from '../shared/faults.js';
import type { Rng } from '../shared/rng.js';
import type { Application } from './clients/application.js';
import type { LoadScene } from './clients/caller.js';
import type { MemberWatcher, World } from './cluster/member.js';
import type { NodeScene } from './faults/scene.js';

export type ExtensionScene = LoadScene &
  World &
  Pick<NodeScene, 'electionTimeoutMs' | 'writeThrough'> & {
    readonly application: Application;
    readonly isInFault: boolean;
    track(calls: Promise<unknown>): void;
    /** Advances virtual time. */
    runUntil(time: number): Promise<void>;
    /** Advances virtual time until the work is done. Throws a violation with the message `failure` if it hangs. */
    complete(work: Promise<void>, failure: string): Promise<void>;
  };

/** Adds clients, faults and checks to a run, and turns on the automatic check. Only the levels in tests/simulate have one. */
export interface Extension extends MemberWatcher {
  readonly counts: Readonly<Record<string, number>>;
  readonly faults: FaultTable<NodeScene>;
  /** Starts the clients of the fault phase. */
  run(rng: Rng, isOver: () => boolean): Promise<void>[];
  /** Called when the calls have ended. If the cluster has lost its quorum, it cannot recover. */
  finish(hasRecovered: boolean): Promise<void>;
  /** Called when the recovered cluster has served a last write and read. */
  checkServing(rng: Rng): Promise<void>;
  /** Called after all other checks. */
  end(): Promise<void>;
}
