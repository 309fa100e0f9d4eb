import { getHeapStatistics } from 'node:v8';
import { Dice } from '../../packages/testkit/src/simulator/shared/dice.js';
import { mutate } from './mutate.js';
import { difference } from './parser.js';
import type { Parser } from './parser.js';

/** So many inputs in a row come from the same valid ones. */
const inputsPerSample = 16;

/** Most that one input may take: memory, and milliseconds of a processor. Inputs have at most 64 KiB. */
const maxBytes = 64 * 2 ** 20;
const maxMs = 250;

export interface Input {
  readonly bytes: Uint8Array;
  /** The value that was written; undefined for a mutated input. */
  readonly original: unknown;
}

/** Makes the inputs of a parser, each from the seed and its own number alone. */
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
    const dice = this.#diceFor(number);
    const { seal, numbers } = this.#parser;
    const changed = new Uint8Array(mutate(bytes, dice, this.#other, numbers?.(bytes) ?? []));
    if (dice.chance(0.75)) seal?.(changed);
    return { bytes: changed, original: undefined };
  }

  #make(sample: number): { readonly value: unknown; readonly bytes: Uint8Array } {
    const value = this.#parser.make(this.#diceFor(-1 - sample));
    const bytes = this.#parser.write(value);
    if (bytes === undefined) throw new Error(`${this.#parser.name} makes a value that it cannot write`);
    return { value, bytes: new Uint8Array(bytes) };
  }

  #diceFor(number: number): Dice {
    return new Dice(Math.imul(this.#seed + 1, 0x9e3779b1) ^ Math.imul(number, 0x85ebca6b));
  }
}

/** Returns what is wrong with how the parser reads the input, or undefined. */
export async function examine(parser: Parser, input: Input): Promise<string | undefined> {
  const [startedAt, usedBefore] = [performance.now(), usedBytes()];
  // Most inputs end in an error, whose stack would take longer than the parser. It is wanted only where there is a problem.
  const { stackTraceLimit } = Error;
  Error.stackTraceLimit = 0;
  const hasProblem = (await judge(parser, input)) !== undefined;
  Error.stackTraceLimit = stackTraceLimit;
  if (hasProblem) return judge(parser, input);
  const isCostly = performance.now() - startedAt > maxMs || usedBytes() - usedBefore > maxBytes;
  return isCostly ? measure(parser, input) : undefined;
}

/** Measures again, as other programs, a compilation or a collection of garbage may have taken the time or the memory. */
async function measure(parser: Parser, input: Input): Promise<string | undefined> {
  let [leastMs, leastBytes] = [Number.POSITIVE_INFINITY, Number.POSITIVE_INFINITY];
  for (let i = 0; i < 3; i++) {
    const [startedAt, usedBefore] = [cpuMs(), usedBytes()];
    await judge(parser, input);
    leastMs = Math.min(leastMs, cpuMs() - startedAt);
    leastBytes = Math.min(leastBytes, usedBytes() - usedBefore);
  }
  if (leastMs > maxMs) return `takes ${leastMs.toFixed()} ms`;
  return leastBytes > maxBytes ? `takes ${(leastBytes / 2 ** 20).toFixed()} MiB` : undefined;
}

/** Processor time: the machine may be busy with other things. */
export function cpuMs(): number {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1000;
}

export function usedBytes(): number {
  const { used_heap_size: heap, external_memory: external } = getHeapStatistics();
  return heap + external;
}

async function judge(parser: Parser, { bytes, original }: Input): Promise<string | undefined> {
  let value: unknown;
  try {
    value = await parser.read(bytes);
  } catch (error) {
    if (original !== undefined) return `rejects a valid input: ${String(error)}`;
    return parser.isDocumented(error) ? undefined : `throws ${stackOf(error)}`;
  }
  if (original !== undefined) return about('reads another value than was written', difference(value, original));
  try {
    const written = parser.write(value);
    if (written === undefined) return undefined;
    const again = await parser.read(new Uint8Array(written));
    return about('accepts a value that reads differently once it is written again', difference(value, again));
  } catch (error) {
    return `accepts a value that cannot be written and read again: ${stackOf(error)}`;
  }
}

function about(problem: string, where: string | undefined): string | undefined {
  return where && `${problem}, at ${where}`;
}

function stackOf(error: unknown): string {
  return error instanceof Error ? (error.stack ?? error.message) : String(error);
}
