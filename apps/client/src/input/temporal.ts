import { attempt } from '@raft/core/internal';

interface TemporalClass {
  from(value: unknown): { toString(): string };
  readonly prototype: object;
}

/** By names such as `Temporal.Instant`. Some builds of Node.js lack Temporal. */
export const temporalClasses: ReadonlyMap<string, TemporalClass> = new Map(
  Object.entries(Object.getOwnPropertyDescriptors(Object(Reflect.get(globalThis, 'Temporal'))))
    .filter(([, { value }]) => typeof value === 'function')
    .map(([name, { value }]) => [`Temporal.${name}`, value as TemporalClass]),
);

/** Returns undefined unless the value holds everything that the JSON says. Only a `Duration` can be an object. */
export function parseTemporal(type: string, json: unknown): unknown {
  const value = attempt(() => temporalClasses.get(type)!.from(json));
  if (value === undefined) return undefined;
  if (typeof json !== 'string')
    return type === 'Temporal.Duration' && Object.keys(json as object).every((unit) => unit in value)
      ? value
      : undefined;
  // `from` silently drops what a plain type lacks, such as the time of a date, or an offset.
  const written = json.replace(' ', 'T').replace(/(\.\d*[1-9])0+$|\.0+$/, '$1');
  return !type.startsWith('Temporal.Plain') || value.toString().startsWith(written) ? value : undefined;
}
