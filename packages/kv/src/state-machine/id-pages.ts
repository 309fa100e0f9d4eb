import type { LogIndex } from '@raft/core';
import { SortedPages } from '@raft/core/internal';

const float = new DataView(new ArrayBuffer(8));
const byte = (at: number): number => float.getUint8(at);

/** Returns a binary string of eight bytes that sorts like the id. A positive double sorts like its big-endian bytes. */
export function idKey(id: LogIndex): string {
  float.setFloat64(0, id);
  return String.fromCharCode(byte(0), byte(1), byte(2), byte(3), byte(4), byte(5), byte(6), byte(7));
}

/** Items whose key is the {@link idKey} of their id. They do not store it, because numbers are smaller and faster to compare. */
export class IdPages<Item extends { readonly id: LogIndex }> extends SortedPages<Item> {
  override add(item: Item): boolean {
    return this.addAt(this.locate(idKey(item.id)), item);
  }

  protected override keyAt(items: readonly Item[], at: number): string {
    return idKey(items[at]!.id);
  }

  protected override isBelow(items: readonly Item[], at: number, key: string): boolean {
    return this.keyAt(items, at) < key;
  }

  protected override search(items: readonly Item[], key: string): number {
    for (let at = 0; at < key.length; at++) float.setUint8(at, key.charCodeAt(at));
    const id = float.getFloat64(0);
    let at = 0;
    for (let end = items.length; at < end;) {
      const middle = (at + end) >>> 1;
      if (items[middle]!.id < id) at = middle + 1;
      else end = middle;
    }
    return at < items.length && items[at]!.id === id ? at : ~at;
  }
}
