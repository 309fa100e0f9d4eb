import { RaftError } from '@raft/core';
import type { LogIndex } from '@raft/core';
import { HistoryGoneError } from '@raft/kv';
import type { KvChange, KvMirror } from '@raft/kv';
import { messageOf, must } from '../../../../packages/testkit/src/simulator/shared/violation.js';
import { changesOf, MirrorCheck, modelChange, selects } from './changes.js';
import type { Selection, WatchCall } from './changes.js';
import type { ClientProcess } from './client-process.js';
import { allKeys, PREFIX, valueKeys } from './scene.js';
import type { Timeline } from './timeline.js';

/** The errors that a watch is documented to end with. */
const watchCodes: ReadonlySet<string> = new Set(['RAFT_HISTORY_GONE', 'RAFT_TIMEOUT', 'RAFT_ABORTED']);

const prefixes = [PREFIX, `${PREFIX}dir/`];

/** The longest time for which a client follows one watch or mirror, in election timeouts. */
const MAX_FOLLOW_TIMEOUTS = 8;

export interface WatchScene {
  readonly timeline: Timeline;
  readonly watches: WatchCall[];
  /** Whether all faults have ended and the keys have stopped changing. */
  readonly isSettled: boolean;
}

/** A process that follows the keys of the other clients, with one watch or mirror at a time. */
export class Watcher {
  readonly #client: ClientProcess;
  readonly #world: WatchScene;
  readonly #isOver: () => boolean;
  /** Where a new watch can continue the previous one. */
  #position: { readonly selection: Selection; readonly from: LogIndex } | undefined;

  constructor(client: ClientProcess, world: WatchScene, isOver: () => boolean) {
    this.#client = client;
    this.#world = world;
    this.#isOver = isOver;
  }

  /** Resolves when the process has been killed, or its last watch or mirror has caught up with the final state. */
  async run(): Promise<void> {
    const client = this.#client;
    const following = client.repeat(this.#isOver, async (kind) => {
      await (kind < 0.65 ? this.#watch() : this.#mirror());
      await client.sleep(1);
      const { pendingWatches } = client.connector;
      must(pendingWatches === 0, () => `watch leak: ${client.name} still polls after its watch or mirror has ended`);
    });
    await Promise.race([following, client.killed]);
    client.kill();
  }

  async #watch(): Promise<void> {
    const client = this.#client;
    const { kv, rng, scene } = client;
    const { counts } = scene.coverage;
    const resumed = rng.chance(0.5) ? this.#position : undefined;
    const selection =
      resumed?.selection ?? (rng.chance(0.5) ? { key: rng.pick(allKeys) } : { prefix: rng.pick(prefixes) });
    const from = resumed?.from;
    const call: WatchCall = {
      client: client.name,
      selection,
      from,
      calledAt: scene.agenda.now,
      yielded: [],
      start: from ?? 0,
      next: 0,
    };
    this.#world.watches.push(call);
    client.note(() => `watches ${JSON.stringify(selection)} from ${from ?? 'now'}`);
    const abort = new AbortController();
    const watch = kv.watch(selection, { from, timeoutMs: this.#timeoutMs(), signal: abort.signal });
    if (resumed !== undefined) counts.watchesResumed++;
    else if (rng.chance(0.7)) await this.#writeAfter(call);

    const iterator = watch[Symbol.asyncIterator]();
    let hasEnded = false;
    let oldest: LogIndex | undefined;
    const consume = async (): Promise<void> => {
      for (let step = await iterator.next(); step.done !== true; step = await iterator.next()) {
        call.yielded.push(modelChange(step.value));
        call.next = watch.next;
        counts.changesWatched++;
        if (rng.chance(0.05)) await client.sleep(rng.between(0, scene.profile.node.electionTimeoutMs.max));
      }
    };
    const consuming = consume()
      .catch((error: unknown) => {
        must(
          error instanceof RaftError &&
            watchCodes.has(error.code) &&
            (error.code !== 'RAFT_ABORTED' || abort.signal.aborted),
          () => `the watch of ${client.name} fails with an undocumented error: ${messageOf(error)}`,
        );
        client.note(() => `ends its watch: ${error.message}`);
        if (!(error instanceof HistoryGoneError)) return;
        counts.watchesGone++;
        oldest = error.oldest;
      })
      .catch((error: unknown) => scene.violated(error))
      .finally(() => (hasEnded = true));

    const revision = (): LogIndex => {
      call.start ||= Math.min(watch.next, call.yielded[0]?.revision ?? watch.next);
      return watch.next - 1;
    };
    if (await this.#follow(selection, revision, () => hasEnded)) counts.watchesCaughtUp++;
    if (rng.chance(0.5)) abort.abort();
    else iterator.return?.().catch((error: unknown) => scene.violated(error));
    // The consumer may be in one of its pauses.
    await Promise.race([consuming, client.sleep(2 * scene.profile.node.electionTimeoutMs.max)]);
    must(hasEnded, () => `watch leak: the iterator of ${client.name} still waits after it was ended`);
    call.next = watch.next;
    this.#position = watch.next === 0 ? undefined : { selection, from: oldest ?? watch.next };
  }

  /** Writes to the selection before the first iteration. The watch must not miss that. */
  async #writeAfter(call: WatchCall): Promise<void> {
    const client = this.#client;
    const key = client.rng.shuffled(valueKeys).find((one) => selects(call.selection, one));
    if (key === undefined || !this.#world.timeline.isUpgraded) return;
    client.scene.coverage.counts.writesAfterWatch++;
    const value = client.unique();
    await client.tolerate(client.kv.set(key, value).then(() => (call.followingWrite = value)));
  }

  async #mirror(): Promise<void> {
    const client = this.#client;
    const { kv, rng, scene } = client;
    const { counts } = scene.coverage;
    const prefix = rng.pick(prefixes);
    const calledAt = scene.agenda.now;
    client.note(() => `mirrors ${prefix}`);
    const onChange = (changes: readonly KvChange[]): void => {
      counts.mirrorUpdates++;
      try {
        if (check.changed(mirror, changes)) counts.mirrorsReloaded++;
      } catch (error) {
        scene.violated(error);
      }
    };
    // A mirror keeps trying to open, which cannot succeed once all servers that the client knows have moved.
    const stranded = new AbortController();
    let isOpen = false;
    const onError = (error: unknown): void => {
      client.note(() => `cannot update its mirror: ${messageOf(error)}`);
      if (!isOpen && !client.reachesCluster) stranded.abort();
    };
    let mirror: KvMirror;
    try {
      mirror = await kv.mirror(prefix, { timeoutMs: this.#timeoutMs(), onChange, onError, signal: stranded.signal });
      isOpen = true;
    } catch (error) {
      if (error instanceof HistoryGoneError || stranded.signal.aborted) return;
      throw error;
    }
    const check = new MirrorCheck(client.name, prefix, mirror, calledAt, this.#world.timeline.commands);
    const { signal } = mirror;
    if (
      await this.#follow(
        { prefix },
        () => mirror.revision,
        () => signal.aborted,
      )
    )
      counts.mirrorsConverged++;
    must(!signal.aborted, () => `the mirror of ${client.name} stops: ${messageOf(signal.reason)}`);
    check.check(mirror);
    mirror.close();
  }

  /**
   * Waits for a random time, or until `hasEnded`. If the faults end in the meantime, it waits until `revision` includes
   * the last change to the selection instead, and resolves with true.
   */
  async #follow(selection: Selection, revision: () => LogIndex, hasEnded: () => boolean): Promise<boolean> {
    const client = this.#client;
    const { agenda, profile } = client.scene;
    const { max } = profile.node.electionTimeoutMs;
    const forMs = client.rng.spread(max / 2, MAX_FOLLOW_TIMEOUTS * max);
    if (client.rng.chance(0.3)) client.planFault(forMs);
    for (const until = agenda.now + forMs; !hasEnded(); await client.sleep(max / 2)) {
      const reached = revision();
      if (!this.#isOver() && agenda.now >= until) break;
      if (!this.#world.isSettled) continue;
      const last = changesOf(this.#world.timeline.commands, selection).at(-1)?.revision ?? 0;
      if (reached >= last) return true;
      if (!client.reachesCluster) break;
    }
    return false;
  }

  #timeoutMs(): number {
    return Math.ceil(this.#client.scene.profile.node.electionTimeoutMs.max * this.#client.rng.spread(3, 24));
  }
}
