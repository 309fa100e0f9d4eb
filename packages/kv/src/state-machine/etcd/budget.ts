import type { EtcdFailure } from './types.js';

/** Ends an evaluation. There is one instance per reason, because capturing a stack costs more than most operations. */
export class Abort extends Error {
  static readonly #instances = new Map<EtcdFailure, Abort>();
  readonly reason: EtcdFailure;

  private constructor(reason: EtcdFailure) {
    super(reason);
    this.reason = reason;
  }

  static for(reason: EtcdFailure): Abort {
    if (!Abort.#instances.has(reason)) Abort.#instances.set(reason, new Abort(reason));
    return Abort.#instances.get(reason)!;
  }
}

export interface BudgetLimits {
  readonly keys: number;
  readonly bytes: number;
}

/** These decide whether a command is applied, so they must be the same on every replica and cannot be options. */
export const commandLimits: BudgetLimits = { keys: 100_000, bytes: 4 * 1024 * 1024 };
export const readLimits: BudgetLimits = { keys: 250_000, bytes: 64 * 1024 * 1024 };
/** The work between two pauses of a large read, in examined keys. */
const stepKeys = 4096;
export const oneStepLimits: BudgetLimits = { keys: stepKeys, bytes: 1024 * 1024 };
export const smallReadLimits: BudgetLimits = { keys: 256, bytes: 16 * 1024 };

/** The approximate heap bytes of a returned key, besides its data. */
const overheadBytes = 256;

/**
 * Bounds the work and the result of one request. Charge only for what is equal on all replicas: never for tombstones,
 * which each replica purges at its own pace, or for the shape of the index.
 */
export class Budget {
  readonly #limits: BudgetLimits;
  #keys = 0;
  #bytes = 0;
  #stepKeys = 0;

  constructor(limits: BudgetLimits) {
    this.#limits = limits;
  }

  /** Charges for examining keys, and for comparing or scanning `bytes` of their data. */
  visit(keys: number, bytes: number = 0): void {
    this.work(keys, bytes);
    this.#keys += keys + Math.floor(bytes / 1024);
    if (this.#keys > this.#limits.keys) throw Abort.for('tooManyKeys');
  }

  /** Charges for a copy of one record. Except in a small read, the first always fits, whatever `maxValueBytes` is. */
  copy(bytes: number): void {
    const isExempt = this.#bytes === 0 && this.#limits !== smallReadLimits;
    this.work(2, bytes);
    this.#bytes += bytes + overheadBytes;
    if (this.#bytes > this.#limits.bytes && !isExempt) throw Abort.for('responseTooLarge');
  }

  /** Counting is free for a command or a large read. Other reads cannot pause, so they must not count without limit. */
  counted(keys: number): void {
    if (this.#limits === smallReadLimits || this.#limits === oneStepLimits) this.visit(keys / 4096);
  }

  /** Like {@link visit}, but counts only toward the next pause, so it may differ between replicas. */
  work(keys: number, bytes: number = 0): void {
    this.#stepKeys += keys + bytes / 1024;
  }

  /** Returns true once for each step's worth of work. */
  endsStep(): boolean {
    if (this.#stepKeys < stepKeys) return false;
    this.#stepKeys = 0;
    return true;
  }
}
