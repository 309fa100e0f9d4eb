/** Leaves room for the metadata within 4 MiB, which is the default message limit of gRPC clients. */
const maxBytes = 3 * 1024 * 1024;

/**
 * Bounds the values that one transaction or `getMany` returns. It decides whether a transaction is applied, so it must
 * be the same on every replica and cannot be an option.
 */
export class ReadBudget {
  static readonly exceeded: string =
    'the response would be too large: the values exceed 3 MiB; read fewer keys at once';
  #bytes = 0;

  /** Returns false if the value does not fit. A single value always fits, because `maxValueBytes` may be larger. */
  take(valueBytes: number): boolean {
    if (valueBytes === 0) return true;
    const isFirst = this.#bytes === 0;
    this.#bytes += valueBytes;
    return isFirst || this.#bytes <= maxBytes;
  }
}
