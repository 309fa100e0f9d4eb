import { compareKeys, firstKeyOf, footerBytes, isIntact, keysOf, layoutOf } from './table.js';
import type { Block, TableRange } from './table.js';

/*
 * Tables are checked before LevelDB opens them, because it does not verify their checksums. Corrupt values are caught
 * by our own checksums. However, an unreadable block makes LevelDB reject all writes once it has to compact that block,
 * and out-of-order keys abort the process with a failed assertion on every startup.
 */

/**
 * Returns the offset of the first block that LevelDB must not read, or undefined if there is none. Without `range`,
 * corrupt keys that belong in another table are not detected.
 */
export function findUnreadable(table: Buffer, range?: TableRange): number | undefined {
  const layout = layoutOf(table);
  if (layout === undefined) return Math.max(0, table.length - footerBytes);
  return (unreadable(table, layout.blocks, range)[0] ?? layout.meta.find((place) => !isIntact(table, place)))?.offset;
}

/** The blocks that LevelDB cannot read, or whose keys are out of order. */
export function unreadable(table: Buffer, blocks: readonly Block[], range?: TableRange): Block[] {
  return blocks.filter((block, i) => {
    const [isFirst, isLast] = [i === 0, i === blocks.length - 1];
    // An intact block may be at the wrong offset, and an intact table may have the wrong name. To detect this, compare
    // keys with the index and, at both ends of the table, with the manifest.
    const isEdge = range !== undefined && (isFirst || isLast);
    const keys = isIntact(table, block) && !isEdge ? [firstKeyOf(table, block)] : keysOf(table, block);
    const [first, last] = [keys?.[0], keys?.at(-1)];
    if (first === undefined || last === undefined) return true;
    const follows = isFirst
      ? range === undefined || compareKeys(range.smallest, first) <= 0
      : compareKeys(blocks[i - 1]!.lastKey, first) < 0;
    return !follows || compareKeys(last, isLast && range ? range.largest : block.lastKey) > 0;
  });
}
