/** Returns an object that does what `target` does, except for the methods in `own`. Optional methods stay optional. */
export function delegate<T extends object>(target: T, own: Partial<T>): T {
  const rest = new Proxy(
    {},
    {
      get(_, name) {
        const value: unknown = Reflect.get(target, name);
        // Methods with private fields work on their own object alone.
        return typeof value === 'function' ? (value.bind(target) as unknown) : value;
      },
    },
  );
  return Object.setPrototypeOf({ ...own }, rest) as T;
}
