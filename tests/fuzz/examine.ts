import { getHeapStatistics } from 'node:v8';
import { Rng } from '../../packages/testkit/src/simulator/shared/rng.js';
import { mutate } from './mutate.js';
import { difference } from './parser.js';
import type { Parser } from './parser.js';

/** The number of consecutive inputs that are derived from the same valid sample. */
const inputsPerSample = 16;

/** The memory limit for parsing one input. Inputs are at most 64 KiB. */
const maxBytes = 64 * 2 ** 20;

export interface Input {
  readonly bytes: Uint8Array;
  /** The value that was encoded. Undefined for a mutated input. */
  readonly original: unknown;
}

/** Generates inputs for a parser. Each depends only on the seed and its number, so it can be regenerated later. */
export class Inputs {
  readonly #parser: Parser;
  readonly #seed: number;
  #sample: { readonly number: number; readonly value: unknown; readonly bytes: Uint8Array } | undefined;
  #other: Uint8Array = new Uint8Array(0);

  constructor(parser: Parser, seed: number) {
    this.#parser = parser;
    this.#seed = seed;
  }

  get(number: number): Input {
    const sample = Math.floor(number / inputsPerSample);
    if (this.#sample?.number !== sample) {
      this.#other = this.#make(sample + 1e6).bytes;
      this.#sample = { number: sample, ...this.#make(sample) };
    }
    const { value, bytes } = this.#sample;
    if (number % inputsPerSample === 0) return { bytes: new Uint8Array(bytes), original: value };
    const rng = this.#rngFor(number);
    const { seal, numbers } = this.#parser;
    const changed = new Uint8Array(mutate(bytes, rng, this.#other, numbers?.(bytes) ?? []));
    if (rng.chance(0.75)) seal?.(changed);
    return { bytes: changed, original: undefined };
  }

  #make(sample: number): { readonly value: unknown; readonly bytes: Uint8Array } {
    const value = this.#parser.make(this.#rngFor(-1 - sample));
    const bytes = this.#parser.write(value);
    if (bytes === undefined) throw new Error(`${this.#parser.name} generated a value that it cannot encode`);
    return { value, bytes: new Uint8Array(bytes) };
  }

  #rngFor(number: number): Rng {
    return new Rng(Math.imul(this.#seed + 1, 0x9e3779b1) ^ Math.imul(number, 0x85ebca6b));
  }
}

/** Runs the parser on an input and returns a description of the problem, if there is one. `maxMs` limits the CPU time. */
export async function examine(parser: Parser, input: Input, maxMs = Infinity): Promise<string | undefined> {
  const [startedAt, usedBefore] = [performance.now(), usedBytes()];
  // Most inputs are rejected, and capturing the error's stack trace costs more than parsing. Run without stack traces,
  // and rerun with them only if there is a problem to report.
  const { stackTraceLimit } = Error;
  Error.stackTraceLimit = 0;
  const hasProblem = (await checkInput(parser, input)) !== undefined;
  Error.stackTraceLimit = stackTraceLimit;
  if (hasProblem) return checkInput(parser, input);
  const isCostly = performance.now() - startedAt > maxMs || usedBytes() - usedBefore > maxBytes;
  return isCostly ? measure(parser, input, maxMs) : undefined;
}

/** Measures a slow or large input again, since other processes, the JIT or the GC may have skewed the first result. */
async function measure(parser: Parser, input: Input, maxMs: number): Promise<string | undefined> {
  let [leastMs, leastBytes] = [Number.POSITIVE_INFINITY, Number.POSITIVE_INFINITY];
  for (let i = 0; i < 3; i++) {
    const [startedAt, usedBefore] = [cpuMs(), usedBytes()];
    await checkInput(parser, input);
    leastMs = Math.min(leastMs, cpuMs() - startedAt);
    leastBytes = Math.min(leastBytes, usedBytes() - usedBefore);
  }
  if (leastMs > maxMs) return `takes ${leastMs.toFixed()} ms`;
  return leastBytes > maxBytes ? `allocates ${(leastBytes / 2 ** 20).toFixed()} MiB` : undefined;
}

/** Returns the process's CPU time, which, unlike wall-clock time, does not depend on the machine's load. */
export function cpuMs(): number {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1000;
}

export function usedBytes(): number {
  const { used_heap_size: heap, external_memory: external } = getHeapStatistics();
  return heap + external;
}

async function checkInput(parser: Parser, { bytes, original }: Input): Promise<string | undefined> {
  let value: unknown;
  try {
    value = await parser.read(bytes);
  } catch (error) {
    if (original !== undefined) return `rejects a valid input: ${String(error)}`;
    return parser.isDocumented(error) ? undefined : `throws ${stackOf(error)}`;
  }
  if (original !== undefined) return about('decodes a different value than was encoded', difference(value, original));
  try {
    const written = parser.write(value);
    if (written === undefined) return undefined;
    const again = await parser.read(new Uint8Array(written));
    return about('accepts a value that changes in a round trip', difference(value, again));
  } catch (error) {
    return `accepts a value that fails to round-trip: ${stackOf(error)}`;
  }
}

function about(problem: string, where: string | undefined): string | undefined {
  return where && `${problem}, at ${where}`;
}

function stackOf(error: unknown): string {
  return error instanceof Error ? (error.stack ?? error.message) : String(error);
}
