/** The result of `statfs`. Block counts are in units of `frsize`, which older runtimes do not report. */
export interface BlockCounts {
  readonly bavail: number;
  readonly blocks: number;
  readonly bsize: number;
  readonly frsize?: number | undefined;
}

/** Returns undefined for an impossible result, which must not pass for a full disk. FUSE often reports no blocks. */
export function availableBytes({ bavail, blocks, bsize, frsize }: BlockCounts): number | undefined {
  const unit = frsize || bsize;
  return unit > 0 && blocks > 0 && bavail >= 0 && bavail <= blocks ? bavail * unit : undefined;
}
