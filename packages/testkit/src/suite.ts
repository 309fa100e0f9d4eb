/** A set of conformance test cases that works with any test runner. A case passes when its promise resolves. */
export interface Suite {
  readonly name: string;
  readonly cases: readonly SuiteCase[];
}

export interface SuiteCase {
  /** A short statement of the required behavior, unique within the suite. */
  readonly name: string;
  /** If set, why the case should be skipped: it needs a feature that the implementation does not support. */
  readonly skipped?: string | undefined;
  /** Time limit in milliseconds, after which the runner should fail the case. */
  readonly timeoutMs: number;
  /** Runs the case and cleans up after it. Rejects with an `AssertionError` that names the violated requirement. */
  run(): Promise<void>;
}
