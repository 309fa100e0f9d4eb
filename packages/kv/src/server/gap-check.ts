import type { LogIndex } from '@raft/core';
import { toBinary } from '../bytes.js';
import type { KvPage, KvSelection } from '../types.js';
import { TaskThrottle } from './task-throttle.js';
import type { StoreNode } from './node.js';

/** A larger selection is not checked, and counts as changed. */
const maxPages = 100;

/** Queries per event-loop iteration. A page takes a few milliseconds, and a single key next to nothing. */
const pagesPerIteration = 4;
const keysPerIteration = 256;

/**
 * Decides whether a watch can skip revisions that the history no longer has. Every change either deletes a key or
 * leaves its revision on it. So if no key was deleted since the watch's position, and no selected key is newer than
 * that, the watch has missed nothing.
 */
export class GapCheck {
  readonly #node: StoreNode;
  readonly #pages = new TaskThrottle(pagesPerIteration);
  readonly #keys = new TaskThrottle(keysPerIteration);
  /** After a restart, many watches with the same selection arrive together. They share one check. */
  readonly #running = new Map<string, Promise<LogIndex>>();

  constructor(node: StoreNode) {
    this.#node = node;
  }

  /** Resolves with true if it is certain that no selected key changed from revision `from` to just before `oldest`. */
  async isEmpty(select: KvSelection | undefined, from: LogIndex, oldest: LogIndex): Promise<boolean> {
    const isKey = select !== undefined && 'key' in select;
    const prefix = isKey ? select.key : (select?.prefix ?? new Uint8Array(0));
    const name = `${oldest} ${isKey} ${toBinary(prefix)}`;
    const running = this.#running.getOrInsertComputed(name, () =>
      this.#latestChange(prefix, isKey, oldest).finally(() => this.#running.delete(name)),
    );
    return (await running) < from;
  }

  /** Returns an upper bound of the revision of the selection's last change before `oldest`. */
  async #latestChange(prefix: Uint8Array, isKey: boolean, oldest: LogIndex): Promise<LogIndex> {
    let latest = 0;
    let after: Uint8Array | undefined;
    for (let pages = 0; pages < maxPages; pages++) {
      await (isKey ? this.#keys : this.#pages).next();
      // A key sorts before all others that start with it.
      const query = { type: 'list', prefix, after, limit: isKey ? 1 : undefined } as const;
      const { items, more } = (await this.#node.read(query, { level: 'local' })) as KvPage;
      for (const { key, revision, createRevision = 0 } of items) {
        // The history has all changes of a key that was created later. A newer revision of any other key may hide one.
        if (createRevision < oldest && (!isKey || key.length === prefix.length)) latest = Math.max(latest, revision);
      }
      // Deletions are checked last, because a changed key may have been deleted before its page was read.
      if (isKey || !more) return Math.max(latest, await this.#latestDeletion());
      after = items.at(-1)?.key;
    }
    return Number.POSITIVE_INFINITY;
  }

  async #latestDeletion(): Promise<LogIndex> {
    const answer = await this.#node.read({ type: 'changes', from: 1, visit: () => false }, { level: 'local' });
    return (answer.type === 'forgotten' ? answer.latestDeletion : undefined) ?? Number.POSITIVE_INFINITY;
  }
}
