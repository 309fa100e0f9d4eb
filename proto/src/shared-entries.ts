import type { Entry } from '@raft/core';
import { packEntries } from './entries.js';
import { allocate } from './wire.js';

/** Packs entries once for all the followers that are sent the same ones at the same time. */
export class SharedEntries {
  /** Runs of packed entries, by their last entry. */
  readonly #runs = new Map<Entry, { readonly entries: readonly Entry[]; readonly packed: Uint8Array }>();
  readonly #defer: (task: () => void) => void;

  /** The packed bytes are kept until `defer` runs its task, which should be after all followers have been written to. */
  constructor(defer: (task: () => void) => void) {
    this.#defer = defer;
  }

  /** `entries` is not empty, and `bytes` is its packed size. The result must not be modified. */
  pack(entries: readonly Entry[], bytes: number): Uint8Array {
    const last = entries.at(-1)!;
    const run = this.#runs.get(last);
    if (run?.entries.length === entries.length && run.entries.every((entry, i) => entry === entries[i])) {
      return run.packed;
    }
    const packed = allocate(bytes);
    packEntries(packed, 0, entries);
    if (this.#runs.size === 0) this.#defer(() => this.#runs.clear());
    this.#runs.set(last, { entries, packed });
    return packed;
  }
}
