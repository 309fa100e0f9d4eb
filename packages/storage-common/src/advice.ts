/**
 * The suffix for error messages about data that can only be restored from the rest of the cluster. A node that starts
 * from an older copy of its directory loses the writes it has acknowledged since, and the cluster cannot detect that.
 */
export const restoreAdvice: string =
  'Repair the data directory, or delete it and add the node to the cluster again; never start the node from an older copy';
