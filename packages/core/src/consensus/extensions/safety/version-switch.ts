import { EntryType } from '../../../types.js';
import type { Entry } from '../../../types.js';
import { encodeConfiguration, entryFieldsOf, withEntryFields } from '../../configuration.js';
import { appendEntry } from '../../leader.js';
import type { Leader } from '../../state.js';
import { switchVersionOf } from './command-version.js';
import { isSettled } from './readmission.js';

// A new version of a definition migrates the state, which may fail. So unlike other command versions, it is not enabled
// as soon as all members support it. The leader first holds back commands, while its host applies the log and tries the
// migration on exactly the state that all members will migrate. The host then calls `appendSwitch`, or postpones the
// switch, which lets commands continue.
//
// "Switch entries, format 1": a configuration entry with the additional field `switch`. Format 2, which only a version
// that logs rows uses, adds the field `rows`, with the kind of its codec. If the migration is the first use of a
// `TypeLevel`, the field `types` has that level.

/**
 * How the new version gets its state. A cluster without commands starts from `initial`, so that members agree whether or
 * not they still have the earlier versions. The leader decides, because a snapshot does not show if there was a command.
 */
export type SwitchKind = 'initial' | 'migrate';

/** Returns false if no switch is due, or another configuration change has to finish first. */
export function appendSwitch(state: Leader, kind: SwitchKind, rows?: string, types?: number): boolean {
  const commandVersion = switchVersionOf(state);
  if (commandVersion === undefined || !isSettled(state)) return false;
  const data = withEntryFields(encodeConfiguration({ ...state.configuration, commandVersion }), {
    switch: kind,
    rows,
    types,
  });
  state.leader.switchIndex = appendEntry(state, EntryType.configuration, data);
  state.leader.loggedTime = undefined;
  return true;
}

/** Returns undefined if the version of this switch logs commands. */
export const switchRowsOf = ({ data }: Entry): string | undefined => entryFieldsOf(data)['rows'] as string | undefined;

export const switchTypesOf = ({ data }: Entry): number | undefined =>
  entryFieldsOf(data)['types'] as number | undefined;

/** Returns undefined for any entry but a switch. */
export function switchKindOf({ type, data }: Entry): SwitchKind | undefined {
  return type === EntryType.configuration ? (entryFieldsOf(data)['switch'] as SwitchKind | undefined) : undefined;
}
