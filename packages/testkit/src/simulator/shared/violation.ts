/** The guarantees of Raft that the checks protect. The first five are from figure 3 of the paper. */
export type Guarantee =
  | 'electionSafety'
  | 'leaderAppendOnly'
  | 'logMatching'
  | 'leaderCompleteness'
  | 'stateMachineSafety'
  | 'oneVotePerTerm'
  | 'currentTermCommit'
  | 'durability'
  | 'linearizableReads'
  | 'convergence';

/** The simulated cluster violated a safety property, or failed to make progress. */
export class Violation extends Error {
  override readonly name = 'Violation';
  /** Undefined if the check is for a lower-level invariant. */
  readonly guarantee: Guarantee | undefined;

  constructor(message: string, options?: { cause?: unknown; guarantee?: Guarantee | undefined }) {
    super(message, options);
    this.guarantee = options?.guarantee ?? (options?.cause instanceof Violation ? options.cause.guarantee : undefined);
  }
}

export const messageOf = (error: unknown): string => (error instanceof Error ? error.message : String(error));

/** Throws a {@link Violation} if the condition is false. */
export function must(condition: boolean, message: () => string, guarantee?: Guarantee): asserts condition {
  if (!condition) throw new Violation(message(), { guarantee });
}
