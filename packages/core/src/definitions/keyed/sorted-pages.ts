const MAX_PAGE_ITEMS = 256;

/** A string is its own key. Only a subclass can tell the key of a number, or of an item with an id. */
type Keyed = string | number | { readonly key: string } | { readonly id: number };

const keyOf = (item: Keyed): string => (typeof item === 'string' ? item : (item as { key: string }).key);

/** The position that a key has, or would have. */
export interface Place<Item> {
  readonly page: number;
  readonly items: readonly Item[];
  readonly at: number;
  readonly isFound: boolean;
}

/** A function stands for a page that is shared, and may still have to be converted. A write replaces it with a copy. */
type Page<Item> = Item[] | (() => readonly Item[]);

const itemsOf = <Item>(page: Page<Item>): readonly Item[] => (typeof page === 'function' ? page() : page);

/**
 * Items in key order, in sorted pages. A `Map` would block the event loop to rehash or sort a million keys. Pages are
 * copy-on-write, so a copy of all items costs only a list of their pages.
 */
export class SortedPages<Item extends Keyed> {
  #pages: Page<Item>[] = [];
  /** For each page but the first, a key that separates it from the previous one. Searching these touches little memory. */
  #bounds: string[] = [];

  /** Takes the items in key order. Adding or deleting items in either collection does not affect the other. */
  constructor(items: readonly Item[] | SortedPages<Item> = []) {
    if (items instanceof SortedPages) {
      items.#pages = items.#pages.map(shared);
      [this.#pages, this.#bounds] = [items.#pages.slice(), items.#bounds.slice()];
      return;
    }
    // Not only an array gets here, but also the pages of a `previous` from another copy of this package.
    const all = [...items.values()];
    for (let at = 0; at < all.length; at += MAX_PAGE_ITEMS) {
      this.#pages.push(all.slice(at, at + MAX_PAGE_ITEMS));
      if (at > 0) this.#bounds.push(keyOf(all[at]!));
    }
  }

  /** Returns a copy that converts each page when it is first used. `convert` may leave items out, but not change their keys. */
  converted<Other extends Keyed>(convert: (items: readonly Item[]) => readonly Other[]): SortedPages<Other> {
    const [source, result] = [new SortedPages(this), new SortedPages<Other>()];
    result.#pages = source.#pages.map((page) => lazily(page, convert));
    result.#bounds = source.#bounds;
    return result;
  }

  protected get pageCount(): number {
    return this.#pages.length;
  }

  // A subclass overrides these four if its pages hold the keys in another form.

  protected keyAt(items: readonly Item[], at: number): string {
    return keyOf(items[at]!);
  }

  protected isBelow(items: readonly Item[], at: number, key: string): boolean {
    return keyOf(items[at]!) < key;
  }

  protected slice(items: readonly Item[], from: number, to: number): Item[] {
    return items.slice(from, to);
  }

  /**
   * Returns the key's position in a page, or `~position` if the key is missing. `low` and `high` are the page's bounds, or empty at
   * the ends.
   */
  protected search(items: readonly Item[], key: string, _low: string, _high: string): number {
    let at = 0;
    // This tries the end first, because a snapshot has its keys in order.
    for (let end = items.length, middle = end - 1; at < end; middle = (at + end) >>> 1) {
      if (keyOf(items[middle]!) < key) at = middle + 1;
      else end = middle;
    }
    return at < items.length && keyOf(items[at]!) === key ? at : ~at;
  }

  get(key: string): Item | undefined {
    const { items, at, isFound } = this.locate(key);
    return isFound ? items[at] : undefined;
  }

  /** Counts the items of a range by adding up its pages. */
  count(low: string, high: string): number {
    const [first, last] = [this.locate(low), this.locate(high)];
    return this.#pages
      .slice(first.page, last.page)
      .reduce((sum, page) => sum + itemsOf(page).length, last.at - first.at);
  }

  /** Replaces an item that has the same key. Returns true if there was none. */
  add(item: Item): boolean {
    return this.addAt(this.locate(keyOf(item)), item);
  }

  protected addAt({ page, at, isFound }: Place<Item>, item: Item): boolean {
    const grown = this.writable(page);
    if (isFound || at === grown.length) grown[at] = item;
    else grown.splice(at, 0, item);
    if (grown.length <= MAX_PAGE_ITEMS) return !isFound;
    const middle = MAX_PAGE_ITEMS / 2;
    this.#pages.splice(page, 1, this.slice(grown, 0, middle), this.slice(grown, middle, grown.length));
    this.#bounds.splice(page, 0, this.keyAt(grown, middle));
    return true;
  }

  delete(key: string): boolean {
    const { page, items, at, isFound } = this.locate(key);
    if (!isFound) return false;
    if (items.length === 1) {
      this.#pages.splice(page, 1);
      this.#bounds.splice(Math.max(0, page - 1), 1);
    } else this.writable(page).splice(at, 1);
    return true;
  }

  /** The items from `low` up to, but not including, `high`. They must not change meanwhile. */
  range(low: string, high: string | undefined, reverse: boolean = false): Generator<Item> {
    return this.walk(low, high, reverse, itemAt);
  }

  /** The items from `low` on, a page at a time, which is several times faster than `range`. */
  *pagesFrom(low: string): Generator<readonly Item[]> {
    const { page, items, at } = this.locate(low);
    yield this.slice(items, at, items.length);
    for (let next = page + 1; next < this.#pages.length; next++) yield itemsOf(this.#pages[next]!);
  }

  /** Like `range`, but yields the results of `read`. */
  protected *walk<Result>(
    low: string,
    high: string | undefined,
    reverse: boolean,
    read: (items: readonly Item[], at: number) => Result,
  ): Generator<Result> {
    const step = reverse ? -1 : 1;
    let { page, items, at } = this.locate(reverse ? high! : low);
    if (reverse) at--;
    for (;;) {
      for (; at >= 0 && at < items.length; at += step) {
        if (reverse ? this.isBelow(items, at, low) : high !== undefined && !this.isBelow(items, at, high)) return;
        yield read(items, at);
      }
      // The pages of a dropped table convert to nothing, so only their bounds keep a range from walking through them all.
      const bound = this.#bounds[reverse ? page - 1 : page];
      if (bound === undefined || (reverse ? bound <= low : high !== undefined && bound >= high)) return;
      items = itemsOf(this.#pages[(page += step)]!);
      at = reverse ? items.length - 1 : 0;
    }
  }

  /** The items that exist at this call. */
  values(): Generator<Item> {
    return flattened(this.pages());
  }

  /** The pages that exist at this call. */
  protected pages(): Generator<readonly Item[]> {
    return consumed(new SortedPages(this).#pages);
  }

  protected writable(at: number): Item[] {
    const page = this.#pages[at] ?? [];
    return (this.#pages[at] = typeof page === 'function' ? this.slice(page(), 0, page().length) : page);
  }

  protected locate(key: string): Place<Item> {
    const page = pageOf(this.#bounds, key);
    const items = itemsOf(this.#pages[page] ?? []);
    const bounds = this.#bounds;
    const at = this.search(items, key, page > 0 ? bounds[page - 1]! : '', page < bounds.length ? bounds[page]! : '');
    return { page, items, at: at < 0 ? ~at : at, isFound: at >= 0 };
  }
}

const itemAt = <Item>(items: readonly Item[], at: number): Item => items[at]!;

/** Frees each page after its use, because a converted page or the old version of a written one may have no other owner. */
function* consumed<Item>(pages: Page<Item>[]): Generator<readonly Item[]> {
  pages.reverse();
  while (pages.length > 0) yield itemsOf(pages.pop()!);
}

function* flattened<Item>(pages: Iterable<readonly Item[]>): Generator<Item> {
  for (const page of pages) yield* page;
}

const shared = <Item>(page: Page<Item>): Page<Item> => (typeof page === 'function' ? page : () => page);

/** Converts only once, because a scan recognizes an item by its identity. The source can then be freed. */
function lazily<Item, Other>(
  source: Page<Item> | undefined,
  convert: (items: readonly Item[]) => readonly Other[],
): Page<Other> {
  let items: readonly Other[];
  return () => {
    if (source !== undefined) items = convert(itemsOf(source));
    source = undefined;
    return items;
  };
}

/** The number of the page for a key, given the lowest possible key of each page but the first. */
export function pageOf(bounds: readonly string[], key: string): number {
  let low = 0;
  // This tries the end first, because a snapshot has its keys in order.
  for (let high = bounds.length, middle = high - 1; low < high; middle = (low + high) >>> 1) {
    if (bounds[middle]! <= key) low = middle + 1;
    else high = middle;
  }
  return low;
}
