/**
 * Ends the message of an error that only the rest of the cluster can repair. A node that starts from an older copy of its directory
 * has forgotten what it acknowledged since, and the cluster cannot detect that.
 */
export const restoreAdvice: string =
  'Repair it, or remove the directory and add the node to the cluster anew; never start an older copy of it';
