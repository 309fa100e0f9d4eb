/** Lets `snapshots/taking/policy.ts` weigh the cost of an early snapshot against the replay that it saves. */
export interface SnapshotCosts {
  /**
   * A running count of the work that a replay would repeat, which the number of entries does not show. The unit is one write of a
   * table's row. A patch of any other state copies all of it, so it counts in proportion to that size. A restore or a
   * migration may restart the count.
   */
  writes(): number;
  /**
   * Whether a snapshot is now taken in slices, and mostly copies data that is already encoded. That is true of tables, but
   * may not be of an earlier version of the same definition.
   */
  isCheap?(): boolean;
  /** The size of the data that even a cheap snapshot has to encode again, such as large rows. It may be outdated. */
  reencodedBytes?(): number;
}
