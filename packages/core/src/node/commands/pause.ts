import { switchKindOf } from '../../consensus/extensions/version-switch.js';
import type { Entry } from '../../types.js';
import { commandOf } from '../sessions/entries.js';

/** A time during which the state is being encoded, and should not change. */
export interface Pause {
  readonly ended: Promise<unknown>;
  /** Whether an encoded command has to wait. */
  holds(command: Uint8Array): boolean;
}

export function isHeld(pause: Pause, entry: Entry): boolean {
  const command = commandOf(entry);
  return command === undefined ? switchKindOf(entry) !== undefined : pause.holds(command);
}

export function endBeforeHeld(batch: readonly Entry[], pause: Pause | undefined): readonly Entry[] {
  const position = pause === undefined ? -1 : batch.findIndex((entry) => isHeld(pause, entry));
  return position < 0 ? batch : batch.slice(0, position);
}
