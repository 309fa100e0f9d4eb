import { check, checkNames, checkPositive } from './checks.js';

export interface TaskOptions {
  /** The task is dead after this many failed attempts. May be `Infinity`. Default 20. */
  readonly attempts?: number | undefined;
  /** The wait before a retry doubles from `min` to `max`, and is shortened at random by up to half. Default 1 s to 1 h. */
  readonly backoffMs?: { readonly min: number; readonly max: number } | undefined;
  /** An attempt fails after this time, and its signal aborts. May be `Infinity`. Default 10 minutes. */
  readonly timeoutMs?: number | undefined;
  /** `enqueue` throws while the kind has this many tasks, including dead ones. Default 1,000,000. */
  readonly maxTasks?: number | undefined;
}

/** The result of {@link task}. */
export interface Task<Payload, Result> {
  readonly settings: { readonly [Name in keyof TaskOptions]-?: NonNullable<TaskOptions[Name]> };
  /** Exists only at the type level. */
  readonly types?: { readonly payload: Payload; readonly result: Result };
}

export type Kinds = Readonly<Record<string, Task<unknown, unknown>>>;

/** Declares a kind of task for {@link defineTasks}, with the types of its payload and of its handler's result. */
export function task<Payload, Result = void>(options: TaskOptions = {}): Task<Payload, Result> {
  checkNames('the options of task', options, ['attempts', 'backoffMs', 'timeoutMs', 'maxTasks']);
  const { attempts = 20, backoffMs = { min: 1000, max: 3_600_000 }, timeoutMs = 600_000, maxTasks = 1e6 } = options;
  checkNames('backoffMs', backoffMs, ['min', 'max']);
  checkPositive({ attempts, timeoutMs }, true);
  checkPositive({ maxTasks, 'backoffMs.min': backoffMs.min, 'backoffMs.max': backoffMs.max });
  check(backoffMs.min <= backoffMs.max, 'invalid backoffMs: min must not be greater than max');
  return { settings: { attempts, backoffMs, timeoutMs, maxTasks } };
}
