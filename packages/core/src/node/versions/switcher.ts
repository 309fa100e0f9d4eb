import { supportsVersion } from '../../consensus/extensions/version-pairs.js';
import type { Raft } from '../../consensus/raft.js';
import { describeThrown } from '../../util/thrown.js';
import type { LogIndex } from '../../types.js';
import type { StateMachineVersion } from '../api.js';
import { latestOf } from '../machine/versions.js';
import type { Versions } from '../machine/versions.js';
import type { ResolvedOptions } from '../options/resolve-options.js';

/** Calls wait for a rehearsal only if it is expected to end within this time. */
const MAX_WAIT_MS = 250;
const MIN_RETRY_MS = 1000;
const MAX_RETRY_MS = 30_000;

export interface SwitcherHost {
  readonly options: ResolvedOptions;
  readonly raft: Raft;
  readonly versions: Versions;
  appliedIndex(): LogIndex;
  scheduleStep(): void;
  failed(what: string, error: unknown): void;
}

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
  #isStarting = true;
  #isRehearsing = false;
  #isPostponed = false;
  #isStopped = false;
  /** The backlog at the start of the last rehearsal that calls did not wait for. */
  #lastBacklogMs: number | undefined;
  #failure: { readonly message: string; readonly delayMs: number; readonly retryAt: number } | undefined;
  #announced: number;

  constructor(host: SwitcherHost) {
    this.#host = host;
    this.#announced = host.versions.active();
  }

  get deadline(): number {
    const isWaiting = this.#isPostponed && !this.#isRehearsing;
    return (isWaiting ? this.#failure?.retryAt : undefined) ?? Number.POSITIVE_INFINITY;
  }

  /** Must run before the step's commands are appended. */
  step(now: number): void {
    const { raft, versions } = this.#host;
    // A member with a version that this release skips has to be upgraded further.
    const isDue = versions.known.includes(versions.fromCommandVersion(raft.switchVersion ?? 0));
    if (!isDue) {
      this.#isPostponed = raft.switchVersion !== undefined;
      this.#lastBacklogMs = this.#failure = undefined;
    } else if (!this.#isRehearsing) this.#prepare(now);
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

  /** An empty member must not report that it has caught up before it has rehearsed. */
  async restored(): Promise<void> {
    if (this.#isStarting) await this.#host.versions.rehearse(() => this.#isStopped);
  }

  stop(): void {
    this.#isStopped = true;
  }

  status(): StateMachineVersion {
    const { options, raft, versions } = this.#host;
    const [active, latest] = [versions.active(), latestOf(versions)];
    const needed = versions.toCommandVersion(latest);
    const members = active === latest ? [] : [...(raft.memberVersions ?? [])];
    return {
      active,
      latest,
      waitingFor: members.filter(([, version]) => !supportsVersion(version ?? 0, needed)).map(([id]) => id),
      isHeld: active < latest && !supportsVersion(options.raft.automaticVersion ?? needed, needed),
      ...(this.#failure !== undefined && { error: this.#failure.message }),
    };
  }

  #checkCaughtUp(): void {
    const { failed, raft, versions } = this.#host;
    if (!this.#isStarting || !raft.hasCaughtUpWithLeader || raft.switchVersion !== undefined) return;
    this.#isStarting = false;
    // If the duration is known, this member has already rehearsed most of the state.
    if (versions.backlogMs() > MAX_WAIT_MS && Number.isFinite(versions.backlogMs())) return;
    const rehearsal = this.#rehearse((error) => failed('its migration is faulty', error));
    this.starting = rehearsal?.then(() => (this.starting = undefined));
  }

  #prepare(now: number): void {
    const { appliedIndex, raft, versions } = this.#host;
    this.#isPostponed = true;
    if (now < (this.#failure?.retryAt ?? now)) return;
    const backlogMs = versions.backlogMs();
    // The first call after the restart of a single node must see the new version.
    const mayWait = backlogMs <= MAX_WAIT_MS || raft.progress.size === 0;
    if (mayWait) {
      this.#isPostponed = false;
      if (appliedIndex() < raft.lastIndex) return;
    }
    // Without the wait, a pass leaves what was written meanwhile. Once passes stop gaining, the switch takes that risk.
    const isGaining = this.#lastBacklogMs === undefined || backlogMs < this.#lastBacklogMs / 2;
    if (backlogMs === 0 || !(mayWait || isGaining))
      return void raft.appendSwitch(versions.isUsed() ? 'migrate' : 'initial', now);
    if (!mayWait) this.#lastBacklogMs = backlogMs;
    void this.#rehearse((error) => this.#retryLater(error));
  }

  #rehearse(onFailure: (error: unknown) => void): Promise<void> | undefined {
    const { scheduleStep, versions } = this.#host;
    this.#isStarting = false;
    if (versions.backlogMs() === 0) return undefined;
    this.#isRehearsing = true;
    return versions
      .rehearse(() => this.#isStopped)
      .then(() => (this.#failure = undefined), onFailure)
      .then(() => {
        this.#isRehearsing = false;
        scheduleStep();
      });
  }

  #retryLater(error: unknown): void {
    const { options, versions } = this.#host;
    const message = describeThrown(error);
    if (message !== this.#failure?.message) {
      const advice = 'deploy a release with a fixed migration, correct the data with a command, or roll back';
      options.logger('error', `the cluster stays at version ${versions.active()}: ${message}; ${advice}`, {
        event: 'migration_failed',
        error,
      });
    }
    const delayMs = Math.min(MAX_RETRY_MS, Math.max(MIN_RETRY_MS, 2 * (this.#failure?.delayMs ?? 0)));
    this.#failure = { message, delayMs, retryAt: options.clock.now() + delayMs };
    this.#lastBacklogMs = undefined;
  }
}
