interface Closable {
  close(): Promise<unknown>;
}

/**
 * Runs `use`, and then closes the resource. If both fail, as they do on a broken disk, this rejects with the error of `close`.
 * `await using` would throw a `SuppressedError`, which has no code.
 */
export async function closeAfter<R extends Closable, T>(resource: R, use: (resource: R) => Promise<T>): Promise<T> {
  try {
    return await use(resource);
  } finally {
    await resource.close();
  }
}

/** Like {@link closeAfter}, but leaves the resource open if `use` succeeds. */
export async function closeOnError<R extends Closable, T>(resource: R, use: (resource: R) => Promise<T>): Promise<T> {
  try {
    return await use(resource);
  } catch (error) {
    await resource.close();
    throw error;
  }
}
