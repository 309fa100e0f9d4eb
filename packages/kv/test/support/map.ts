import type { Metadata } from '../../src/state-machine/arena/record.js';
import { KvMap, pairOf } from '../../src/state-machine/map.js';

export const numbered = (n: number): string => String(n).padStart(16, '0');

/** Returns a function that draws integers below its argument. */
export function generator(seed: number): (bound: number) => number {
  let state = seed;
  return (bound) => {
    state = (Math.imul(state, 1_664_525) + 1_013_904_223) >>> 0;
    return Math.floor((state / 2 ** 32) * bound);
  };
}

export class Writer {
  readonly map: KvMap;
  revision = 0;

  constructor(map: KvMap = new KvMap()) {
    this.map = map;
  }

  set(key: string, value: string, extra: Partial<Metadata> = {}): Metadata {
    const metadata = { revision: ++this.revision, createRevision: 1, version: 1, lease: 0, ...extra };
    const stored = this.map.get(key);
    if (stored === undefined) this.map.add(pairOf(key, value), metadata);
    else this.map.replace(stored, pairOf(key, value), metadata);
    return metadata;
  }

  delete(key: string): void {
    const stored = this.map.get(key);
    if (stored !== undefined) this.map.delete(stored);
  }
}

export function filled(count: number, valueBytes = 100): Writer {
  const writer = new Writer();
  for (let n = 0; n < count; n++) writer.set(numbered(n), 'v'.repeat(valueBytes));
  return writer;
}
