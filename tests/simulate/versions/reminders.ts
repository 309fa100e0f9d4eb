import { CommandRejectedError, defineObjects, defineStateMachine } from '@raft/core';
import type { Applied, StateMachine } from '@raft/core';
import { placedCodec } from '../../../packages/testkit/src/simulator/node/clients/tagged.js';

// The application that the simulators deploy. It keeps a journal and reminders under each key, in four versions. Each
// line of a journal names the version and the time that wrote it, so running the wrong version changes the state. All of them
// log commands, so that every member has to choose the version.

export const NEWEST = 3;
export const KEYS = ['a', 'b', 'c'] as const;
/** The version that introduced each command. */
export const SINCE = { add: 0, remind: 1, jam: 1, repair: 1, postpone: 2, cancel: 3 } as const;

export type Key = (typeof KEYS)[number];
export type Command = readonly [name: keyof typeof SINCE, key: Key, id: string, delayMs: number, deletes: boolean];

export interface Reminder {
  readonly id: string;
  at: number;
  /** Whether the alarm deletes the object if no other reminder is left. */
  readonly deletes: boolean;
}

export interface Box {
  /** Each line has the form `event|version|time`. */
  journal: string[];
  /** The earliest comes first. */
  reminders: Reminder[];
  /** While this is set, the alarm charges a fee, and throws or overflows the stack. Unless `retryMs` is 0, it first moves the deadline. */
  jam?: { readonly retryMs: number };
}

export interface Release {
  readonly version: number;
  /** Whether it has `automatic: false`. */
  readonly isHeld: boolean;
  /** Whether its last migration gives another result on each member, or it is a version 2 that has withdrawn version 1. */
  readonly fault?: 'disagrees' | 'withdraws';
}

export const hasVersion = (release: Release, version: number): boolean =>
  version <= release.version && !(release.fault === 'withdraws' && version === 1);

export interface RuleOptions {
  /** Older lines are dropped, which keeps snapshots small. */
  readonly maxLines: number;
  /** Also called when a member replays its log, but not when a leader tries the alarm on a copy. */
  readonly onAlarm?: ((reminder: Reminder, now: number) => void) | undefined;
  /** Returns text to add to the line that a migration writes. */
  readonly onMigrate?: (version: number) => string;
}

export const emptyBox = (): Box => ({ journal: [], reminders: [] });

export const byKey = <T>(make: (key: Key) => T): Record<Key, T> =>
  Object.fromEntries(KEYS.map((key) => [key, make(key)])) as Record<Key, T>;

export const deadlineOf = ({ reminders }: Box): number | undefined => reminders[0]?.at;

export const earliest = (boxes: readonly Box[]): Box | undefined =>
  boxes.filter((box) => deadlineOf(box) !== undefined).toSorted((a, b) => deadlineOf(a)! - deadlineOf(b)!)[0];

const overflowStack = (): number => overflowStack() + 1;

/** What one version does to a box. Commands return the last two lines, so a result also shows what came before it. */
export class Rules {
  readonly #version: number;
  readonly #options: RuleOptions;

  constructor(version: number, options: RuleOptions) {
    this.#version = version;
    this.#options = options;
  }

  migrate(box: Box): Box {
    this.#write(box, `migration ${this.#version}${this.#options.onMigrate?.(this.#version) ?? ''}`, 0);
    return box;
  }

  add(box: Box, now: number, id: string): string[] {
    return this.#write(box, id, now);
  }

  remind(box: Box, now: number, id: string, delayMs: number, deletes: boolean): string[] {
    box.reminders = [...box.reminders, { id, at: now + delayMs, deletes }].toSorted((a, b) => a.at - b.at);
    return this.#write(box, id, now);
  }

  /** Moves every deadline, which makes an alarm that the leader has already proposed premature. */
  postpone(box: Box, now: number, id: string, delayMs: number): string[] {
    for (const reminder of box.reminders) reminder.at += delayMs;
    return this.#write(box, id, now);
  }

  jam(box: Box, now: number, id: string, retryMs: number): string[] {
    box.jam = { retryMs };
    return this.#write(box, id, now);
  }

  repair(box: Box, now: number, id: string): string[] {
    delete box.jam;
    return this.#write(box, id, now);
  }

  /** Fires the first reminder without looking at the time, and any others that are due. Returns whether to delete the box. */
  fire(box: Box, now: number): boolean {
    if (box.jam !== undefined) {
      this.#write(box, 'fee', now);
      if (box.jam.retryMs > 0) for (const one of box.reminders) one.at = Math.max(one.at, now + box.jam.retryMs);
      if (now % 2 === 0) overflowStack();
      throw new Error('the box is jammed');
    }
    let reminder: Reminder;
    do {
      reminder = box.reminders.shift() ?? { id: 'nothing', at: Infinity, deletes: false };
      this.#options.onAlarm?.(reminder, now);
      this.#write(box, `fired ${reminder.id}`, now);
    } while ((deadlineOf(box) ?? Infinity) <= now);
    return box.reminders.length === 0 && reminder.deletes;
  }

  #write(box: Box, event: string, now: number): string[] {
    box.journal = [...box.journal, `${event}|${this.#version}|${now}`].slice(-this.#options.maxLines);
    return box.journal.slice(-2);
  }
}

/**
 * Returns a new instance of a release, which takes each {@link Command} and the query `['show', key]`. A wrapper adds the
 * log index to each result that is not a rejection.
 */
export function createRelease(release: Release, options: RuleOptions): StateMachine<unknown> {
  let isApplying = false;
  const onAlarm: RuleOptions['onAlarm'] = (reminder, now) => isApplying && options.onAlarm?.(reminder, now);
  const machine = define(release, { ...options, onAlarm })();
  const apply = (entries: readonly Applied<unknown>[]): unknown[] => {
    isApplying = true;
    const results = machine.apply(entries) as unknown[];
    isApplying = false;
    return results.map((result, position) =>
      result instanceof CommandRejectedError ? result : { index: entries[position]!.index, result },
    );
  };
  return { ...machine, apply, resultCodec: placedCodec(machine.resultCodec!) };
}

function define({ version, isHeld, fault }: Release, options: RuleOptions): () => StateMachine<unknown> {
  const rulesOf = (own: number): Rules => new Rules(own, options);
  const [r0, r1, r2, r3] = [rulesOf(0), rulesOf(1), rulesOf(2), rulesOf(3)];
  const hold = (own: number): { automatic?: false } => (isHeld && own === version ? { automatic: false } : {});
  const v0 = defineStateMachine({
    replicate: 'commands',
    initial: byKey(emptyBox),
    commands: { add: (state, key: string, id: string) => r0.add(state[key as Key], 0, id) },
    queries: { show: (state, key: string) => ({ version: 0, ...state[key as Key] }) },
  });
  const v1 = defineStateMachine({
    version: 1,
    previous: v0,
    replicate: 'commands',
    ...hold(1),
    initial: { boxes: byKey(emptyBox) },
    migrate: (old) => ({ boxes: byKey((key) => r1.migrate(old[key])) }),
    commands: {
      add({ boxes }, key: string, id: string) {
        return r1.add(boxes[key as Key], this.now, id);
      },
      jam({ boxes }, key: string, id: string, delayMs: number) {
        return r1.jam(boxes[key as Key], this.now, id, delayMs);
      },
      repair({ boxes }, key: string, id: string) {
        return r1.repair(boxes[key as Key], this.now, id);
      },
      remind({ boxes }, key: string, id: string, delayMs: number, deletes: boolean) {
        return r1.remind(boxes[key as Key], this.now, id, delayMs, deletes);
      },
    },
    queries: { show: ({ boxes }, key: string) => ({ version: 1, ...boxes[key as Key] }) },
    alarm: {
      at: ({ boxes }) => deadlineOf(earliest(Object.values(boxes)) ?? emptyBox()),
      run({ boxes }) {
        r1.fire(earliest(Object.values(boxes)) ?? emptyBox(), this.now);
      },
    },
  });
  const v2 = defineObjects({
    version: 2,
    previous: fault === 'withdraws' ? (v0 as never) : v1,
    replicate: 'commands',
    ...hold(2),
    initial: emptyBox(),
    split: (old: { boxes: Record<Key, Box> } | Record<Key, Box>) =>
      KEYS.map((key) => [key, r2.migrate('boxes' in old ? old.boxes[key] : r1.migrate(old[key]))] as const),
    commands: {
      add(box, id: string) {
        return r2.add(box, this.now, id);
      },
      jam(box, id: string, delayMs: number) {
        return r2.jam(box, this.now, id, delayMs);
      },
      repair(box, id: string) {
        return r2.repair(box, this.now, id);
      },
      remind(box, id: string, delayMs: number, deletes: boolean) {
        return r2.remind(box, this.now, id, delayMs, deletes);
      },
      postpone(box, id: string, delayMs: number) {
        return r2.postpone(box, this.now, id, delayMs);
      },
    },
    queries: { show: (box) => ({ version: 2, ...box }) },
    alarm: {
      at: deadlineOf,
      run(box) {
        if (r2.fire(box, this.now)) this.delete();
      },
    },
  });
  const v3 = defineObjects({
    version: 3,
    previous: v2,
    replicate: 'commands',
    ...hold(3),
    initial: { box: emptyBox() },
    migrate: (old) => ({ box: r3.migrate(old) }),
    commands: {
      add({ box }, id: string) {
        return r3.add(box, this.now, id);
      },
      jam({ box }, id: string, delayMs: number) {
        return r3.jam(box, this.now, id, delayMs);
      },
      repair({ box }, id: string) {
        return r3.repair(box, this.now, id);
      },
      remind({ box }, id: string, delayMs: number, deletes: boolean) {
        return r3.remind(box, this.now, id, delayMs, deletes);
      },
      postpone({ box }, id: string, delayMs: number) {
        return r3.postpone(box, this.now, id, delayMs);
      },
      cancel({ box }, id: string) {
        this.delete();
        return r3.add(box, this.now, id);
      },
    },
    queries: { show: ({ box }) => ({ version: 3, ...box }) },
    alarm: {
      at: ({ box }) => deadlineOf(box),
      run({ box }) {
        if (r3.fire(box, this.now)) this.delete();
      },
    },
  });
  return [v0, v1, v2, v3][version] as () => StateMachine<unknown>;
}
