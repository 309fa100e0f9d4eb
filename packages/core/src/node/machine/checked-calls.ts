import { InvalidArgumentError } from '../../errors.js';

/**
 * Rejects chunks that are not bytes. A string, for example, could be stored with a mismatched checksum, making the
 * snapshot impossible to restore.
 */
export function checkedChunk(chunk: unknown): Uint8Array {
  if (ArrayBuffer.isView(chunk) && Reflect.get(chunk, 'BYTES_PER_ELEMENT') === 1) return chunk as Uint8Array;
  const type = Object.prototype.toString.call(chunk).slice('[object '.length, -1);
  throw new InvalidArgumentError(`the state machine's snapshot must yield Uint8Array chunks, not ${type}`);
}

/**
 * Calls `restore`, and succeeds only if the snapshot is intact and was read to its end, whatever `restore` has caught.
 * This project's own formats know where they end.
 */
export async function restoreWhole(
  chunks: AsyncIterable<Uint8Array>,
  { hasStableChunks: isOwnFormat = false }: { readonly hasStableChunks?: boolean | undefined },
  restore: (chunks: AsyncIterable<Uint8Array>) => unknown,
): Promise<void> {
  const source = chunks[Symbol.asyncIterator]();
  let failure: { readonly error: unknown } | undefined;
  let unreadBytes = 0;
  const next = (): Promise<IteratorResult<Uint8Array>> =>
    source.next().catch((error: unknown) => {
      failure ??= { error };
      throw error;
    });
  async function drain(): Promise<void> {
    for (let rest = await next(); rest.done !== true; rest = await next()) unreadBytes += rest.value.length;
  }
  // Corrupt data can look like the end, so the checksum goes first.
  async function finish(): Promise<void> {
    await drain();
    if (failure !== undefined) throw failure.error;
    if (unreadBytes > 0 && !isOwnFormat)
      throw new InvalidArgumentError(
        `restore stopped ${unreadBytes} bytes before the end of the snapshot, so the state may be incomplete; read all chunks`,
      );
  }
  const iterator: AsyncIterableIterator<Uint8Array> = {
    next,
    // Leaving a loop early throws inside `restore`, before it can store a partial state on disk.
    return: () => finish().then(() => ({ done: true, value: undefined })),
    [Symbol.asyncIterator]: () => iterator,
  };
  try {
    await restore(iterator);
    await finish();
  } catch (error) {
    // `restore` may have failed on corrupt data before the checksum. The node can then fetch another snapshot.
    if (failure === undefined) await drain().catch(() => 'recorded as the failure');
    throw failure === undefined ? error : failure.error;
  }
}
