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
  readonly differences: readonly Difference[];
}

/**
 * One update of a stored value that the schema does not return as it is, such as the value of another release.
 *
 * Top-level properties are columns, and a value that is not an object is a single column. A column is stored as the callback
 * returns it. Unknown properties inside it are shown to the callback, so they follow its objects, and nothing has to guess which
 * object they belong to. A column that the schema converts keeps its stored JSON while it is unchanged.
 */
export class JsonEdit {
  /** The argument of the callback. */
  readonly value: unknown;
  readonly #key: string;
  readonly #stored: unknown;
  readonly #hasColumns: boolean;
  /** The columns that the callback gets. */
  readonly #names: ReadonlySet<string>;
  /** The columns that the schema converts, as they were before the callback could modify them. */
  readonly #converted = new Map<string, Fingerprint>();
  /** A change to one of those would store the conversion in place of the data at this path. */
  readonly #readOnly = new Map<string, Path>();
  /** The unknown properties inside the columns. */
  readonly #unknown: readonly Difference[];
  /** The elements that the callback gets in the arrays with such properties. */
  readonly #elements: ReadonlySet<unknown>;

  constructor(key: string, { stored, output, differences }: Reading) {
    this.#key = key;
    this.#stored = stored;
    this.#hasColumns = isPlain(stored) && isPlain(output);
    this.#unknown = differences.filter(({ change, path }) => change === 'remove' && path.length > 1);
    const shown = this.#split(output);
    for (const { change, input, path } of differences) {
      if (change !== 'convert') continue;
      const name = this.#columnOf(path);
      this.#converted.getOrInsertComputed(name, () => fingerprint(own(shown, name)));
      if (isObject(input) || path.length > Number(this.#hasColumns)) this.#readOnly.set(name, path);
    }
    const columns = Object.entries(shown).map(([name, column]): [string, unknown] => [
      name,
      this.#converted.has(name) ? column : withUnknown(own(this.#split(stored), name), column),
    ]);
    this.#names = new Set(Object.keys(shown));
    this.value = this.#join(columns);
    const arrays = new Set(this.#unknown.filter(isInArray).map(({ path }) => valueAt(this.value, arrayOf(path))));
    this.#elements = new Set([...arrays].flat());
  }

  /** Returns the value to store for the callback's result, and the columns of the result that keep their stored JSON. */
  merge(result: unknown): { merged: unknown; kept: ReadonlySet<string> } {
    const kept = new Set<string>();
    if (this.#hasColumns && !isPlain(result)) return { merged: result, kept };
    const [stored, returned] = [this.#split(this.#stored), this.#split(result)];
    const columns = Object.keys({ ...returned, ...stored }).map((name): [string, unknown] => {
      const column = own(returned, name);
      const converted = this.#converted.get(name);
      if (
        converted === undefined ? !this.#names.has(name) && column === undefined : converted === fingerprint(column)
      ) {
        kept.add(name);
        return [name, own(stored, name)];
      }
      const hidden = this.#readOnly.get(name);
      if (hidden === undefined) return [name, column];
      const problem = `the schema converts ${nameOf(hidden)}, so an update would overwrite what is stored`;
      throw new InvalidValueError(this.#key, `${problem}; replace the value with set`);
    });
    return { merged: this.#join(columns), kept };
  }

  /** Returns the differences that an update may not have. Throws if it has dropped an unknown property. */
  check(merged: unknown, kept: ReadonlySet<string>, differences: readonly Difference[]): Difference[] {
    const changed = this.#unknown.filter(({ path }) => !kept.has(this.#columnOf(path)));
    const dropped =
      changed.find((unknown) => !isInArray(unknown) && isMissing(merged, unknown.path)) ??
      this.#droppedFromElements(changed.filter(isInArray), merged, differences);
    if (dropped !== undefined) {
      const problem = `the update drops ${nameOf(dropped.path)}, which is stored but not in the schema`;
      throw new InvalidValueError(this.#key, `${problem}; spread the old object, or replace the value with set`);
    }

    const stored = new Set(this.#unknown.map(propertyOf));
    return differences.filter((difference) => {
      const { change, path } = difference;
      const column = this.#columnOf(path);
      // A change to another column, such as the tag of a union, can make the schema strip an unchanged one.
      if (kept.has(column)) return change === 'remove' && path.length === 1 && this.#names.has(column);
      return change !== 'remove' || !stored.has(propertyOf(difference));
    });
  }

  /**
   * An element that is rebuilt looks like one that is replaced. So an array counts as parsed or rebuilt if no array has an unknown
   * property left, and all its elements are new objects.
   */
  #droppedFromElements(
    unknown: Difference[],
    merged: unknown,
    differences: readonly Difference[],
  ): Difference | undefined {
    if (differences.some((each) => each.change === 'remove' && isInArray(each))) return undefined;
    return unknown.find(({ path }) => {
      const array = valueAt(merged, arrayOf(path));
      return Array.isArray(array) && array.length > 0 && !array.some((element) => this.#elements.has(element));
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

/** Returns the path of the outermost array. */
function arrayOf(path: Path): Path {
  return path.slice(
    0,
    path.findIndex((step) => typeof step === 'number'),
  );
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
