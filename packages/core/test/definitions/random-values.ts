import * as fc from 'fast-check';
import { decodeJson, encodeJson } from '../../src/serializer/json.js';

export function objectsOf(value: unknown, found = new Set<object>()): Set<object> {
  if (typeof value !== 'object' || value === null || found.has(value)) return found;
  found.add(value);
  const children = value instanceof Map ? [...value].flat() : value instanceof Set ? [...value] : Object.values(value);
  for (const child of children) objectsOf(child, found);
  return found;
}

const ordinary = { configurable: true, enumerable: true, writable: true, value: 1 };
const put = (target: object, value: unknown, key: PropertyKey = 0) =>
  Reflect.defineProperty(target, key, { ...ordinary, value });
const memory = new Uint8Array(8);

type Twist = (target: object, other: object) => unknown;

/** Each gives an object a detail that needs a mark, or that cannot be encoded. */
export const twists: Twist[] = [
  (target, other) => put(target, other),
  (target, other) => put(target, other),
  Object.freeze,
  Object.seal,
  Object.preventExtensions,
  ...['\0#0', -0, Symbol.iterator, Date, /a/, Buffer.alloc(1), [memory, memory.subarray(1)], new Uint8Array(2)].map(
    (value) => (target: object) => put(target, value),
  ),
  ...['__proto__', 'toJSON', Symbol.species].map((key) => (target: object) => put(target, undefined, key)),
  ...['configurable', 'enumerable', 'writable'].map(
    (name) => (target: object) => Reflect.defineProperty(target, 0, { ...ordinary, [name]: false }),
  ),
  ...['get', 'set'].map(
    (name) => (target: object) => Reflect.defineProperty(target, 0, { enumerable: true, [name]() {} }),
  ),
  (target) => Reflect.defineProperty(target, 'length', { writable: false }),
  (target) => Reflect.setPrototypeOf(target, {}),
  ...['__proto__', 'constructor', '\udc00"\\', Symbol.species].map(
    (key) => (target: object) => put(target, { a: '\ud800' }, key),
  ),
  (target) => Reflect.defineProperty(target, 'hidden', { value: 1 }),
  (target) => Reflect.setPrototypeOf(target, Object.create(Array.prototype, { toJSON: { value: () => 1 } })),
];

export const trees: fc.Arbitrary<unknown> = fc.boolean().chain((more) =>
  fc.anything({
    maxDepth: 4,
    maxKeys: 4,
    stringUnit: more ? 'binary' : 'binary-ascii',
    withNullPrototype: true,
    withSparseArray: true,
    withMap: more,
    withSet: more,
    withDate: more,
    withBigInt: more,
  }),
);

type Edit = [twist: Twist, at: number, other: number];

export const edits: fc.Arbitrary<Edit[]> = fc.array(fc.tuple(fc.constantFrom(...twists), fc.nat(), fc.nat()), {
  maxLength: 3,
});

/** Returns a new array that contains an edited copy of the tree. */
export function edited(tree: unknown, changes: readonly Edit[]): unknown[] {
  const root = decodeJson(encodeJson([tree], 'tree', 'state', true)) as unknown[];
  const objects = [...objectsOf(root)];
  for (const [twist, at, other] of changes) twist(objects[at % objects.length]!, objects[other % objects.length]!);
  return root;
}
