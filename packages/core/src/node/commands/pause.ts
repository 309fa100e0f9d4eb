import { timeOf } from '../../consensus/extensions/safety/log-time.js';
import { switchKindOf } from '../../consensus/extensions/safety/version-switch.js';
import { EntryType } from '../../types.js';
import type { Entry } from '../../types.js';
import { commandOf } from '../sessions/entries.js';

/** A time during which the state is being read, and should not change. */
export interface Pause {
  readonly ended: Promise<unknown>;
  /**
   * Set if the application's code is reading: pending queries, the callers of finished ones, a snapshot or digest, or
   * one of those that is itself waiting for a definition to encode its state.
   */
  readonly waitsFor?: 'queries' | 'results' | 'snapshot' | 'encoding';
  /** Called when a batch begins to wait. The batch then awaits the result instead of `ended`. */
  begin?(): Promise<unknown>;
  /** Whether an encoded command has to wait. */
  holds(command: Uint8Array): boolean;
}

export function isHeld(pause: Pause, entry: Entry): boolean {
  const command = commandOf(entry);
  if (command !== undefined) return pause.holds(command);
  if (pause.waitsFor === undefined) return switchKindOf(entry) !== undefined;
  // A configuration can call `upgraded`, and a wrapper can read its definition's time late.
  return entry.type === EntryType.configuration || timeOf(entry) !== undefined;
}

export function endBeforeHeld(batch: readonly Entry[], pause: Pause | undefined): readonly Entry[] {
  const position = pause === undefined ? -1 : batch.findIndex((entry) => isHeld(pause, entry));
  return position < 0 ? batch : batch.slice(0, position);
}
