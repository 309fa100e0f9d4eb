import { InvalidValueError } from '../../errors.js';
import {
  type Difference,
  fingerprint,
  isObject,
  isPairOfArrays,
  isPlain,
  nameOf,
  own,
  type Path,
  valueAt,
} from './json-values.js';

type Fingerprint = ReturnType<typeof fingerprint>;

/** A stored value, with what the schema makes of it. */
interface Reading {
  readonly stored: unknown;
  readonly output: unknown;
  /** The output of a second read. It differs where the schema generates a default. */
  readonly again: unknown;
  readonly differences: readonly Difference[];
}

/**
 * One update of a stored value that the schema does not return as it is, such as the value of another release.
 *
 * Top-level properties are columns, and a value that is not an object is a single column. An unchanged column keeps its
 * stored JSON, and a changed one is stored as the callback returns it. Unknown properties inside a column are shown to
 * the callback, so they follow its objects, and nothing has to guess which object they belong to.
 */
export class JsonEdit {
  /** The argument of the callback. */
  readonly value: unknown;
  readonly #key: string;
  readonly #stored: unknown;
  readonly #output: unknown;
  readonly #hasColumns: boolean;
  /** Taken before the callback can modify the value. A generated default has none, so it is stored. */
  readonly #shown = new Map<string, Fingerprint | undefined>();
  /** The unknown properties inside the columns. */
  readonly #unknown: readonly Difference[];
  /** The columns with data that the callback cannot see, each with the path of that data. */
  readonly #readOnly = new Map<string, Path>();

  constructor(key: string, { stored, output, again, differences }: Reading) {
    this.#key = key;
    this.#stored = stored;
    this.#output = output;
    this.#hasColumns = isPlain(stored) && isPlain(output);

    this.#unknown = differences.filter(({ change, path }) => change === 'remove' && path.length > 1);
    const unknownInArrays = new Set(this.#unknown.filter(isInArray).map(({ path }) => this.#columnOf(path)));
    for (const difference of differences) {
      const { change, input, path } = difference;
      // An array whose elements were converted looks like one that was sorted, so its unknown properties have no place.
      const mayBeSorted = isInArray(difference) && unknownInArrays.has(this.#columnOf(path));
      if (change === 'convert' && (isObject(input) || mayBeSorted)) this.#readOnly.set(this.#columnOf(path), path);
    }

    const show = (read: unknown, name: string): unknown =>
      withUnknown(this.#readOnly.has(name) ? undefined : own(this.#split(stored), name), own(this.#split(read), name));
    const columns = Object.keys(this.#split(output)).map((name): [string, unknown] => [name, show(output, name)]);
    for (const [name, column] of columns) {
      const shown = fingerprint(column);
      this.#shown.set(name, shown === fingerprint(show(again, name)) ? shown : undefined);
    }
    this.value = this.#join(columns);
  }

  /** Returns the value to store for the callback's result, and the columns of the result that keep their stored JSON. */
  merge(result: unknown): { merged: unknown; kept: ReadonlySet<string> } {
    const kept = new Set<string>();
    if (this.#hasColumns && !isPlain(result)) return { merged: result, kept };
    const [stored, returned] = [this.#split(this.#stored), this.#split(result)];
    const columns = Object.keys({ ...returned, ...stored }).map((name): [string, unknown] => {
      const column = own(returned, name);
      if (fingerprint(column) === (this.#shown.has(name) ? this.#shown.get(name) : fingerprint(undefined))) {
        kept.add(name);
        return [name, own(stored, name)];
      }
      const hidden = this.#readOnly.get(name);
      if (hidden === undefined) return [name, column];
      const problem = `the schema converts the stored ${nameOf(hidden)}, so an update could lose data that it hides`;
      throw new InvalidValueError(this.#key, `${problem}; replace the value with set`);
    });
    return { merged: this.#join(columns), kept };
  }

  /** Returns the differences that an update may not have. Throws if it has dropped an unknown property. */
  check(merged: unknown, kept: ReadonlySet<string>, output: unknown, differences: readonly Difference[]): Difference[] {
    const changed = this.#unknown.filter(({ path }) => !kept.has(this.#columnOf(path)));
    const dropped =
      changed.find((unknown) => !isInArray(unknown) && isMissing(merged, unknown.path)) ??
      this.#droppedFromElement(changed.filter(isInArray), output, differences);
    if (dropped !== undefined) {
      const problem = `the update drops ${nameOf(dropped.path)}, which is stored but not in the schema`;
      throw new InvalidValueError(this.#key, `${problem}; spread the old object, or replace the value with set`);
    }

    const stored = new Set(this.#unknown.map(propertyOf));
    return differences.filter((difference) => {
      const { change, path } = difference;
      const column = this.#columnOf(path);
      // A change to another column, such as the tag of a union, can make the schema strip an unchanged one.
      if (kept.has(column)) return change === 'remove' && path.length === 1 && this.#shown.has(column);
      return change !== 'remove' || !stored.has(propertyOf(difference));
    });
  }

  /** Elements can move, so an element is still there if the schema reads as many equal ones as before. */
  #droppedFromElement(
    unknown: Difference[],
    output: unknown,
    differences: readonly Difference[],
  ): Difference | undefined {
    if (unknown.length === 0) return undefined;
    const remaining = new Set(differences.filter(({ change }) => change === 'remove').map(propertyOf));
    const gone = unknown.filter((property) => !remaining.has(propertyOf(property)));
    if (gone.length === 0) return undefined;
    const [before, after] = [countElements(this.#output), countElements(output)];
    return gone.find(({ path }) => {
      const end = path.findLastIndex((step) => typeof step === 'number') + 1;
      const element = fingerprint(valueAt(this.#output, path.slice(0, end)));
      return (after.get(element) ?? 0) >= (before.get(element) ?? Infinity);
    });
  }

  #columnOf(path: Path): string {
    return this.#hasColumns ? String(path[0]) : '';
  }

  #split(value: unknown): object {
    return this.#hasColumns ? (value as object) : { '': value };
  }

  #join(columns: [string, unknown][]): unknown {
    return this.#hasColumns ? Object.fromEntries(columns) : columns[0]![1];
  }
}

function isInArray({ path }: Difference): boolean {
  return path.some((step) => typeof step === 'number');
}

/** Whether the object that had the property at `path` is still there, without it. */
function isMissing(value: unknown, path: Path): boolean {
  return isPlain(valueAt(value, path.slice(0, -1))) && valueAt(value, path) === undefined;
}

/** Identifies a property by its name and value, because the callback may move its object. */
function propertyOf({ path, input }: Difference): string {
  return JSON.stringify([path.at(-1), input]);
}

/** Returns a copy of `output` with the stored properties that the schema has stripped. */
function withUnknown(stored: unknown, output: unknown): unknown {
  if (isPairOfArrays(stored, output)) return output.map((element, at) => withUnknown(own(stored, at), element));
  if (!isPlain(stored) || !isPlain(output)) return output;
  const known = Object.entries(output).map(([name, value]) => [name, withUnknown(own(stored, name), value)]);
  return { ...stored, ...Object.fromEntries(known) };
}

/** Counts the objects in the arrays of a value, at any depth. */
function countElements(value: unknown, counts: Map<Fingerprint, number> = new Map()): Map<Fingerprint, number> {
  if (!Array.isArray(value) && !isPlain(value)) return counts;
  for (const child of Object.values(value)) {
    if (Array.isArray(value) && isPlain(child)) {
      const element = fingerprint(child);
      counts.set(element, (counts.get(element) ?? 0) + 1);
    }
    countElements(child, counts);
  }
  return counts;
}
