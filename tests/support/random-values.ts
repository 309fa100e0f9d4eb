/// <reference lib="esnext.temporal" />
// Random values of every type that a definition holds without a codec, and random edits of them.
import { seededRandom } from '@raft/core';
import type { Random } from '@raft/core';

type Fields = Record<string, unknown>;

/** The largest `Date`, in milliseconds. */
const maxTime = 8.64e15;
const texts = ['', 'a', 'b', '0', '7', 'é', '\0', '\0Date', '\u0003', '\ud800', '\ufffd', '5n', 'a/b~1', '2027-01-04'];
const names = [...texts, '__proto__', 'constructor', 'toJSON', '$types', 'length'];
const zones = ['UTC', 'Europe/Paris', 'Africa/Monrovia', 'Australia/Lord_Howe', '-03:30'];
const calendars = ['iso8601', 'iso8601', 'gregory', 'buddhist'];
const units = 'years months weeks days hours minutes seconds milliseconds microseconds nanoseconds'.split(' ');

/** An assignment would treat `__proto__` differently. */
function define(holder: object, name: string, value: unknown): void {
  if (name !== '__proto__') (holder as Fields)[name] = value;
  else Object.defineProperty(holder, name, { value, enumerable: true, writable: true, configurable: true });
}

const compare = (a: unknown, b: unknown): number =>
  Number((a as number) > (b as number)) - Number((a as number) < (b as number));
const nanosecondsOf = (moment: Date | Temporal.Instant): bigint =>
  moment instanceof Date ? BigInt(moment.getTime()) * 1_000_000n : moment.epochNanoseconds;

/** The values that can be compared as parts of one index. */
export interface Order {
  make(): unknown;
  compare(a: never, b: never): number;
}

export class RandomValues {
  readonly #random: Random;

  constructor(seed: number) {
    this.#random = seededRandom(seed);
  }

  below(limit: number): number {
    return Math.floor(this.#random() * limit);
  }

  pick<Item>(items: readonly Item[]): Item {
    return items[this.below(items.length)]!;
  }

  #several<Item>(make: () => Item): Item[] {
    return Array.from({ length: this.below(4) }, make);
  }

  /** Often small, so that values tie or differ only in their last digit. */
  #integer(max: number): number {
    const limit = Math.min(max, this.pick([2, 1000, 2e12, max]));
    return this.below(2 * limit + 1) - limit;
  }

  #number(): number {
    return this.pick([this.#integer(2 ** 52), this.#random() * 10 ** this.#integer(300), -0, 5e-324]);
  }

  #bigint(): bigint {
    return (BigInt(this.#integer(2 ** 52)) << this.pick([0n, 4n, 64n, 300n])) + BigInt(this.below(2));
  }

  /** Large ones are logged as patches. */
  #bytes(): Uint8Array {
    return Uint8Array.from({ length: this.pick([0, 1, 5, 600]) }, () => this.below(256));
  }

  #instant(): Temporal.Instant {
    const nanoseconds = BigInt(this.#integer(maxTime / 2)) * 1_000_000n;
    return new Temporal.Instant(nanoseconds + BigInt(this.pick([0, this.#integer(999_999)])));
  }

  #zoned(): Temporal.ZonedDateTime {
    return this.#instant().toZonedDateTimeISO(this.pick(zones)).withCalendar(this.pick(calendars));
  }

  #duration(): Temporal.Duration {
    const sign = this.pick([1, -1]);
    const fields = units.map((unit) => [unit, sign * this.pick([0, 0, 1, 999, 1000, 86_401])]);
    return Temporal.Duration.from(Object.fromEntries(fields) as { seconds: number });
  }

  get orders(): readonly Order[] {
    const moments = [() => new Date(this.#integer(maxTime)), () => this.#instant(), () => this.#zoned()];
    return [
      { make: () => this.pick(texts) + this.pick(texts), compare },
      { make: () => this.#number(), compare },
      { make: () => this.#bigint(), compare },
      { make: () => this.below(2) === 0, compare },
      { make: () => this.pick(moments)(), compare: (a, b) => compare(nanosecondsOf(a), nanosecondsOf(b)) },
      { make: () => this.#zoned().toPlainDate(), compare: Temporal.PlainDate.compare },
      { make: () => this.#zoned().toPlainDateTime(), compare: Temporal.PlainDateTime.compare },
      { make: () => this.#zoned().toPlainTime(), compare: Temporal.PlainTime.compare },
      { make: () => this.#zoned().toPlainDate().toPlainYearMonth(), compare: Temporal.PlainYearMonth.compare },
    ];
  }

  value(depth: number = 3): unknown {
    const inner = (): unknown => this.value(depth - 1);
    const containers = [
      () => this.#several(inner),
      () => new Set(this.#several(inner)),
      () => new Map(this.#several(() => [inner(), inner()])),
      () => Object.fromEntries(this.#several(() => [this.pick(names), inner()])),
    ];
    const others = [
      () => null,
      () => new Date(this.pick([this.#integer(maxTime), maxTime])),
      () => this.#bytes(),
      () => Buffer.from(this.#bytes()),
      () => this.#duration(),
      () => this.#zoned().toPlainDate().toPlainMonthDay(),
    ];
    if (this.below(4) < depth) return this.pick(containers)();
    return this.below(2) === 0 ? this.pick(others)() : this.pick(this.orders).make();
  }

  /** Changes a container, or something inside it, in place. Equal values get the same edit from the same seed. */
  edit(target: object): void {
    const inner = childrenOf(target).filter(isMutable);
    if (inner.length > 0 && this.below(4) > 0) return this.edit(this.pick(inner));
    const adds = this.below(3) > 0;
    if (target instanceof Date) target.setTime(this.#integer(maxTime));
    else if (target instanceof Uint8Array) target.fill(this.below(256), this.below(target.length));
    else if (Array.isArray(target))
      target.splice(this.below(target.length + 1), this.below(2), ...this.#several(() => this.value(1)));
    else if (target instanceof Map || target instanceof Set) {
      const key: unknown = this.pick([...target.keys(), this.value(1)]);
      // Adding the key again moves it to the end.
      if (this.below(2) === 0) target.delete(key);
      if (adds && target instanceof Set) target.add(key);
      if (adds && target instanceof Map) target.set(key, this.value(1));
    } else {
      const name = this.pick([...Object.keys(target), this.pick(names)]);
      if (adds) define(target, name, this.value(1));
      else delete (target as Fields)[name];
    }
  }
}

const tagOf = (value: object): string => Object.prototype.toString.call(value).slice('[object '.length, -1);
const isMutable = (value: unknown): value is object =>
  typeof value === 'object' && value !== null && !tagOf(value).startsWith('Temporal.');

function childrenOf(value: object): unknown[] {
  if (value instanceof Map) return [...value].flat();
  if (value instanceof Set) return [...value];
  return value instanceof Uint8Array ? [] : Object.values(value);
}

/** Returns JSON that is equal only for values of the same types, contents and order. `toEqual` cannot see into Temporal values. */
export function exactly(value: unknown): unknown {
  if (typeof value !== 'object' || value === null)
    return `${typeof value} ${Object.is(value, -0) ? '-0' : String(value)}`;
  const type = (Object.getPrototypeOf(value) as object).constructor.name;
  if (value instanceof Date) return `${type} ${value.getTime()}`;
  if (value instanceof Uint8Array) return `${type} ${value.toBase64()}`;
  if (value instanceof Temporal.Duration) return `${type} ${units.map((unit) => Reflect.get(value, unit)).join()}`;
  if (!isMutable(value)) return `${type} ${(value as Temporal.PlainDate).toString({ calendarName: 'always' })}`;
  return [type, ...Object.keys(value), ...childrenOf(value).map(exactly)];
}
