/** The warnings that healthy nodes log when their machine stalls: a write is slow, or a call or an election is retried. */
export const slowMachineEvents: ReadonlySet<string | undefined> = new Set([
  'disk_slow',
  'apply_stalled',
  'event_loop_blocked',
  'slow_call',
  'no_leader',
  'lock_retry',
  'expiry_retry',
  'keep_alive_failed',
  'membership_retry',
]);
