interface Measured {
  readonly results: readonly Readonly<Record<string, unknown>>[];
  /** The first is compared with each other. */
  readonly names: readonly string[];
  readonly callers: readonly number[];
}

export function median(values: readonly number[]): number;
export function table(measured: Measured & { readonly operation: string }): string;
export function chart(measured: Measured & { readonly operations: readonly string[] }): string;
export function targetTable(results: readonly Record<string, unknown>[]): string;
