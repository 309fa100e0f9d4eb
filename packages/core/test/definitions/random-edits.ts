import { seededRandom } from '../../src/index.js';
import type { State } from './support.js';

/** What a definition and its codec can store, besides trees of JSON values. */
export interface Features {
  /** Shared references, and the primitive values that JSON lacks. */
  readonly graphs: boolean;
  readonly cycles: boolean;
  /** Frozen objects, and those without a prototype. */
  readonly attributes: boolean;
  readonly collections: boolean;
}

export function dice(seed: number) {
  const random = seededRandom(seed);
  const below = (limit: number): number => Math.floor(random() * limit);
  return { below, pick: <Item>(items: readonly Item[]): Item => items[below(items.length)]! };
}

const isObject = (value: unknown): value is State => typeof value === 'object' && value !== null;

function childrenOf(value: object): unknown[] {
  if (value instanceof Map) return [...value].flat();
  return value instanceof Set ? [...value] : Object.values(value);
}

export function objectsIn(root: State): State[] {
  const found = new Set([root]);
  for (const each of found) for (const child of childrenOf(each)) if (isObject(child)) found.add(child);
  return [...found];
}

/** Shows everything that a query can observe, including the order of keys and which objects are shared. It uses no codec. */
export function describeValue(root: State): string {
  const objects = objectsIn(root);
  function word(value: unknown): string {
    if (isObject(value)) return `#${objects.indexOf(value)}`;
    if (typeof value === 'string') return JSON.stringify(value);
    return Object.is(value, -0) ? '-0' : `${typeof value} ${String(value)}`;
  }
  const kindOf = (value: State): string =>
    value instanceof Date ? `Date ${value.getTime()}` : String(Object.getPrototypeOf(value)?.constructor.name);
  return objects
    .map((each) => [kindOf(each), ...[...Object.keys(each), ...childrenOf(each)].map(word)].join())
    .join('\n');
}

/** The long piece makes patches copy, and the others test their boundaries. */
const pieces = ['😀', '😁', '\ud83d', 'a\0#1', '\x01', '"', '\\', '\ufeff', 'é', 'a sentence that recurs. '.repeat(6)];

/** Makes a few changes in place, which depend only on the value and the seed. */
export function editValue(root: State, seed: number, { graphs, cycles, attributes, collections }: Features): void {
  const { below, pick } = dice(seed);
  const text = (): string => Array.from({ length: below(8) }, () => pick(pieces)).join('');
  for (let left = 1 + below(5); left > 0; left--) {
    const objects = objectsIn(root);
    const makers: (() => unknown)[] = [text, () => below(1000), () => ({ n: below(9), text: text() }), () => [text()]];
    makers.push(() => pick([null, true, 0.5]));
    if (graphs)
      makers.push(
        () => pick(objects),
        () => pick([-0, Number.NaN, undefined, `\0${text()}`]),
      );
    if (attributes) makers.push(() => pick([Object.create(null), Object.freeze({ text: text() })]));
    if (collections)
      makers.push(
        () => pick([new Map(), new Set()]),
        () => pick([new Date(below(1e6)), BigInt(below(9))]),
      );
    const [target, value] = [pick(objects), pick(makers)()];
    const removes = below(objects.length > 40 ? 2 : 8) === 0;
    if (Object.isFrozen(target) || target instanceof Date) continue;
    if (!cycles && isObject(value) && objectsIn(value).includes(target)) continue;
    if (target instanceof Map || target instanceof Set) {
      if (removes) target.delete([...target.keys()][0]);
      else if (target instanceof Set) target.add(value);
      else target.set(pick([1, 'key', value]), value);
    } else if (Array.isArray(target)) {
      if (removes) target.splice(below(3), 1);
      else if (below(4) === 0) target.reverse();
      else target.splice(below(4), 0, value);
    } else if (removes) delete target[pick(Object.keys(target))];
    else target[pick(['x', 'y', '7', '2', '\0k', `k${below(20)}`])] = value;
  }
}
