import { escapeControls } from '@raft/core/internal';

/** Long enough for any host name. */
export const maxZoneLength = 255;

/** Returns the reason why this text cannot be the name of a zone, or undefined if it can. */
export function validateZone(zone: string): string | undefined {
  if (zone.length > maxZoneLength) return `must be at most ${maxZoneLength} characters, got ${zone.length}`;
  // Otherwise, a line ending that was read from a file would make one zone count as two.
  if (escapeControls(zone.trim()) === zone) return undefined;
  return `must not have control characters or surrounding spaces, got "${escapeControls(zone)}"`;
}
