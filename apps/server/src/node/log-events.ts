/**
 * The stable names of events, each with the beginnings of its messages; `*` is a word. The libraries log sentences, which
 * may be reworded: a test finds each beginning in the sources.
 */
export const logEvents: Readonly<Record<string, readonly string[]>> = {
  starting: ['starting, '],
  up: ['up, '],
  replaying: ['not ready yet: '],
  ready: ['ready: '],
  stopping: ['stopping: '],
  role: ['* in term *: '],
  no_leader: ['no leader is elected: '],
  configured: ['configured until the next start'],
  removed: ['entry * removed this node'],
  peer_connected: ['connected to peer '],
  peer_unreachable: ['cannot reach', 'lost the connection to', 'refused by'],
  peer_moved: ['node * has moved from '],
  peer_wiped: ['node * has lost what its storage held'],
  snapshot: ['snapshot *'],
  disk_full: ['the disk is full: '],
  disk_free: ['the disk has room again'],
  disk_slow: ['the disk is slow or the processor is busy: '],
  disk_fast: ['writes are fast enough again'],
  log_dropped: ['log lines were dropped'],
};

const patterns = Object.entries(logEvents).map(([event, beginnings]) => ({
  event,
  pattern: new RegExp(`^(${beginnings.join('|').replaceAll('*', String.raw`\S+`)})`),
}));

/** Undefined for a message that has no name. */
export function eventOf(message: string): string | undefined {
  return patterns.find(({ pattern }) => pattern.test(message))?.event;
}
