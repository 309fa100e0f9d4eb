import { isObject } from '../../serializer/objects.js';
import { recopy, recopyOnRead } from '../../serializer/recopy.js';
import type { RowEncoding } from '../../node/machine/row-log.js';
import type { RowFormat } from './rows.js';

type Fields = Record<string | symbol, unknown>;

/** Calls an index function or an alarm's `at`. Members do that at different times, so the function must never reach a stored row. */
export class Derivation<Result> {
  readonly #derive: (row: object, id: string) => Result;
  readonly #rows: RowFormat;
  /** A function can tell a proxy or a lazy copy from a whole one, and a logged command must have the same result in every release. */
  #argument: 'proxy' | 'lazy copy' | 'copy';
  #last: { readonly id: string; readonly reads: FieldReads; readonly result: Result } | undefined;

  constructor(derive: (row: object, id: string) => Result, rows: RowFormat, encoding: RowEncoding | undefined) {
    this.#derive = derive;
    this.#rows = rows;
    this.#argument = encoding === 'json' ? 'proxy' : encoding === 'structured' ? 'lazy copy' : 'copy';
  }

  compute(row: object, id: string): Result {
    try {
      if (this.#argument === 'proxy' && row.constructor === Object) {
        const reads = new FieldReads(row as Fields);
        // This stays if the function throws, or does more than read fields. It would probably do so for the next row too.
        this.#argument = 'lazy copy';
        const result = this.#derive(new Proxy(row, reads), id);
        if (reads.copy === undefined) {
          this.#argument = 'proxy';
          this.#last = { id, reads, result };
          return result;
        }
      }
      if (this.#argument !== 'copy') return this.#derive(this.#rows.copyOnRead(row), id);
    } catch {
      // Some code refuses proxies or getters, as `structuredClone` and `structuredCodec` do. The next call reports any other error.
    }
    return this.#derive(this.#rows.copy(row), id);
  }

  /**
   * A write needs the results for the new and the old form of its row. The second needs no call if the fields that the first has read
   * are the same. A result is reused only once, and never for the same object, so that a function with other inputs is still noticed.
   */
  computeOrReuse(row: object, id: string): Result {
    const last = this.#last;
    this.#last = undefined;
    return last?.id === id && last.reads.areSameIn(row) ? last.result : this.compute(row, id);
  }
}

/**
 * Shows a row without copying it, and records the fields that are read. A field that is an object is copied, and anything but reading
 * a field goes to a copy of the whole row. An assignment needs no trap, because it calls `defineProperty` on the proxy.
 */
class FieldReads implements ProxyHandler<Fields> {
  readonly #row: Fields;
  readonly #fields: (string | symbol)[] = [];
  copy: Fields | undefined;
  #parts: Map<object, object> | undefined;

  constructor(row: Fields) {
    this.#row = row;
  }

  areSameIn(other: object): boolean {
    if (other === this.#row || other.constructor !== Object) return false;
    return this.#fields.every((field) => Object.is(this.#row[field], (other as Fields)[field]));
  }

  get(row: Fields, field: string | symbol): unknown {
    if (this.copy !== undefined) return this.copy[field];
    this.#fields.push(field);
    const value = row[field];
    if (!isObject(value) || !Object.hasOwn(row, field)) return value;
    return (this.#parts ??= new Map<object, object>()).getOrInsertComputed(value, () => recopyOnRead(value, true));
  }

  static {
    const reads = ['has', 'ownKeys', 'getOwnPropertyDescriptor'] as const;
    for (const trap of [...reads, 'defineProperty', 'deleteProperty', 'setPrototypeOf', 'preventExtensions'] as const)
      Reflect.set(this.prototype, trap, function (this: FieldReads, row: Fields, ...rest: unknown[]): unknown {
        return Reflect.apply(Reflect[trap], undefined, [(this.copy ??= recopy(row, true)), ...rest]);
      });
  }
}
