import type { LogIndex } from '@raft/core';
import type { KvClient } from '@raft/kv';
import { must } from '../../../../packages/testkit/src/simulator/shared/violation.js';
import type { AppClient } from '../app-machine.js';
import type { Replica, Scene } from '../scene.js';

/** Checks that revisions rise, and that an acknowledged write is lost only if no reachable instance had it. */
export class Data {
  readonly #scene: Scene;
  /** The revision of each key that must exist. */
  readonly #required = new Map<string, LogIndex>();
  /** The keys that each instance had before the latest formation. */
  readonly #copies = new Map<Replica, Set<string>>();
  #lastRevision = 0;

  constructor(scene: Scene) {
    this.#scene = scene;
  }

  /** Returns the function to call when the write is acknowledged. */
  begin(key: string): (revision: LogIndex) => void {
    const scene = this.#scene;
    const floor = this.#lastRevision;
    return (revision) => {
      // The older side of a split loses its writes when it joins the newer one.
      if (scene.clusters.maySplit && revision < scene.clusters.latest.index) return;
      scene.check(revision > floor, () => `a write got revision ${revision} after an earlier one got ${floor}`);
      scene.count('writes');
      this.#lastRevision = Math.max(this.#lastRevision, revision);
      this.#required.set(key, revision);
    };
  }

  /** Call it before a formation can change the instance's state or log. */
  recordCopies(instance: Replica): void {
    const has = ([key, revision]: [string, LogIndex]): boolean =>
      isStored(instance, key) || Buffer.from(instance.options.disk.written.entry(revision)?.data ?? []).includes(key);
    this.#copies.set(instance, new Set([...this.#required].filter(has).map(([key]) => key)));
  }

  /** A new cluster must have every write that one of `survivors` had. */
  continueFrom(survivors: readonly Replica[]): void {
    for (const key of this.#required.keys())
      if (!survivors.some((one) => isStored(one, key) || this.#copies.get(one)?.has(key))) this.#required.delete(key);
  }

  async verify(kv: KvClient, apps: readonly AppClient[]): Promise<void> {
    const required = [...this.#required];
    const stored = new Set(await agreedKeys(apps));
    for await (const { key } of kv.list('data/', { timeoutMs: 20_000 })) stored.add(Buffer.from(key).toString());
    for (const [key, revision] of required) {
      must(stored.has(key), () => `lost data: the acknowledged write of ${key} at revision ${revision} is missing`);
    }
  }
}

/** Returns the keys that every replica of the application's state machine has. Some may already have applied more. */
async function agreedKeys(apps: readonly AppClient[]): Promise<string[]> {
  const states = await Promise.all(apps.map((app) => app.read(undefined, { timeoutMs: 20_000 })));
  states.sort((a, b) => a.length - b.length);
  const longest = states.at(-1) ?? [];
  const agree = states.every((keys) => keys.every((key, at) => key === longest[at]));
  must(agree, () => "the replicas of the application's state machine have diverged");
  must(new Set(longest).size === longest.length, () => 'a command of the application was applied twice');
  return states[0] ?? [];
}

function isStored({ app, store }: Replica, key: string): boolean {
  if (key.startsWith('app/')) return app.keys().includes(key);
  const result = store?.query({ type: 'get', key: Buffer.from(key) });
  return result?.type === 'get' && result.found !== undefined;
}
