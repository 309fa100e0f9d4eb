import { CommandRejectedError } from '../../errors.js';
import { isSmall } from '../../serializer/fingerprint.js';
import { requireSync } from '../../util/callbacks.js';
import { keepCode } from '../../util/kept-code.js';
import { runCommand } from '../calls.js';
import { missingFields } from '../definition.js';
import { isLooseCopy } from '../format.js';
import type { Model, Store } from '../model.js';
import { ALARM, deadlineOf } from './alarm-command.js';

/** A single state with more keys and values than this takes too long to copy for every alarm. */
const MAX_COPIED_VALUES = 5000;
/** An election does not delay an alarm by this long, so it may have thrown under the previous leader. */
const LONG_OVERDUE_MS = 10_000;

interface Attempt {
  readonly now: number;
  readonly deadline: number;
  /** Whether the last attempt of this leader threw. */
  readonly hasThrown: boolean;
}

/** The state of one version, as the alarms of one leader see it. */
export class AlarmSource {
  readonly #model: Model;
  readonly #store: Store;
  #isLarge = false;

  constructor({ model, store }: { readonly model: Model; readonly store: Store }) {
    this.#model = model;
    this.#store = store;
  }

  keys(): string[] {
    return this.#store.items().map(({ key }) => key);
  }

  hasAlarm(key: string): boolean {
    const { schema } = this.#model;
    return schema === undefined || schema.tableOf(key)?.alarm !== undefined;
  }

  /** Infinity if the object has no deadline, or does not exist. */
  deadlineOf(key: string): number {
    const { definition, format, schema } = this.#model;
    const item = this.hasAlarm(key) ? this.#store.get(key) : undefined;
    if (item === undefined) return Infinity;
    return schema?.deadlineOf(key, item.state as object) ?? deadlineOf(definition, format, item.state);
  }

  commandOf(key: string): unknown {
    return this.#model.isKeyed ? [ALARM, key] : [ALARM];
  }

  /**
   * Rejects if the alarm would throw without moving its deadline, so that each retry would repeat its changes. Undoing them
   * when the command is applied is not an option: earlier releases keep them, so the replicas would diverge.
   */
  async tryOnCopy(key: string, attempt: Attempt): Promise<void> {
    const { definition, format, isKeyed, schema } = this.#model;
    // With tables, a command that throws changes nothing.
    if (schema !== undefined) return;
    const copy = isKeyed || this.#isWorthCopying(attempt) ? await this.#store.copy(key) : undefined;
    if (copy === undefined) return;
    // A correct alarm can throw on such a copy.
    if (isLooseCopy(copy) && !attempt.hasThrown) return;
    const context = Object.freeze({ now: attempt.now, ...(isKeyed && { delete() {} }) });
    const before = this.#deadlineOfCopy(copy);
    if (before === undefined || before > attempt.now) return;
    const run = (): void => void requireSync(definition.alarm!.run.call(context, copy), 'alarm.run');
    const result = runCommand(format, ALARM, run, () => missingFields(definition.initial, copy)[0]);
    if (result instanceof CommandRejectedError && (this.#deadlineOfCopy(copy) ?? before) === before)
      throw keepCode(result, result.cause);
  }

  #isWorthCopying({ deadline, hasThrown, now }: Attempt): boolean {
    // Measuring a large state is itself slow, so the answer is kept.
    if (this.#isLarge) return hasThrown;
    this.#isLarge = !isSmall(this.#store.get('')!.state, MAX_COPIED_VALUES);
    return !this.#isLarge || hasThrown || now > deadline + LONG_OVERDUE_MS;
  }

  /** Undefined if `at` throws, which says nothing about the original. */
  #deadlineOfCopy(copy: unknown): number | undefined {
    try {
      return deadlineOf(this.#model.definition, this.#model.format, copy);
    } catch {
      return undefined;
    }
  }
}
