import { isObject, isPlain, isSame, own } from './json-values.js';

/** A part of the stored value, with the form in which the schema showed it. */
interface Part {
  /** The name of the nearest property. */
  readonly name: string;
  readonly stored: unknown;
  readonly shown: unknown;
  /** By property name or index in `shown`. */
  readonly children: Map<string | number, Part>;
  /** The properties that are stored but not shown. */
  readonly unknown: [string, unknown][];
  /** The schema showed something else in its place, such as a fallback for an unknown enum value. */
  isReplaced: boolean;
}

/** Identifies the objects that the callback receives. Spread syntax copies a symbol property, and JSON ignores it. */
const origin = Symbol('kv.json origin');
let lastMark = 0;

/**
 * The stored data that a schema hides from the callback of an update, such as the properties that a newer release has
 * added. It belongs to its object, so it must follow an object that the callback moves, and not pass to another one.
 */
export class HiddenData {
  /** The names of the properties with hidden data. */
  readonly names: Set<string> = new Set();
  readonly #root: Part;
  readonly #marked = new Map<unknown, Part>();

  /** `shown` is the stored form of `value`. Returns undefined if nothing is hidden, and otherwise marks `value`. */
  static find(stored: unknown, shown: unknown, value: unknown): HiddenData | undefined {
    if (isSame(stored, shown)) return undefined;
    const hidden = new HiddenData(stored, shown);
    if (hidden.names.size === 0) return undefined;
    hidden.#markChildren(hidden.#root, value);
    return hidden;
  }

  private constructor(stored: unknown, shown: unknown) {
    this.#root = this.#compare('', stored, shown);
  }

  /** Returns `written`, the stored form of the callback's `result`, with the hidden data that `names` selects. */
  restore(result: unknown, written: unknown, names: ReadonlySet<string>): unknown {
    const merge = (part: Part | undefined, result: unknown, written: unknown): unknown => {
      if (part?.isReplaced === true && names.has(part.name) && isSame(part.shown, written)) return part.stored;
      if (Array.isArray(written)) {
        const results = counterparts(Array.isArray(result) ? result : [], written);
        const parts = this.#elementParts(part, results, written);
        return written.map((element, at) => merge(parts[at], results[at], element));
      }
      if (!isPlain(written)) return written;
      const known = Object.entries(written).map(([name, value]) => {
        const [child, childResult] = [part?.children.get(name), own(result, name)];
        const isAnother = own(child?.shown, 'id') !== undefined && !isSame(own(child?.shown, 'id'), own(value, 'id'));
        return [name, merge(this.#partOf(childResult) ?? (isAnother ? undefined : child), childResult, value)];
      });
      const unknown = part?.unknown.filter(([name]) => names.has(name) && !Object.hasOwn(written, name)) ?? [];
      return Object.fromEntries([...known, ...unknown]);
    };
    return merge(this.#root, result, written);
  }

  #compare(name: string, stored: unknown, shown: unknown): Part {
    const part: Part = { name, stored, shown, children: new Map(), unknown: [], isReplaced: false };
    if (Array.isArray(stored) && Array.isArray(shown)) {
      part.isReplaced = stored.length !== shown.length;
      for (const [at, element] of counterparts(stored, shown).entries())
        if (element !== undefined) part.children.set(at, this.#compare(name, element, shown[at]));
    } else if (isPlain(stored) && isPlain(shown)) {
      for (const [name, value] of Object.entries(stored)) {
        if (Object.hasOwn(shown, name)) part.children.set(name, this.#compare(name, value, shown[name]));
        else part.unknown.push([name, value]);
      }
    } else part.isReplaced = stored !== shown;
    if (part.isReplaced) this.names.add(name);
    for (const [name] of part.unknown) this.names.add(name);
    return part;
  }

  #markChildren(part: Part, value: unknown): void {
    for (const [name, child] of part.children) {
      const childValue = own(value, name);
      // A frozen object stays unmarked, like a deep copy.
      if (isPlain(childValue) && Reflect.set(childValue, origin, ++lastMark)) this.#marked.set(lastMark, child);
      this.#markChildren(child, childValue);
    }
  }

  #partOf(result: unknown): Part | undefined {
    return this.#marked.get(own(result, origin));
  }

  /**
   * An index says nothing about which element is meant. An element without a mark continues a remaining old element that
   * is equal or has the same identifier, and is otherwise new.
   */
  #elementParts(array: Part | undefined, results: unknown[], written: unknown[]): (Part | undefined)[] {
    const parts = results.map((result) => this.#partOf(result));
    const remaining = new Set(array?.children.values()).difference(new Set(parts));
    if (remaining.size === 0) return parts;
    const equal = Map.groupBy([...remaining].toReversed(), ({ shown }) => JSON.stringify(shown));
    for (const [at, element] of written.entries()) {
      parts[at] ??= equal.get(JSON.stringify(element))?.pop();
      remaining.delete(parts[at]!);
    }
    const shown = Array.isArray(array!.shown) ? array!.shown : [];
    return matchIdentifiers(shown, written).map((index, at) => {
      const part = index === undefined ? undefined : array!.children.get(index);
      return parts[at] ?? (remaining.has(part!) ? part : undefined);
    });
  }
}

/** Returns the input of each element of `outputs`. A schema can sort or filter an array. */
function counterparts(inputs: readonly unknown[], outputs: readonly unknown[]): unknown[] {
  const indexes = matchIdentifiers(inputs, outputs);
  const matched = new Set(indexes);
  const keepsOrder = inputs.length === outputs.length;
  return indexes.map((index, at) => {
    if (index !== undefined) return inputs[index];
    return keepsOrder && !matched.has(at) ? inputs[at] : undefined;
  });
}

/**
 * Returns the index in `from` of each object in `to`. The identifier is `id`, or else the first property, and counts only
 * if no other element of either array has the same value.
 */
function matchIdentifiers(from: readonly unknown[], to: readonly unknown[]): (number | undefined)[] {
  const names = Object.keys(to.find(isPlain) ?? {});
  const name = names.includes('id') ? 'id' : names[0];
  if (name === undefined) return to.map(() => undefined);
  const index = (elements: readonly unknown[]): Map<unknown, number[]> =>
    Map.groupBy(elements.keys(), (at) => own(elements[at], name));
  const [sources, targets] = [index(from), index(to)];
  return to.map((element) => {
    const id = own(element, name);
    const isUnique =
      id !== undefined && !isObject(id) && sources.get(id)?.length === 1 && targets.get(id)!.length === 1;
    return isUnique ? sources.get(id)![0] : undefined;
  });
}
