import { isObject, isPlain, isSame, own, type Properties } from './json-values.js';

/** For each element of an array, its index in an earlier form of that array. */
type Indexes = (number | undefined)[];

/** A value that more elements have does not identify one. Ignoring it keeps the matching linear. */
const maxCandidates = 64;

/**
 * Whether an object replaces `old` instead of being a modified copy. A spread leaves no trace, so this goes by the
 * values: strings name things, whereas numbers and flags describe their state.
 */
export function isReplacement(old: unknown, written: Properties, isRoot: boolean): boolean {
  if (!isPlain(old)) return false;
  if (own(old, 'id') !== undefined) return !isSame(old['id'], own(written, 'id'));
  const names = Object.keys(old);
  const kept = names.filter((name) => Object.hasOwn(written, name));
  // The key identifies the root, so new values alone do not make it another object.
  if (isRoot && kept.length === names.length) return false;
  return kept.length > 0 && kept.every((name) => isOtherString(old[name], written[name]));
}

/**
 * Matches elements by `id`, then by equality, and then by their equal properties. A wrong match is worse than none, so
 * a tie matches nothing. `known` has the matches by identity, and `sharers` returns the elements of `from` that have a
 * child object in common with an element of `to`.
 */
export function matchElements(
  from: readonly unknown[],
  to: readonly unknown[],
  known: Indexes = [],
  sharers: (at: number) => number[] = () => [],
): Indexes {
  const indexes = to.map((_, at) => known[at]);
  const unmatched = new Set(to.keys().filter((at) => known[at] === undefined));
  if (unmatched.size === 0) return indexes;
  const remaining = new Set(from.keys()).difference(new Set(known));
  function match(source: number, at: number): void {
    indexes[at] = source;
    unmatched.delete(at);
    remaining.delete(source);
  }

  for (const keyOf of [(element: unknown) => own(element, 'id'), (element: unknown) => JSON.stringify(element)]) {
    const sources = Map.groupBy(remaining, (at) => keyOf(from[at]));
    for (const [key, targets] of Map.groupBy(unmatched, (at) => keyOf(to[at]))) {
      const group = key === undefined ? undefined : sources.get(key);
      // Equal elements keep their order, unless some were added or removed.
      if (
        group?.length === targets.length &&
        (group.length === 1 || group.every((s, n) => isSame(from[s], to[targets[n]!])))
      )
        for (const [n, at] of targets.entries()) match(group[n]!, at);
    }
    if (remaining.size === 0 || unmatched.size === 0) return indexes;
  }

  const holders = Map.groupBy(
    from.flatMap((element, source) => propertiesOf(element).map(({ text }) => ({ text, source }))),
    ({ text }) => text,
  );
  const pairs = [...unmatched]
    .flatMap((at) => {
      const scores = new Map<number, number>();
      const named = new Set<number>();
      const add = (source: number, score: number): unknown => scores.set(source, (scores.get(source) ?? 0) + score);
      for (const { text, isString } of propertiesOf(to[at])) {
        const group = holders.get(text) ?? [];
        if (group.length <= maxCandidates) for (const { source } of group) add(source, 1);
        if (isString && group.length === 1) named.add(group[0]!.source);
      }
      // A unique string at the same index outweighs a number that happens to equal another element's.
      if (named.has(at)) add(at, 0.5);
      for (const source of sharers(at)) {
        add(source, 0.5);
        named.add(source);
      }
      return Array.from(scores, ([source, score]) => ({ source, at, score, isNamed: named.has(source) }));
    })
    .filter(({ source }) => remaining.has(source));

  const winners = (side: 'source' | 'at'): Set<(typeof pairs)[number]> => {
    const ranked = Map.groupBy(
      pairs.toSorted((a, b) => b.score - a.score),
      (pair) => pair[side],
    );
    return new Set(ranked.values().flatMap(([best, next]) => (best!.score === next?.score ? [] : [best!])));
  };
  // A callback that has moved some elements as they are has removed or added the others, not copied them.
  const keepsPositions = known.every((index, at) => (index ?? at) === at);
  for (const { source, at, isNamed } of winners('source').intersection(winners('at'))) {
    const [old, written] = [from[source] as Properties, to[at]];
    if (own(old, 'id') !== undefined && !isSame(old['id'], own(written, 'id'))) continue;
    const isSimilar = keepsPositions && !Object.keys(old).some((name) => isOtherString(old[name], own(written, name)));
    if (isNamed || isSimilar) match(source, at);
  }
  return indexes;
}

/** Returns the index of the input of each output. A schema can sort or filter an array. */
export function matchOutputs(inputs: readonly unknown[], outputs: readonly unknown[]): Indexes {
  const isComplete = inputs.length === outputs.length;
  if (isComplete && outputs.every((output, at) => agrees(inputs[at], output))) return outputs.map((_, at) => at);
  const indexes = matchElements(inputs, outputs);
  const keepsOrder = isComplete && indexes.every((index, at) => (index ?? at) === at);
  if (keepsOrder) return outputs.map((_, at) => at);
  // Some outputs can equal other inputs by chance, as with 3 and 300 times 100.
  return isComplete && indexes.includes(undefined) ? outputs.map(() => undefined) : indexes;
}

/** Whether the values are equal, apart from the properties that only one of them has. */
function agrees(a: unknown, b: unknown): boolean {
  if (!isObject(a) || !isObject(b)) return a === b;
  if (Array.isArray(b)) return b.every((element, at) => agrees(a[at], element));
  return a === b || Object.keys(b).every((name) => !Object.hasOwn(a, name) || agrees(a[name], b[name]));
}

function isOtherString(old: unknown, written: unknown): boolean {
  return typeof old === 'string' && typeof written === 'string' && old !== written;
}

function propertiesOf(element: unknown): { text: string; isString: boolean }[] {
  const entries = isObject(element) ? Object.entries(element) : [];
  return entries.map((entry) => ({ text: JSON.stringify(entry), isString: typeof entry[1] === 'string' }));
}
