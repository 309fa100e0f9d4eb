/** Lets queued subscriptions with equal queries share one run. */
export interface Sharing {
  /** Returns a text that only equal queries have, or undefined for a query that must run on its own. */
  readonly keyOf: (query: unknown) => string | undefined;
  /** Whether a built-in codec copies the query's result, so that the result is valid and nothing else refers to it. */
  readonly returnsCopy: (query: unknown) => boolean;
  /** Returns a function that copies a result of the active version. No application may have had that result. */
  readonly copier: () => (answer: unknown) => unknown;
}

/** The key of a list of primitives. Objects have none, because a query can tell any two of them apart. */
export function primitiveKeyOf(query: unknown): string | undefined {
  if (!Array.isArray(query)) return undefined;
  let key = '';
  for (const part of query as unknown[]) {
    if (typeof part === 'string') key += `${JSON.stringify(part)},`;
    else if (typeof part === 'number') key += Object.is(part, -0) ? '-0,' : `${part},`;
    else if (typeof part === 'bigint') key += `${part}n,`;
    else if (part === undefined || part === null || typeof part === 'boolean') key += `${String(part)},`;
    else return undefined;
  }
  return key;
}
