import type { LogIndex, NodeId, NodeStatus } from '@raft/core';
import { traitsOf } from '@raft/core/internal';
import { describe } from '../../../packages/testkit/src/values.js';
import type { Machine } from '../../../packages/testkit/src/simulator/node/cluster/machine.js';
import type { Deployed, SimulatedNode } from '../../../packages/testkit/src/simulator/node/cluster/member.js';
import type { Process } from '../../../packages/testkit/src/simulator/shared/process.js';
import { must } from '../../../packages/testkit/src/simulator/shared/violation.js';

export const viewerSituations = [
  'readsQueued',
  'firstResultsShared',
  'rerunsShared',
  'sharedRunsOvertaken',
  'viewersCaughtUp',
  'viewersLeftWhileBehind',
  'failoversWhileBehind',
  'switchesWhileBehind',
  'snapshotsWhileBehind',
] as const;

export type ViewerSituation = (typeof viewerSituations)[number];

/** A process is behind once it has spent this long on readers without becoming idle. It exceeds the budget by over one query. */
const BEHIND_MS = 70;

export interface Viewer {
  readonly name: string;
  /** One of the application's queries. Viewers with the same object must get the same results. */
  readonly shown: readonly unknown[];
  /** What the viewer subscribes to. No two viewers have the same object. */
  readonly query: readonly unknown[];
  /** The latest result. Undefined before the first, and after an error. */
  output?: string | undefined;
  unsubscribe?: () => void;
}

/** Each function blocks the process, and returns for how many milliseconds. */
interface Costs {
  query(): number;
  listener(): number;
}

/**
 * The subscriptions of one process. A later write would hide a missed rerun, so they are compared with the state whenever the process
 * is idle, and not only at the end of the run.
 */
export class Audience {
  readonly viewers: Set<Viewer> = new Set();
  readonly #id: NodeId;
  readonly #process: Process;
  readonly #costs: Costs;
  readonly #count: (situation: ViewerSituation) => void;
  readonly #onRun = new WeakMap<object, () => void>();
  /** The applied index at the latest run of each query that a viewer shows. */
  readonly #ranAt = new Map<Viewer['shown'], LogIndex>();
  /** The queries that wait for an index. A build that a restore has made obsolete releases them only in its next slice. */
  readonly #awaitingIndex = new Set<unknown>();
  #node: SimulatedNode | undefined;
  #status: NodeStatus | undefined;
  #isApplying = false;
  /** Set during a read of {@link Audience.#current}, which takes no time. */
  #probe: { output?: string } | undefined;
  /** The time spent on readers since the process was idle. */
  #busyMs = 0;
  /** What has happened in that time. It counts once the process turns out to be behind. */
  #whileBusy: ViewerSituation[] = [];
  /** The applied index at which all results were current, if no listener has run since. */
  #checkedAt: LogIndex | undefined;

  constructor(id: NodeId, process: Process, costs: Costs, count: (situation: ViewerSituation) => void) {
    this.#id = id;
    this.#process = process;
    this.#costs = costs;
    this.#count = count;
  }

  watch(deployed: Deployed): Deployed {
    return { ...deployed, forNode: (wrapped) => this.#watchIndexWaits(deployed.forNode(this.#watchCalls(wrapped))) };
  }

  #watchIndexWaits(machine: Machine): Machine {
    const { indexWaits } = traitsOf(machine);
    if (indexWaits === undefined) return machine;
    const ofQuery = indexWaits.ofQuery.bind(indexWaits);
    indexWaits.ofQuery = (query) => {
      const built = ofQuery(query);
      if (built !== undefined) this.#awaitingIndex.add(query);
      void built?.then(() => this.#awaitingIndex.delete(query));
      return built;
    };
    return machine;
  }

  #watchCalls(machine: Machine): Machine {
    return {
      ...machine,
      apply: (entries) => {
        const results = machine.apply(entries);
        if (!(results instanceof Promise)) return results;
        this.#isApplying = true;
        return results.finally(() => (this.#isApplying = false));
      },
      query: (query) => {
        if (this.#probe !== undefined) return (this.#probe.output = describe(machine.query(query)));
        this.#busyMs += this.#costs.query();
        this.#onRun.get(query as object)?.();
        return machine.query(query);
      },
    };
  }

  /** Calls `callback` whenever the state machine gets this very object as a query. */
  onRun(query: object, callback: () => void): void {
    this.#onRun.set(query, callback);
  }

  subscribe(
    node: SimulatedNode,
    viewer: Viewer,
    listener: (output: string, isFirst: boolean) => void,
    onError: (error: unknown) => void,
  ): void {
    if (node.status().state === 'stopped') return;
    if (this.#node === undefined)
      node.on('snapshot', ({ source }) => source !== 'taken' && this.#countIfBehind('snapshotsWhileBehind'));
    this.#node = node;
    let [isFirst, hasRun] = [true, false];
    this.onRun(viewer.query, () => {
      hasRun = true;
      this.#ranAt.set(viewer.shown, node.status().appliedIndex);
    });
    const deliver = (value: unknown): void => {
      if (!this.viewers.has(viewer)) return onError(new Error(`${viewer.name} gets a result after it has left`));
      if (!hasRun) {
        this.#count(isFirst ? 'firstResultsShared' : 'rerunsShared');
        if (this.#ranAt.get(viewer.shown)! < node.status().appliedIndex) this.#count('sharedRunsOvertaken');
      }
      listener((viewer.output = describe(value)), isFirst);
      isFirst = hasRun = false;
      this.#checkedAt = undefined;
      this.#busyMs += this.#costs.listener();
    };
    this.viewers.add(viewer);
    viewer.unsubscribe = node.subscribe(viewer.query, deliver, {
      onError(error) {
        viewer.output = undefined;
        onError(error);
      },
    });
  }

  unsubscribe(viewer: Viewer): void {
    this.viewers.delete(viewer);
    viewer.unsubscribe?.();
    this.#countIfBehind('viewersLeftWhileBehind');
  }

  /** Whether all results reflect this index. Unless `needsResults`, viewers may still wait for their first. */
  isUpToDate(index: LogIndex, needsResults: boolean): boolean {
    if (needsResults && [...this.viewers].some(({ output }) => output === undefined)) return false;
    return this.viewers.size === 0 || (this.#checkedAt ?? -1) >= index;
  }

  stepped(status: NodeStatus): void {
    const before = this.#status ?? status;
    this.#status = status;
    if (status.term !== before.term) this.#countIfBehind('failoversWhileBehind');
    if (status.stateMachineVersion?.active !== before.stateMachineVersion?.active)
      this.#countIfBehind('switchesWhileBehind');
    this.#countWhileBusy();
    // A queue that has work has also deferred a task, unless it waits for `apply`.
    if (!this.#process.isIdle || this.#isApplying) return;
    if (this.#checkedAt !== status.appliedIndex && this.#checkResults(status.appliedIndex)) {
      this.#checkedAt = status.appliedIndex;
      this.#countIfBehind('viewersCaughtUp');
    }
    this.#countWhileBusy();
    this.#busyMs = 0;
    this.#whileBusy = [];
  }

  /** Returns false if a query has to wait, as for an index or a restore. */
  #checkResults(index: LogIndex): boolean {
    const outputs = new Map<Viewer['shown'], string | undefined>();
    let isComplete = true;
    for (const { name, output, query, shown } of this.viewers) {
      if (output === undefined) continue;
      if (!outputs.has(shown)) outputs.set(shown, this.#current(shown));
      const current = this.#awaitingIndex.has(query) ? undefined : outputs.get(shown);
      isComplete &&= current !== undefined;
      must(
        current === undefined || current === output,
        () => `${this.#id} is idle at ${index}, but ${name} still has ${output} for ${String(query)}, not ${current}`,
      );
    }
    return isComplete;
  }

  /** A local read runs within the call unless it has to wait. In that case, it is aborted. */
  #current(query: unknown): string | undefined {
    const probe: { output?: string } = (this.#probe = {});
    const controller = new AbortController();
    this.#node!.read(query, { level: 'local', signal: controller.signal }).catch(() => {});
    this.#probe = undefined;
    if (probe.output === undefined) controller.abort();
    return probe.output;
  }

  #countIfBehind(situation: ViewerSituation): void {
    if (this.viewers.size > 0) this.#whileBusy.push(situation);
  }

  #countWhileBusy(): void {
    if (this.#busyMs > BEHIND_MS) for (const situation of this.#whileBusy.splice(0)) this.#count(situation);
  }
}
