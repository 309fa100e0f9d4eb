// Each realm has separate built-in classes. Jest runs tests and libraries in a new realm, but `structuredClone`,
// `response.json()` and the modules of Node.js return objects of the main realm, which fail `instanceof` there.

const builtInNames = new WeakMap<object, string>();

/** Returns the name of the built-in class, of any realm, that has this prototype, or '' if there is none. */
export function builtInNameOf(prototype: object): string {
  let name = builtInNames.get(prototype);
  if (name !== undefined) return name;
  const type: unknown = Reflect.getOwnPropertyDescriptor(prototype, 'constructor')?.value;
  // Read the source text, because any class can have the name or the string tag of a built-in one.
  const source = typeof type === 'function' && type.prototype === prototype ? String(type) : '';
  name = /^function (\w+)\(\) \{\s*\[native code]\s*}$/.exec(source)?.[1] ?? '';
  builtInNames.set(prototype, name);
  return name;
}

function isForeign(value: unknown, local: object): boolean {
  if (typeof value !== 'object' || value === null || value instanceof Object) return false;
  let each = Reflect.getPrototypeOf(value);
  if (each === null) return false;
  // Fake timers replace a built-in class with a subclass, and a polyfill replaces it with an unrelated class.
  const name = builtInNameOf(local) || builtInNameOf(Reflect.getPrototypeOf(local)!);
  if (name === '' || name === 'Object') return false;
  while (each !== null && builtInNameOf(each) !== name) each = Reflect.getPrototypeOf(each);
  return each !== null;
}

/** Like `instanceof` for a built-in class, but also accepts instances from other realms. */
export function isInstance<T extends object>(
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
