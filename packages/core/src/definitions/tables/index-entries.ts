import { pageOf } from '../keyed/sorted-pages.js';
import { PositionPage } from './position-page.js';

/** A write moves half a page on average. Only a page with a few long positions is larger. */
const MAX_PAGE_BYTES = 8192;

/**
 * The positions of an index, in sorted pages of bytes. As strings, a million of them would need twice the memory, and V8 lets its
 * heap grow to several times its contents.
 */
export class IndexEntries {
  readonly #pages = [new PositionPage()];
  /** For each page but the first, a position that separates it from the previous one. */
  readonly #bounds: string[] = [];
  /** The page of the last `add`. An import or a build often adds the next position there too. */
  #recent = 0;

  add(position: string): void {
    const bounds = this.#bounds;
    let number = this.#recent;
    const isRecent =
      number <= bounds.length &&
      (number === 0 || bounds[number - 1]! <= position) &&
      (number === bounds.length || position < bounds[number]!);
    if (!isRecent) this.#recent = number = pageOf(bounds, position);
    const page = this.#pages[number]!;
    const at = page.add(position);
    const { count, size } = page;
    if (size <= MAX_PAGE_BYTES || count === 1) return;
    // If positions arrive in order, the other half never grows again.
    const middle = count >> 1;
    const spare = 0.6 * MAX_PAGE_BYTES;
    const halves = [page.slice(0, middle, at < middle ? spare : 0), page.slice(middle, count, at < middle ? 0 : spare)];
    this.#pages.splice(number, 1, ...halves);
    bounds.splice(number, 0, page.positionAt(middle));
  }

  delete(position: string): boolean {
    const number = pageOf(this.#bounds, position);
    const page = this.#pages[number]!;
    if (!page.delete(position)) return false;
    // The page has held a long position.
    if (page.capacity > 2 * Math.max(page.size, MAX_PAGE_BYTES)) this.#pages[number] = page.slice(0, page.count, 0);
    if (page.size > MAX_PAGE_BYTES / 4 || this.#bounds.length === 0) return true;
    const first = Math.max(0, number - 1);
    const [left, right] = [this.#pages[first]!, this.#pages[first + 1]!];
    if (page.count === 0) this.#pages.splice(number, 1);
    else if (left.size + right.size > MAX_PAGE_BYTES / 2) return true;
    else this.#pages.splice(first, 2, left.slice(0, left.count, right.size).append(right));
    this.#bounds.splice(first, 1);
    return true;
  }

  /** Counts the positions of a range by adding up its pages. */
  count(low: string, high: string): number {
    const [first, last] = [this.#locate(low), this.#locate(high)];
    return this.#pages.slice(first.number, last.number).reduce((sum, page) => sum + page.count, last.at - first.at);
  }

  /** The positions from `low` up to, but not including, `high`. They must not change meanwhile. */
  *range(low: string, high: string, reverse: boolean = false): Generator<string> {
    const step = reverse ? -1 : 1;
    let { number, at } = this.#locate(reverse ? high : low);
    if (reverse) at--;
    for (let page = this.#pages[number]; page !== undefined;) {
      for (; at >= 0 && at < page.count; at += step) {
        const position = page.positionAt(at);
        if (reverse ? position < low : position >= high) return;
        yield position;
      }
      page = this.#pages[(number += step)];
      at = reverse ? (page?.count ?? 0) - 1 : 0;
    }
  }

  /** Finds the page and the index that a position has, or would have. */
  #locate(position: string): { number: number; at: number } {
    const number = pageOf(this.#bounds, position);
    const at = this.#pages[number]!.search(position);
    return { number, at: at < 0 ? ~at : at };
  }
}
