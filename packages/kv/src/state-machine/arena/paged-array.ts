const pageBits = 14;
const pageLength = 1 << pageBits;

/** A growable array of 32-bit integers. It grows by one page of 64 KiB at a time, so it never copies more than that. */
export class PagedArray {
  readonly #pages: Int32Array[] = [];
  #capacity = 0;

  get allocatedBytes(): number {
    return 4 * this.#capacity;
  }

  get(index: number): number {
    return this.#pages[index >>> pageBits]![index & (pageLength - 1)]!;
  }

  set(index: number, value: number): void {
    this.#pages[index >>> pageBits]![index & (pageLength - 1)] = value;
  }

  /** Makes the indexes below `length` valid. New elements are 0. */
  reserve(length: number): void {
    while (this.#capacity < length) {
      if (this.#capacity >= pageLength) {
        this.#pages.push(new Int32Array(pageLength));
        this.#capacity += pageLength;
      } else {
        // The first page starts small and doubles, because a process may have thousands of small stores.
        this.#capacity = Math.max(16, 2 * this.#capacity);
        const page = new Int32Array(this.#capacity);
        page.set(this.#pages[0] ?? []);
        this.#pages[0] = page;
      }
    }
  }
}
