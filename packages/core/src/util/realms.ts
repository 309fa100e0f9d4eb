// Each realm has separate built-in classes. Jest runs tests and libraries in a new realm, but `structuredClone`,
// `response.json()` and the modules of Node.js return objects of the main realm, which fail `instanceof` there.

/** The name of the built-in class that each prototype from another realm belongs to, or '' if it is not built in. */
const builtInNames = new WeakMap<object, string>();

/** Like `Object.getPrototypeOf`, but replaces a built-in prototype of another realm with its local counterpart. */
export function prototypeOf(value: object): object | null {
  const prototype = Object.getPrototypeOf(value) as object | null;
  if (prototype === null || prototype === Object.prototype || prototype instanceof Object) return prototype;
  let name = builtInNames.get(prototype);
  if (name === undefined) builtInNames.set(prototype, (name = builtInNameOf(prototype)));
  return (Reflect.get(globalThis, name) as { prototype?: object } | undefined)?.prototype ?? prototype;
}

/** Reads the source text of the constructor, because any class can have the name or the string tag of a built-in one. */
function builtInNameOf(prototype: object): string {
  const type: unknown = Reflect.getOwnPropertyDescriptor(prototype, 'constructor')?.value;
  if (typeof type !== 'function' || type.prototype !== prototype) return '';
  return /^function (\w+)\(\) \{\s*\[native code]\s*}$/.exec(Function.prototype.toString.call(type))?.[1] ?? '';
}

function isForeign(value: unknown, prototype: unknown): boolean {
  if (typeof value !== 'object' || value === null || value instanceof Object) return false;
  let each = prototypeOf(value);
  while (each !== null && each !== prototype) each = prototypeOf(each);
  return each !== null;
}

/** Like `instanceof` for a built-in class, but also accepts instances from other realms. */
export function isInstance<T>(
  value: unknown,
  type: { readonly prototype: T; [Symbol.hasInstance](value: unknown): boolean },
): value is T {
  return value instanceof type || isForeign(value, type.prototype);
}

// These run for every command or query, and `instanceof` is much faster with a constant class.

export function isBytes(value: unknown): value is Uint8Array {
  return value instanceof Uint8Array || isForeign(value, Uint8Array.prototype);
}

export function isCollection(value: unknown): value is Map<unknown, unknown> | Set<unknown> {
  if (value instanceof Object) return value instanceof Map || value instanceof Set;
  return isInstance(value, Map) || isInstance(value, Set);
}

export function isError(value: unknown): value is Error {
  return value instanceof Error || isForeign(value, Error.prototype);
}
