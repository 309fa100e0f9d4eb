import type { Item } from '../model.js';

/** Checks the keys of the pairs that `split` has returned, and sorts them. `where` completes the error messages. */
export function itemsOf(pairs: Iterable<unknown>, where: string): Item[] {
  const items = Array.from(pairs, (pair): Item => {
    const [key, state]: readonly unknown[] = Array.isArray(pair) ? pair : [];
    if (typeof key !== 'string') throw new Error(`split must return [key, state] pairs whose keys are strings${where}`);
    return { key, state };
  });
  items.sort((a, b) => (a.key < b.key ? -1 : 1));
  const duplicate = items.find(({ key }, position) => key === items[position + 1]?.key);
  if (duplicate !== undefined) throw new Error(`split returned the key ${JSON.stringify(duplicate.key)} twice${where}`);
  return items;
}
