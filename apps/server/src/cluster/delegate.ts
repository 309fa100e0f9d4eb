/** Delegates to `target`, except for the methods overridden in `own`. Optional methods stay optional. */
export function delegate<T extends object>(target: T, own: Partial<T>): T {
  const rest = new Proxy(
    {},
    {
      get(_, name) {
        const value: unknown = Reflect.get(target, name);
        // Bind to the target, because methods that use private fields need the original `this`.
        return typeof value === 'function' ? (value.bind(target) as unknown) : value;
      },
    },
  );
  return Object.setPrototypeOf({ ...own }, rest) as T;
}
