import { supportsVersion } from '../../consensus/extensions/version-pairs.js';
import type { Raft } from '../../consensus/raft.js';
import { describeThrown } from '../../util/thrown.js';
import type { LogIndex, NodeId } from '../../types.js';
import type { CallOutcome } from '../admin/outgoing-calls.js';
import type { StateMachineVersion } from '../api.js';
import { latestOf } from '../machine/versions.js';
import type { Versions } from '../machine/versions.js';
import type { ResolvedOptions } from '../options/resolve-options.js';
import { isHeld, rehearseFirst, reportFailure } from './first-rehearsal.js';

/** Calls wait for a rehearsal only if it is expected to end within this time. */
const MAX_WAIT_MS = 250;
const MIN_RETRY_MS = 1000;
const MAX_RETRY_MS = 30_000;

export interface SwitcherHost {
  readonly options: ResolvedOptions;
  readonly raft: Raft;
  readonly versions: Versions;
  appliedIndex(): LogIndex;
  /** Calls {@link Switcher.rehearse} on another member. The result is the error message, if that fails. */
  askToRehearse(id: NodeId, signal: AbortSignal): Promise<CallOutcome>;
  scheduleStep(): void;
  failed(what: string, error: unknown): void;
}

/** One attempt of a leader to get ready for a switch. */
interface Preparation {
  /** The members whose rehearsal has passed. */
  readonly passed: Set<NodeId>;
  /** The backlog at the start of the last rehearsal that calls did not wait for. */
  lastBacklogMs?: number;
  /** Why the previous attempt failed, and how long this one waits to begin. */
  readonly failure?: { readonly message: string; readonly delayMs: number };
  beginsAt?: number | undefined;
  isBusy: boolean;
}

class NotReadyError extends Error {}

/**
 * Rehearses the migration of a running node, and switches the cluster to a definition's next version.
 *
 * Until a member has first caught up, a failed rehearsal stops it, and with it the deploy. Later failures must not stop
 * anything, because most members may run the new release by then. The leader only keeps the cluster on its version.
 */
export class Switcher {
  /** Set while a member that has just caught up rehearses. Reads wait for it, so that the member does not look ready. */
  starting: Promise<void> | undefined;
  readonly #host: SwitcherHost;
  readonly #stopped = new AbortController();
  readonly #isStopped = (): boolean => this.#stopped.signal.aborted;
  #isStarting = true;
  #preparation: Preparation | undefined;
  #isPostponed = false;
  #announced: number;

  constructor(host: SwitcherHost) {
    this.#host = host;
    this.#announced = host.versions.active();
  }

  get deadline(): number {
    return this.#preparation?.beginsAt ?? Infinity;
  }

  /** Must run before the step's commands are appended. */
  step(now: number): void {
    const { raft, versions } = this.#host;
    // A member with a version that this release skips has to be upgraded further.
    if (versions.known.includes(versions.fromCommandVersion(raft.switchVersion ?? 0))) {
      this.#preparation ??= { passed: new Set(), isBusy: false };
      if (!this.#preparation.isBusy) this.#prepare(this.#preparation, now);
    } else {
      this.#preparation = undefined;
      this.#isPostponed = raft.switchVersion !== undefined;
    }
    this.#checkCaughtUp();
    raft.postponeSwitch(this.#isPostponed);
  }

  applied(): void {
    const { appliedIndex, options, raft, scheduleStep, versions } = this.#host;
    if (appliedIndex() >= raft.lastIndex && raft.switchVersion !== undefined) scheduleStep();
    this.#checkCaughtUp();
    const version = versions.active();
    if (version === this.#announced) return;
    this.#announced = version;
    options.logger('info', `the state machine has switched to version ${version}`, {
      event: 'version_switched',
      version,
    });
  }

  rehearse(): Promise<void> {
    return this.#host.versions.rehearse(this.#isStopped);
  }

  /** An empty member must not report that it has caught up before it has rehearsed. */
  async restored(): Promise<void> {
    if (this.#isStarting) await rehearseFirst(this.#host.options, this.#host.versions, this.#isStopped);
  }

  stop(): void {
    this.#stopped.abort();
  }

  status(): StateMachineVersion {
    const { options, raft, versions } = this.#host;
    const [active, latest] = [versions.active(), latestOf(versions)];
    const needed = versions.toCommandVersion(latest);
    const members = active === latest ? [] : [...(raft.memberVersions ?? [])];
    const error = this.#preparation?.failure?.message;
    return {
      active,
      latest,
      waitingFor: members.filter(([, version]) => !supportsVersion(version ?? 0, needed)).map(([id]) => id),
      isHeld: isHeld(options, versions),
      ...(error !== undefined && { error }),
    };
  }

  #checkCaughtUp(): void {
    const { failed, options, raft, versions } = this.#host;
    if (!this.#isStarting || !raft.hasCaughtUpWithLeader) return;
    this.#isStarting = false;
    const backlogMs = versions.backlogMs();
    // If the duration is known, this member has already rehearsed most of the state.
    const isWorthWaiting = backlogMs > 0 && (backlogMs <= MAX_WAIT_MS || backlogMs === Infinity);
    if (!isWorthWaiting || raft.switchVersion !== undefined) return;
    this.starting = rehearseFirst(options, versions, this.#isStopped)
      .catch((error: unknown) => failed('its migration is faulty', error))
      .then(() => (this.starting = undefined));
  }

  #prepare(preparation: Preparation, now: number): void {
    const { appliedIndex, raft, versions } = this.#host;
    this.#isPostponed = true;
    if (now < (preparation.beginsAt ?? now)) return;
    preparation.beginsAt = undefined;
    // Members with the same version can have different code, as while a fixed migration is being deployed.
    const others = [...(raft.memberVersions?.keys() ?? [])].filter((id) => id !== this.#host.options.raft.id);
    const unasked = versions.isUsed() ? others.filter((id) => !preparation.passed.has(id)) : [];
    if (unasked.length > 0) return this.#run(preparation, Promise.all(unasked.map((id) => this.#ask(preparation, id))));
    const backlogMs = versions.backlogMs();
    // The first call after the restart of a single node must see the new version.
    const mayWait = backlogMs <= MAX_WAIT_MS || others.length === 0;
    this.#isPostponed = !mayWait;
    // Without the wait, a pass leaves what was written meanwhile. Once passes stop gaining, the switch takes that risk.
    const isGaining = preparation.lastBacklogMs === undefined || backlogMs < preparation.lastBacklogMs / 2;
    if (mayWait && appliedIndex() < raft.lastIndex) return;
    if (backlogMs > 0 && (mayWait || isGaining)) {
      if (!mayWait) preparation.lastBacklogMs = backlogMs;
      return this.#run(preparation, this.rehearse());
    }
    raft.appendSwitch(versions.isUsed() ? 'migrate' : 'initial', now);
  }

  async #ask(preparation: Preparation, id: NodeId): Promise<void> {
    const outcome = await this.#host.askToRehearse(id, this.#stopped.signal);
    if (outcome.kind === 'error') throw new NotReadyError(`node ${id} cannot rehearse: ${outcome.error.message}`);
    if (outcome.kind !== 'result') throw new NotReadyError(`node ${id} has not responded to the request to rehearse`);
    if (typeof outcome.value === 'string') throw new Error(`on node ${id}: ${outcome.value}`);
    preparation.passed.add(id);
  }

  #run(preparation: Preparation, work: Promise<unknown>): void {
    preparation.isBusy = true;
    void work
      .catch((error: unknown) => this.#retryLater(preparation, error))
      .then(() => {
        preparation.isBusy = false;
        this.#host.scheduleStep();
      });
  }

  #retryLater(preparation: Preparation, error: unknown): void {
    const { options, versions } = this.#host;
    if (preparation !== this.#preparation || this.#isStopped()) return;
    const message = describeThrown(error);
    // A member that is not ready is usually restarting or joining. The status names it.
    if (message !== preparation.failure?.message && !(error instanceof NotReadyError))
      reportFailure(options, versions, error);
    const delayMs = Math.min(MAX_RETRY_MS, Math.max(MIN_RETRY_MS, 2 * (preparation.failure?.delayMs ?? 0)));
    const beginsAt = options.clock.now() + delayMs;
    // Start over, because members may be redeployed and data may change before the retry.
    this.#preparation = { passed: new Set(), isBusy: false, failure: { message, delayMs }, beginsAt };
  }
}
