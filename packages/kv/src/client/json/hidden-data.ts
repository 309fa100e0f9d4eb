import {
  isObject,
  isPlain,
  isSame,
  mapProperties,
  own,
  type Path,
  type Properties,
  put,
  valueAt,
} from './json-values.js';
import { isReplacement, matchElements, matchOutputs } from './matching.js';
import { contentsLike, outputForm } from './stored-form.js';

/** A part of the stored value, with the JSON of what the schema showed for it. */
interface Part {
  /** Undefined for a default. */
  readonly stored: unknown;
  readonly shown: unknown;
  readonly parent: Part | undefined;
  /** Leaves out primitives that were shown as they are stored. */
  children?: Map<string | number, Part>;
}

/** A part of the callback's result, as JSON, with the stored part that it continues. */
export interface Link {
  readonly written: unknown;
  readonly part: Part | undefined;
  readonly children: ReadonlyMap<string | number, Link> | undefined;
}

/**
 * The stored data that a schema hides from the callback of an update: the properties that a newer release has added, and
 * the input of transforms. It belongs to its object, so it must follow an object that the callback moves, and not pass
 * to another one.
 */
export class HiddenData {
  readonly #root: Part;
  /** By the objects that the callback receives. */
  readonly #parts = new Map<unknown, Part>();
  /** The primitives that may be the output of a transform. */
  readonly #outputs = new Set<unknown>();

  constructor(stored: unknown, value: unknown) {
    this.#root = this.#compare(undefined, stored, outputForm(stored, value, true), value);
  }

  /** Finds the stored part that each part of the callback's `result` continues. `written` is the JSON of `result`. */
  link(result: unknown, written: unknown): Link {
    return this.#link(this.#root, result, written);
  }

  /** Whether the primitive at `path` is not in its stored place, but equals an output, and so may have been transformed already. */
  mayBeOutput(root: Link, path: Path): boolean {
    const link = path.reduce<Link | undefined>((parent, name) => childOf(parent, name), root);
    const written = valueAt(root.written, path);
    return link?.part?.shown !== written && this.#outputs.has(written);
  }

  #compare(parent: Part | undefined, stored: unknown, shown: unknown, value: unknown): Part {
    const part: Part = { stored, shown, parent };
    if (!isObject(shown)) {
      if (stored !== undefined) this.#outputs.add(shown);
      return part;
    }
    if (isObject(value)) this.#parts.set(value, part);
    const values = contentsLike(stored, value);
    const indexes = Array.isArray(stored) ? matchOutputs(stored, Object.values(shown)) : undefined;
    forEachChild(shown, (output, name, at) => {
      const index = indexes === undefined ? name : indexes[at];
      if (index === undefined) return this.#addOutputs(output);
      const input = own(stored, index);
      if (input !== output)
        (part.children ??= new Map()).set(name, this.#compare(part, input, output, own(values, name)));
    });
    return part;
  }

  #addOutputs(shown: unknown): void {
    if (isObject(shown)) forEachChild(shown, (output) => this.#addOutputs(output));
    else this.#outputs.add(shown);
  }

  #link(expected: Part | undefined, result: unknown, written: unknown): Link {
    if (!isObject(written)) return { written, part: expected, children: undefined };
    const part =
      this.#parts.get(result) ?? (isPlain(written) && this.#isReplaced(expected, written) ? undefined : expected);
    const parts = Array.isArray(written) ? this.#elementParts(part, result, written) : undefined;
    let children: Map<string | number, Link> | undefined;
    forEachChild(written, (value, name, at) => {
      const child = parts === undefined ? part?.children?.get(name) : parts[at];
      if (child !== undefined || isObject(value))
        (children ??= new Map()).set(name, this.#link(child, own(result, name), value));
    });
    return { written, part, children };
  }

  #isReplaced(part: Part | undefined, written: Properties): boolean {
    // Elements have been matched already. A callback can return a field in either form, such as an id as a string.
    if (part === undefined || Array.isArray(part.parent?.stored)) return false;
    if (own(written, 'id') !== undefined && written['id'] === own(part.stored, 'id')) return false;
    return isReplacement(part.shown, written, part === this.#root);
  }

  #elementParts(array: Part | undefined, results: unknown, written: unknown[]): (Part | undefined)[] {
    if (array?.children === undefined || !isObject(array.shown)) return [];
    const parts = (Array.isArray(array.shown) ? [...array.shown.keys()] : Object.keys(array.shown)).map((name) =>
      array.children!.get(name),
    );
    const positions = new Map(parts.map((part, at) => [part, at]));
    const indexOf = (part: Part | undefined): number | undefined => part && (positions.get(part) ?? -1);
    const known = written.map((_, at) => indexOf(this.#parts.get(own(results, at))));
    const sharers = (at: number): number[] =>
      Object.values(own(results, at) ?? {}).flatMap((child) => indexOf(this.#parts.get(child)?.parent) ?? []);
    const shown = Object.values(array.shown);
    // Without this, equal primitives would tie.
    if (shown.every((element, at) => !isObject(element) && element === written[at])) return parts;
    return matchElements(shown, written, known, sharers).map((index) => parts[index ?? -1]);
  }
}

/** Returns the callback's result with the stored input in place of each output that the callback left as it was. */
export function withStoredInputs({ written, part, children }: Link): unknown {
  if (isUntouchedOutput(part, written)) return part!.stored;
  if (children === undefined) return written;
  const child = (value: unknown, name: string | number): unknown =>
    children.has(name) ? withStoredInputs(children.get(name)!) : value;
  return Array.isArray(written) ? written.map(child) : mapProperties(written as object, child);
}

/**
 * Returns `form`, the JSON to store for the callback's result, with the hidden data of the properties that `keeps`
 * selects: unknown properties, and values for which the schema showed a fallback.
 */
export function withHiddenData(
  link: Link | undefined,
  form: unknown,
  keeps: (name: string) => boolean,
  name: string = '',
): unknown {
  if (link === undefined) return form;
  const { written, part, children } = link;
  if (part?.stored !== undefined && isUntouchedOutput(part, form) && keeps(name)) return part.stored;
  if (Array.isArray(form)) {
    if (children === undefined || !Array.isArray(written)) return form;
    const indexes = matchOutputs(written, form);
    return form.map((element, at) => withHiddenData(children.get(indexes[at] ?? -1), element, keeps, name));
  }
  if (!isPlain(form)) return form;
  const merged = mapProperties(form, (value, name) => withHiddenData(children?.get(name), value, keeps, name));
  if (isPlain(part?.stored) && isPlain(part.shown))
    for (const name of Object.keys(part.stored))
      if (!Object.hasOwn(part.shown, name) && !Object.hasOwn(form, name) && keeps(name))
        put(merged, name, part.stored[name]);
  return merged;
}

/** Whether `written` is what the schema showed in place of something else, as opposed to an object that it went into. */
function isUntouchedOutput(part: Part | undefined, written: unknown): boolean {
  if (part === undefined || (isPlain(part.stored) && isPlain(part.shown))) return false;
  const { stored, shown, children } = part;
  if (Array.isArray(stored) && Array.isArray(shown) && stored.length === shown.length)
    if (stored.every((element, at) => element === shown[at] || children?.has(at))) return false;
  return isSame(shown, written);
}

function childOf(link: Link | undefined, name: string): Link | undefined {
  return link?.children?.get(Array.isArray(link.written) ? Number(name) : name);
}

function forEachChild(parent: object, visit: (value: unknown, name: string | number, at: number) => void): void {
  if (Array.isArray(parent)) parent.forEach((value, at) => visit(value, at, at));
  else Object.keys(parent).forEach((name, at) => visit((parent as Properties)[name], name, at));
}
