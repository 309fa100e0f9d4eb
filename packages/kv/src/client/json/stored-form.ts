import type { SchemaIssue } from '../../errors.js';
import { hasToJson, isObject, isPlain, own } from './json-values.js';

/**
 * Returns the JSON to store for the `output` that a schema made from `input`. It is a candidate: the caller must check
 * that the schema reads it back as `output`.
 *
 * This is the output itself, wherever JSON can represent it. If the schema has rejected that with `issues`, it may
 * convert between types, such as from "a,b" to an array. Converted fields then keep their input, and the rejected
 * defaults are left out.
 */
export function storedForm(input: unknown, output: unknown, issues?: readonly SchemaIssue[]): unknown {
  const rejected = new Set(issues?.map((issue) => pathOf(issue).reduce(childPath, '')));

  function formOf(input: unknown, output: unknown, path: string, isRejected: boolean): unknown {
    isRejected ||= rejected.has(path);
    // A date is not left out, because a default of "now" would pass the caller's check and then change at each read.
    if (input === undefined && isRejected && !hasToJson(output)) return undefined;
    const isConverted = issues !== undefined && input !== undefined && typeOf(input) !== typeOf(output);
    if (isConverted && !hasProperties(input)) return input;
    if (!isObject(input) && hasToJson(output)) output = output.toJSON();

    const child = (name: string | number, value: unknown): unknown =>
      formOf(own(input, name), value, rejected.size === 0 ? path : childPath(path, name), isRejected);
    if (Array.isArray(output) || (Array.isArray(input) && output instanceof Set))
      return Array.from(output, (element, at) => child(at, element) ?? null);
    if (isPlain(output) || isInstanceOf(input, output)) {
      const entries = Object.entries(output).map(([name, value]) => [name, child(name, value)]);
      return Object.fromEntries(entries.filter(([, value]) => value !== undefined));
    }
    if (output === null || typeof output === 'string' || typeof output === 'boolean' || Number.isFinite(output))
      return output;
    if (output instanceof Map && isPlain(input)) return formOf(input, Object.fromEntries(output), path, isRejected);
    return output === undefined || hasProperties(input) ? undefined : input;
  }

  return formOf(input, output, '', false);
}

export function pathOf(issue: SchemaIssue | undefined): string[] {
  return Array.from(issue?.path ?? [], (step) => String(typeof step === 'object' ? step.key : step));
}

function childPath(path: string, name: string | number): string {
  return `${path}/${name}`;
}

function typeOf(value: unknown): string {
  if (Array.isArray(value)) return 'array';
  return isPlain(value) ? 'plain' : value === null ? 'null' : typeof value;
}

/** Input with properties is never stored as it is, because the schema may have stripped some. */
function hasProperties(input: unknown): boolean {
  return Array.isArray(input) ? input.some(hasProperties) : isObject(input);
}

/** An instance that lacks a property of its input may hold it in a private field, where no check would miss it. */
function isInstanceOf(input: unknown, output: unknown): output is object {
  return isPlain(input) && isObject(output) && Object.keys(input).every((name) => Object.hasOwn(output, name));
}
