/**
 * The suffix for error messages about data that can only be restored from the rest of the cluster. A node that starts
 * from an older copy of its directory loses the writes it has acknowledged since, and the cluster cannot detect that.
 */
export const restoreAdvice: string =
  'Repair it, or remove the directory and add the node to the cluster anew; never start an older copy of it';
