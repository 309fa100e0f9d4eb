/** How long a shutdown waits for a step that is instant unless the disk hangs. */
export const diskWaitMs = 3000;
