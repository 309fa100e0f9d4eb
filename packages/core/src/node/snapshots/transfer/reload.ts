import { AbortedError, InvalidArgumentError, OverloadedError, TimeoutError } from '../../../errors.js';
import type { LogIndex, Term } from '../../../types.js';
import { onAbort } from '../../../util/abort.js';
import type { CallOptions } from '../../api.js';
import { runTask } from '../../calls/task.js';
import type { Task } from '../../calls/task.js';
import type { SnapshotsHost } from '../host.js';

/** How long to wait for the results of forwarded commands, which a snapshot would skip, and how often to look. */
const DRAIN_MS = 1000;
const POLL_MS = 10;

/**
 * Replaces this follower's state with the leader's, for a repair. It requests a snapshot like a node whose own is
 * corrupt. But its state stays usable until the snapshot arrives, so it can give up, and can still be elected.
 */
export class Reload {
  /** The index that the snapshot must cover, or 0. Applying is paused meanwhile, so the state never moves backward. */
  index: LogIndex = 0;
  readonly #host: SnapshotsHost;
  readonly #isInstalling: () => boolean;
  #current: { readonly term: Term; readonly task: Task } | undefined;
  #onRestored: (() => void) | undefined;

  constructor(host: SnapshotsHost, isInstalling: () => boolean) {
    this.#host = host;
    this.#isInstalling = isInstalling;
  }

  get isActive(): boolean {
    return this.#current !== undefined;
  }

  /** Loads a snapshot from the leader of `term` that covers at least `index`. */
  run(term: Term, index: LogIndex, options: CallOptions): Promise<void> {
    if (!Number.isSafeInteger(index) || index < 1) throw new InvalidArgumentError('invalid index');
    if (this.isActive) throw new OverloadedError('another repair is in progress');
    const expired = (why: string): AbortedError | TimeoutError =>
      why === 'abort'
        ? new AbortedError('the repair was aborted')
        : new TimeoutError("it did not receive the leader's snapshot in time; see the logs of both nodes");
    return runTask(this.#host.calls, options, expired, (task) => this.#load(term, index, task));
  }

  /** Gives up if the term has changed, because the next leader's state may be one of those that differ. */
  checkLeader(): void {
    const { raft } = this.#host;
    if (this.#current !== undefined && (this.#current.term !== raft.term || raft.role === 'leader'))
      this.#current.task.reject(new AbortedError('the leader has changed; try again'));
  }

  /** Reports that a snapshot was installed and applying has resumed. */
  installed(isRestored: boolean): void {
    if (this.#onRestored === undefined) return;
    if (isRestored) this.#onRestored();
    else this.#current?.task.reject(new AbortedError('it was receiving an older snapshot; try again'));
  }

  async #load(term: Term, minIndex: LogIndex, task: Task): Promise<void> {
    const { applier, enqueue, hasProposalsInFlight, logger, raft } = this.#host;
    this.#current = { term, task };
    onAbort(task.signal, () => this.#end());
    this.checkLeader();
    for (let ms = 0; ms < DRAIN_MS && hasProposalsInFlight(); ms += POLL_MS) await task.sleep(POLL_MS);
    task.signal.throwIfAborted();
    const restored = new Promise<void>((resolve) => (this.#onRestored = resolve));
    await applier.pause();
    task.signal.throwIfAborted();
    const index = (this.index = Math.max(minIndex, applier.appliedIndex));
    enqueue((now) => raft.wantSnapshot({ term, index }, now));
    await restored;
    /**
     * @event state_repaired A [repair](docs/operations/backups.md#check-and-repair-replicas) replaced this
     * member's state, and discarded the writes that only it had.
     */
    logger('warn', "a repair replaced this node's state with the leader's", { event: 'state_repaired' });
  }

  #end(): void {
    const { applier, enqueue, raft } = this.#host;
    this.index = 0;
    this.#current = undefined;
    this.#onRestored = undefined;
    enqueue((now) => {
      raft.wantSnapshot(undefined, now);
      // An installation or the next reload resumes applying when it ends.
      if (!this.#isInstalling() && this.#onRestored === undefined) applier.resume(0);
    });
  }
}
