/** Replacements for the globals that make code nondeterministic. */
export interface GlobalOverrides {
  /** Returns the time in milliseconds since the Unix epoch. Default: the real clock. */
  readonly now?: () => number;
  /** Returns a random number. Default: the real `Math.random`. */
  readonly random?: () => number;
}

/** Replaces the globals for the whole thread. The returned function restores them. */
export function overrideGlobals({ now, random }: GlobalOverrides): () => void {
  const undo: (() => void)[] = [];
  if (now) undo.push(replace(globalThis, 'Date', dateAt(now)), replace(performance, 'now', now));
  if (random) undo.push(replace(Math, 'random', random));
  return () => undo.forEach((each) => each());
}

function replace(target: object, name: string, value: unknown): () => void {
  const before = Object.getOwnPropertyDescriptor(target, name);
  Object.defineProperty(target, name, { value, configurable: true, writable: true });
  return () => {
    if (before) Object.defineProperty(target, name, before);
    else Reflect.deleteProperty(target, name);
  };
}

/** A `Date` whose current time comes from `now`. */
function dateAt(now: () => number): DateConstructor {
  return new Proxy(Date, {
    get: (target, name, receiver) => (name === 'now' ? now : Reflect.get(target, name, receiver)),
    construct: (target, given, made) => Reflect.construct(target, given.length === 0 ? [now()] : given, made) as Date,
    apply: (target) => new target(now()).toString(),
  });
}
