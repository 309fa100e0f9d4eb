import { hasToJson, isObject, isPlain, isSame, mapProperties, own, type Path, put } from './json-values.js';
import { matchOutputs } from './matching.js';

// The JSON to store for the output that a schema made from an input. These functions only propose it: the caller must
// check that the schema reads it back as that output.

/**
 * Returns the properties of the output, with the input of each field that has one: a transform may have decrypted or
 * redacted it. An instance that lacks a property of its input may hold it in a private field, where no check would miss
 * it, so it is left out. With `isShown`, returns the JSON of the output itself wherever it has any.
 */
export function outputForm(input: unknown, output: unknown, isShown: boolean = false): unknown {
  if (!isShown && input !== undefined && !isObject(input)) return output === undefined ? undefined : input;
  if (!isObject(input) && hasToJson(output)) output = output.toJSON();
  if (output === null || typeof output === 'string' || typeof output === 'boolean' || Number.isFinite(output))
    return output;
  const contents = contentsLike(input, output);
  const child = (value: unknown, name: string | number): unknown => outputForm(own(input, name), value, isShown);
  if (Array.isArray(contents)) return contents.map((element, at) => child(element, at) ?? null);
  if (isPlain(contents)) return mapProperties(contents, child);
  if (
    isPlain(input) &&
    isObject(output) &&
    (isShown || Object.keys(input).every((name) => Object.hasOwn(output, name)))
  )
    return mapProperties(output, child);
  return output === undefined || hasProperties(input) ? undefined : input;
}

/** Returns the input without the properties that the output lacks, and with its elements in the order of the output. */
export function inputForm(input: unknown, output: unknown): unknown {
  // A field that a transform has cleared may be a secret, unless it was empty.
  if (output === undefined) return input === '' || input === null ? input : undefined;
  if (!hasProperties(input)) return input;
  const [contents, form] = [contentsLike(input, output), outputForm(input, output)];
  if (!isObject(contents) || !isObject(form)) return undefined;
  if (!Array.isArray(input)) return mapProperties(contents, (value, name) => inputForm(own(input, name), value));
  const elements = Object.values(contents);
  return matchOutputs(input, Object.values(form)).map(
    (index, at) => inputForm(input[index ?? at], elements[at]) ?? null,
  );
}

/**
 * Moves `form` one step toward `input` at each of the `paths`, and returns it. The first step takes the input of the
 * fields that have one, and the second leaves out the defaults. Modifies `form`.
 */
export function retreat(form: unknown, input: unknown, paths: readonly Path[], output?: unknown): unknown {
  if (paths.length === 0) return form;
  if (paths.some((path) => path.length === 0) || !isAligned(form, input)) {
    // A default date that the schema rejects as a string may be the conversion of a timestamp.
    if (input === undefined && typeof form === 'string' && output instanceof Date) return output.getTime();
    const withDefaults = overlay(form, input);
    return structuredClone(isSame(withDefaults, form) ? input : withDefaults);
  }
  for (const [name, group] of Map.groupBy(paths, (path) => path[0]!)) {
    const rest = group.map((path) => path.slice(1));
    const child = retreat(own(form, name), own(input, name), rest, own(output, name));
    if (child === undefined) Reflect.deleteProperty(form, name);
    else put(form, name, child);
  }
  return form;
}

/** Returns the paths of the properties that `form` has and `input` lacks. */
export function additions(input: unknown, form: unknown): Path[] {
  if (!isAligned(form, input)) return [];
  return Object.entries(form).flatMap(([name, value]) =>
    own(input, name) === undefined ? [[name]] : additions(own(input, name), value).map((path) => [name, ...path]),
  );
}

/** Returns the paths at which an output of a schema differs from `expected`, which is another output or its JSON. */
export function differences(expected: unknown, actual: unknown): Path[] {
  if (isSame(expected, actual) || (hasToJson(actual) && actual.toJSON() === expected)) return [];
  if (!isObject(expected) || !isObject(actual) || own(expected, 'length') !== own(actual, 'length')) return [[]];
  if (!Array.isArray(actual) && Symbol.iterator in actual) return [[]];
  const names = [...new Set([...Object.keys(expected), ...Object.keys(actual)])];
  const paths = names.flatMap((name) =>
    differences(own(expected, name), own(actual, name)).map((path) => [name, ...path]),
  );
  return paths.length === 0 && !isPlain(expected) ? [[]] : paths;
}

/**
 * Whether `form` leaves out a date that the schema takes from the clock. Two reads in the same millisecond agree on it,
 * so comparing them is not enough. A constant is the same object each time, or in practice has no milliseconds.
 */
export function omitsCurrentTime(form: unknown, output: unknown, read: unknown): boolean {
  if (output instanceof Date) return form === undefined && output !== read && output.getMilliseconds() > 0;
  if (!isObject(output) || (form !== undefined && !isObject(form))) return false;
  return Object.keys(output).some((name) => omitsCurrentTime(own(form, name), output[name], own(read, name)));
}

/** Returns a Set or a Map as the array or object that `input` is, and any other output as it is. */
export function contentsLike(input: unknown, output: unknown): unknown {
  if (output instanceof Map && isPlain(input)) return Object.fromEntries(output);
  return (output instanceof Map || output instanceof Set) && Array.isArray(input) ? [...output] : output;
}

function overlay(form: unknown, input: unknown): unknown {
  if (!isAligned(form, input)) return input;
  const child = (value: unknown, name: string | number): unknown =>
    own(input, name) === undefined ? value : overlay(value, own(input, name));
  return Array.isArray(form) ? form.map(child) : mapProperties(form, child);
}

function isAligned(form: unknown, input: unknown): form is object {
  return Array.isArray(form) ? Array.isArray(input) && input.length === form.length : isPlain(form) && isPlain(input);
}

/** Input with properties is never stored as it is, because the schema may have stripped some. */
function hasProperties(input: unknown): boolean {
  return Array.isArray(input) ? input.some(hasProperties) : isObject(input);
}
