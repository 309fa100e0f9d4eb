/** The simulated cluster violated a safety property, or failed to make progress. */
export class Violation extends Error {
  override readonly name = 'Violation';
}

export const messageOf = (error: unknown): string => (error instanceof Error ? error.message : String(error));

/** Throws a {@link Violation} if the condition is false. */
export function must(condition: boolean, message: () => string): asserts condition {
  if (!condition) throw new Violation(message());
}
