import { AbortedError, TimeoutError } from '../../errors.js';
import type { NodeId } from '../../types.js';
import { onAbort } from '../../util/abort.js';
import { describeThrown } from '../../util/thrown.js';
import type { Markers } from '../admin/checks/markers.js';
import type { RehearsalRequest } from '../admin/frames.js';
import type { RemoteCaller } from '../admin/incoming-calls.js';
import type { MemberCalls } from '../admin/member-calls.js';
import type { CallOutcome } from '../admin/outgoing-calls.js';
import type { PendingCalls } from '../calls/pending-calls.js';
import { runTask } from '../calls/task.js';
import type { Task } from '../calls/task.js';
import type { Applier } from '../commands/applier.js';
import type { MigrationDigest, Versions } from '../machine/versions.js';
import type { ResolvedOptions } from '../options/resolve-options.js';
import { encodeSessionEntry } from '../sessions/entries.js';

/** A comparison ends much sooner if a member stops responding. */
const TIMEOUT_MS = 3_600_000;
/** Otherwise, all members could migrate a busy object in the same millisecond, and agree on `Date.now()`. */
const LEADER_DELAY_MS = 20;

export interface ComparisonHost {
  readonly options: ResolvedOptions;
  readonly versions: Versions;
  readonly calls: PendingCalls;
  readonly members: MemberCalls;
  readonly markers: Markers;
  readonly applier: Pick<Applier<never, never>, 'afterMarker'>;
}

/** The switch has to wait, but nothing is wrong with the migration. */
export class NotReadyError extends Error {}

/**
 * Has all members rehearse a migration at one marker, and compares their results. Unlike a check, it needs no snapshot, so
 * it neither waits for a backup or a check nor delays one.
 */
export class MigrationComparison {
  readonly #host: ComparisonHost;
  /** Each function ends a call that is waiting for its marker. */
  readonly #waiting = new Set<() => void>();
  #isStopped = false;

  constructor(host: ComparisonHost) {
    this.#host = host;
  }

  /** Rejects unless these members can switch to `version`. */
  async run(ids: readonly NodeId[], version: number, signal: AbortSignal): Promise<void> {
    const digests = await runTask(
      this.#host.calls,
      { timeoutMs: TIMEOUT_MS, signal },
      () => new TimeoutError('the rehearsal did not finish in time'),
      (task) => this.#collect(ids, version, task),
    );
    const seen = new Map<string, { readonly id: NodeId; readonly result: number }>();
    for (const [position, id] of ids.entries()) {
      for (const [input, result] of Object.entries(digests[position]!)) {
        const other = seen.get(input) ?? { id, result };
        seen.set(input, other);
        if (other.result === result) continue;
        throw new Error(
          `nodes ${other.id} and ${id} get different results when they migrate the same data to version ${version}: they run different code, or the migration uses the clock, random values or outside variables`,
        );
      }
    }
  }

  async #collect(ids: readonly NodeId[], version: number, task: Task): Promise<MigrationDigest[]> {
    const { markers, members } = this.#host;
    const marker = markers.create();
    const digests: Promise<MigrationDigest>[] = [];
    const ask = (id: NodeId): Promise<unknown> =>
      new Promise((resolve, reject) => {
        const outcome = members.call(
          id,
          { type: 'rehearse', version, marker },
          { ...task, onReady: () => resolve(id) },
        );
        digests.push(outcome.then((each) => digestOf(id, each)));
        digests.at(-1)!.then(resolve, reject);
      });
    await Promise.all(ids.map(ask));
    const failure = await markers.commit(marker, task).catch(describeThrown);
    if (failure !== undefined) throw new NotReadyError(failure);
    // Report the first failure in the order of the members, so that a retry does not log the same fault again.
    for (const digest of digests) await digest;
    return Promise.all(digests);
  }

  /** A faulty migration is a result, as text, so that the leader can tell it from a member that is not ready. */
  serve({ marker, version }: RehearsalRequest, caller: RemoteCaller): void {
    const { applier, calls, options, versions } = this.#host;
    const isCanceled = (): boolean => this.#isStopped;
    if (marker === undefined || version === undefined)
      return void versions.rehearse(isCanceled).catch(describeThrown).then(caller.resolve);
    if (!versions.known.includes(version))
      return caller.resolve(`its release skips version ${version}; deploy the same release to all members`);
    const giveUp = (): void => {
      this.#waiting.delete(giveUp);
      disarm();
      caller.reject(new AbortedError('it is loading a snapshot, or has lost contact with the leader'));
    };
    const disarm = applier.afterMarker(encodeSessionEntry({ kind: 'close', id: marker }), () => {
      this.#waiting.delete(giveUp);
      const isLeader = caller.from === options.raft.id;
      const delay = isLeader ? calls.sleep({ timeoutMs: LEADER_DELAY_MS }).catch(giveUp) : undefined;
      void versions
        .digestMigration(version, isCanceled, delay)
        .catch(describeThrown)
        .then((result) => (result === undefined ? giveUp() : caller.resolve(result)));
    });
    this.#waiting.add(giveUp);
    onAbort(caller.options.signal, giveUp);
    caller.ready();
  }

  /** A snapshot may have skipped the marker. */
  skipped(): void {
    for (const giveUp of this.#waiting) giveUp();
  }

  stop(): void {
    this.#isStopped = true;
  }
}

function digestOf(id: NodeId, outcome: CallOutcome): MigrationDigest {
  if (outcome.kind === 'error') throw new NotReadyError(`node ${id} cannot rehearse: ${outcome.error.message}`);
  if (outcome.kind !== 'result') throw new NotReadyError(`node ${id} has not responded to the request to rehearse`);
  if (typeof outcome.value === 'string') throw new Error(`on node ${id}: ${outcome.value}`);
  // An earlier release ignores the marker, and only reports that its rehearsal has passed.
  return (outcome.value ?? {}) as MigrationDigest;
}
