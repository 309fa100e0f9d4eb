// V8 allocates accessors in the old generation. If they closed over their values, each of those would survive until the next full
// garbage collection, which costs almost as much as the copy that the accessor saves. So the values hang on the object itself.
const SOURCES = Symbol('lazy properties');

interface Holder {
  [SOURCES]?: Map<string, () => unknown>;
}

/** Replaces a property with one that calls `create` when it is first read. It can still be assigned. */
export function defineLazily(object: object, key: string, create: () => unknown): void {
  if (!Object.hasOwn(object, SOURCES)) Object.defineProperty(object, SOURCES, { value: new Map() });
  (object as Holder)[SOURCES]!.set(key, create);
  Object.defineProperty(object, key, accessorsOf(key));
}

const accessorsOf = (key: string): PropertyDescriptor => ({
  get(this: Holder) {
    const value = this[SOURCES]!.get(key)!();
    this[SOURCES]!.set(key, () => value);
    return value;
  },
  set(this: Holder, value: unknown) {
    this[SOURCES]!.set(key, () => value);
  },
});
