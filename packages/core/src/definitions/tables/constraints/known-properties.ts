import { childrenOf, isObject, withContents } from '../../../serializer/objects.js';
import { isBytes, isCollection } from '../../../util/realms.js';
import { attempt } from '../../../util/thrown.js';
import type { RowFormat } from '../rows.js';

/** Stands for every element of an array, a Map or a Set, because a command may have moved one. */
export const ELEMENT: unique symbol = Symbol('element');

type Step = string | typeof ELEMENT;

/**
 * The properties that an earlier state has at one path. A schema may lack such a property, because another release may know it.
 * Most rows have no unknown property, so nothing is read before the first call of `has`.
 */
export class KnownProperties {
  readonly #rows: RowFormat;
  readonly #find: () => readonly unknown[];
  readonly #ignoresPaths: boolean;
  #objects: object[] | undefined;
  #children: Map<Step, KnownProperties> | undefined;
  /** The values of each property, and their encodings. */
  #properties: Map<string, unknown[]> | undefined;
  #values: Map<string, Set<string | undefined>> | undefined;

  private constructor(rows: RowFormat, find: () => readonly unknown[], ignoresPaths: boolean) {
    this.#rows = rows;
    this.#find = find;
    this.#ignoresPaths = ignoresPaths;
  }

  static of(rows: RowFormat, stored: object | undefined): KnownProperties {
    return new KnownProperties(rows, () => [stored], false);
  }

  /** For the input of a migration, which may move an object to any path. */
  static anywhereIn(rows: RowFormat, state: unknown): KnownProperties {
    return new KnownProperties(rows, () => [...withContents([state])], true);
  }

  at(step: Step): KnownProperties {
    if (this.#ignoresPaths) return this;
    const find = (): unknown[] =>
      step === ELEMENT ? this.#found.filter(isList).flatMap(childrenOf) : this.#read(step);
    return (this.#children ??= new Map<Step, KnownProperties>()).getOrInsertComputed(
      step,
      () => new KnownProperties(this.#rows, find, false),
    );
  }

  has(name: string, value: unknown): boolean {
    const text = this.#textOf(value);
    const read = (): Set<string | undefined> => new Set(this.#read(name).map((each) => this.#textOf(each)));
    this.#values ??= new Map();
    return text !== undefined && this.#values.getOrInsertComputed(name, read).has(text);
  }

  get #found(): object[] {
    return (this.#objects ??= this.#find().filter(isObject));
  }

  #read(name: string): unknown[] {
    if (this.#properties === undefined) {
      this.#properties = new Map();
      for (const holder of this.#found.filter((each) => !isList(each) && !isBytes(each)))
        for (const [key, value] of Object.entries(holder)) this.#properties.getOrInsert(key, []).push(value);
    }
    return this.#properties.get(name) ?? [];
  }

  /** Comparing the values of all elements pairwise would be quadratic. An old state may have a value that no row can hold. */
  #textOf(value: unknown): string | undefined {
    const encoded = attempt(() => this.#rows.encode([value]));
    return isBytes(encoded) ? encoded.toBase64() : encoded;
  }
}

const isList = (value: object): boolean => Array.isArray(value) || isCollection(value);
