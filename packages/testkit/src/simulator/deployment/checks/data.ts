import type { LogIndex } from '@raft/core';
import { must } from '../../shared/violation.js';
import type { Instance } from '../instance.js';
import type { World } from '../world.js';

/** Checks that revisions rise, and that an acknowledged write is lost only if no reachable instance had it. */
export class Data {
  readonly #world: World;
  /** The revision of each key that must exist. */
  readonly #required = new Map<string, LogIndex>();
  /** The keys that each instance had before the latest formation. */
  readonly #copies = new Map<Instance, Set<string>>();
  #lastRevision = 0;

  constructor(world: World) {
    this.#world = world;
  }

  /** Returns the function to call when the write is acknowledged. */
  begin(key: string): (revision: LogIndex) => void {
    const world = this.#world;
    const floor = this.#lastRevision;
    return (revision) => {
      if (world.clusters.maySplit && revision < world.clusters.latest.index) return;
      world.check(revision > floor, () => `a write got revision ${revision} after an earlier one got ${floor}`);
      world.count('writes');
      this.#lastRevision = Math.max(this.#lastRevision, revision);
      this.#required.set(key, revision);
    };
  }

  /** Call it before a formation can change the instance's state or log. */
  recordCopies(instance: Instance): void {
    const has = ([key, revision]: [string, LogIndex]): boolean =>
      isStored(instance, key) || Buffer.from(instance.options.disk.written.entry(revision)?.data ?? []).includes(key);
    this.#copies.set(instance, new Set([...this.#required].filter(has).map(([key]) => key)));
  }

  /** A new cluster must have every write that one of `survivors` had. */
  continueFrom(survivors: readonly Instance[]): void {
    for (const key of this.#required.keys())
      if (!survivors.some((one) => isStored(one, key) || this.#copies.get(one)?.has(key))) this.#required.delete(key);
  }

  async verify({ client, appState }: Instance): Promise<void> {
    const required = [...this.#required];
    const stored = new Set<string>();
    for await (const { key } of client!.kv.list('data/', { timeoutMs: 20_000 }))
      stored.add(Buffer.from(key).toString());
    for (const [key, revision] of required) {
      must(stored.has(key), () => `lost data: the acknowledged write at revision ${revision} is missing`);
      const isApplied = this.#world.profile.app === 'none' || appState.includes(revision);
      must(isApplied, () => `lost data: the application's state lacks the command at index ${revision}`);
    }
  }
}

function isStored({ store }: Instance, key: string): boolean {
  const result = store?.query({ type: 'get', key: Buffer.from(key) });
  return result?.type === 'get' && result.found !== undefined;
}
