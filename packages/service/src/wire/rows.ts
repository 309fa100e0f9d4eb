/** The `range` of a RowsRequest. */
export interface RowRange {
  readonly from?: string | undefined;
  readonly index?: string | undefined;
  readonly match?: readonly unknown[] | undefined;
  readonly after?: string | undefined;
}
