import type { Model } from './model.js';
import { checkedOf } from './source.js';

/** Matches the start of a function's source, up to the end of its parameters, unless they have a default or a comment. */
const PLAIN_PARAMETERS = /^[^(=/]*(?:\([^)=/]*\)|=>)/;

/** The number of parameters, or Infinity if the function may use more arguments than its `length` says. */
function parametersOf(command: (...args: never[]) => unknown): number {
  const checked = checkedOf(command);
  if (checked !== undefined) return 1 + checked.maxArguments;
  const source = Function.prototype.toString.call(command);
  const head = PLAIN_PARAMETERS.exec(source)?.[0];
  const isExact = head !== undefined && !head.includes('...') && !source.includes('[native code]');
  // A wrapper without parameters can pass on its `arguments`.
  return isExact && command.length > 0 ? command.length : Number.POSITIVE_INFINITY;
}

/**
 * Returns the most arguments of a call that each of the application's commands uses. Callers do not know which version is active,
 * so every version counts.
 */
export function maxArgumentsOf(chain: readonly Model[]): ReadonlyMap<string, number> {
  const most = new Map<string, number>();
  for (const { definition, isKeyed, schema } of chain) {
    // The first parameter is the state. A call of an object passes the key in its place.
    const keys = isKeyed && schema === undefined ? 1 : 0;
    for (const [name, command] of Object.entries(definition.commands))
      most.set(name, Math.max(most.get(name) ?? 0, Math.max(0, parametersOf(command) - 1) + keys));
  }
  return most;
}

/** Returns a function that finds the last model to add a parameter that a call uses. An earlier one would ignore that argument. */
export function addedParameters(chain: readonly Model[]): (call: readonly unknown[]) => Model | undefined {
  const added = new Map<unknown, { readonly before: number; readonly model: Model }[]>();
  for (const [position, model] of chain.slice(1).entries()) {
    const counts = maxArgumentsOf([model]);
    for (const [name, before] of maxArgumentsOf([chain[position]!]))
      if ((counts.get(name) ?? 0) > before) added.getOrInsert(name, []).push({ before, model });
  }
  return (call) => added.get(call[0])?.findLast(({ before }) => countArguments(call) > before)?.model;
}

/** An argument that is undefined is like one that is omitted. */
export function countArguments(command: unknown): number {
  if (!Array.isArray(command)) return 0;
  let count = command.length - 1;
  while (count > 0 && command[count] === undefined) count--;
  return count;
}
