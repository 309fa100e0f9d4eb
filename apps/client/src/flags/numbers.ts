import { UsageError } from '@raft/cli';

/** Reads an integer; undefined for a missing text. Throws {@link UsageError}, which names `flag`. */
export function wholeNumber(flag: string, text: string | undefined, min: number, max: number): number | undefined {
  const value = number(flag, text, min, max);
  if (value === undefined || Number.isSafeInteger(value)) return value;
  throw new UsageError(`${flag} is ${JSON.stringify(text)}: give a whole number from ${min} to ${max}`);
}

/** Like {@link wholeNumber}, with decimals. */
export function number(flag: string, text: string | undefined, min: number, max: number): number | undefined {
  if (text === undefined) return undefined;
  const value = Number(text);
  if (/^\d+(\.\d+)?$/.test(text) && value >= min && value <= max) return value;
  throw new UsageError(`${flag} is ${JSON.stringify(text)}: give a number from ${min} to ${max}`);
}
