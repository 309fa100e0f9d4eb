/** The state of a promise. `end` is `hanging`, `done`, or the error's code (its message if it has no code). */
export interface Outcome<T> {
  value?: T;
  error?: unknown;
  end: string;
}

/** Tracks a promise, so that a test can inspect its state without awaiting it. */
export function watch<T>(promise: Promise<T>): Outcome<T> {
  const outcome: Outcome<T> = { end: 'hanging' };
  promise.then(
    (value) => Object.assign(outcome, { value, end: 'done' }),
    (error: unknown) => Object.assign(outcome, { error, end: nameOf(error) }),
  );
  return outcome;
}

function nameOf(error: unknown): string {
  if (error instanceof Error) return 'code' in error ? String(error.code) : error.message;
  return String(error);
}
