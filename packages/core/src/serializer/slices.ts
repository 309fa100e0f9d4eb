import { explainLimit } from './json.js';
import { StateParts } from './state-parts.js';
import type { Parts } from './state-parts.js';

/** Work that can pause at each `yield`. The state must not change until it returns. */
export type Slices<Result> = Generator<void, Result>;

/** The characters in one slice, which takes a few milliseconds. */
const SLICE_LENGTH = 32 * 1024;
/** V8's longest string. A longer text could be written in slices, but never parsed. */
const MAX_LENGTH = 2 ** 29 - 24;
/** Bounds the work list. It is above the depth at which `encodeJson` exhausts the call stack, even in a worker thread. */
const MAX_DEPTH = 40_000;

const encoder = new TextEncoder();

export function finish<Result>(slices: Slices<Result>): Result {
  for (;;) {
    const step = slices.next();
    if (step.done === true) return step.value;
  }
}

/** Has the same bytes and errors as `encodeJson` for a state, except that it allows deeper nesting. */
export function* encodeInSlices(
  state: unknown,
  structured: boolean,
  sliceLength: number = SLICE_LENGTH,
): Slices<Uint8Array[]> {
  const parts = new StateParts('state', structured);
  const numbers = new Map<unknown, number>();
  const chunks: Uint8Array[] = [];
  let text = '';
  let length = 0;
  const flush = (): Uint8Array => {
    length += text.length;
    if (length > MAX_LENGTH) throw new RangeError('Invalid string length');
    const bytes = encoder.encode(text);
    text = '';
    return bytes;
  };
  try {
    for (const stack = [parts.root(state)]; stack.length > 0;) {
      const { value: part } = stack.at(-1)!.next();
      if (part === undefined) stack.pop();
      else if (typeof part === 'string') text += part;
      else if (numbers.has(part.value)) text += parts.reference(numbers.get(part.value)!);
      else {
        if (typeof part.value === 'object') numbers.set(part.value, numbers.size);
        if (stack.push(parts.of(part)) > MAX_DEPTH) throw new RangeError(`more than ${MAX_DEPTH} levels`);
      }
      if (text.length < sliceLength) continue;
      chunks.push(flush());
      yield;
    }
    chunks.push(flush());
    text = parts.end();
    return [flush(), ...chunks];
  } catch (error) {
    throw explainLimit(error, 'state');
  }
}

/**
 * Writes a text that is equal for states with equal values, whether or not their equal objects are shared. Each distinct
 * value gets one line, and its parents refer to that line, so shared objects do not multiply the work. Returns whether
 * any object's value occurs twice. If none does, an equal state cannot differ in what it shares.
 */
export function* describeValues(state: unknown, write: (text: string) => void): Slices<boolean> {
  const parts = new StateParts('state', true);
  const lines = new Map<string, string>();
  /** How to refer to an object. Empty while it is being visited, unless a cycle leads back to it. */
  const names = new Map<unknown, string>();
  const stack: { readonly value?: unknown; readonly parts: Parts; text: string }[] = [
    { parts: parts.root(state), text: '' },
  ];
  let hasDuplicates = false;
  let cycles = 0;
  let length = 0;
  for (let top = stack.at(-1); top !== undefined; top = stack.at(-1)) {
    const { value: part } = top.parts.next();
    if (typeof part === 'string') {
      top.text += part;
      length += part.length;
    } else if (part === undefined) {
      const line = `${names.get(top.value) ?? ''}=${top.text}\n`;
      if (lines.has(line)) hasDuplicates = true;
      else {
        lines.set(line, `#${lines.size}`);
        write(line);
      }
      names.set(top.value, lines.get(line)!);
      stack.pop();
      if (stack.length > 0) stack.at(-1)!.text += lines.get(line);
    } else if (names.has(part.value)) {
      if (names.get(part.value) === '') names.set(part.value, `^${cycles++}`);
      top.text += names.get(part.value);
      hasDuplicates = true;
    } else {
      names.set(part.value, '');
      stack.push({ value: part.value, parts: parts.of(part), text: '' });
    }
    if (length < SLICE_LENGTH) continue;
    length = 0;
    yield;
  }
  return hasDuplicates;
}
