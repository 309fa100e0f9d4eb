import { decodeConfiguration } from '../../consensus/configuration.js';
import { switchKindOf, switchRowsOf } from '../../consensus/extensions/safety/version-switch.js';
import type { Raft } from '../../consensus/raft.js';
import type { InvalidArgumentError } from '../../errors.js';
import type { Configuration, Entry, NodeId } from '../../types.js';
import { decodeModes } from '../commands/command-names.js';
import { modeError } from '../machine/row-log.js';
import type { MachineTraits } from '../machine/traits.js';
import type { Versions } from '../machine/versions.js';

// A version logs either commands or rows, forever. A member with the other mode would misread the log, so it refuses to start, or
// stops when it joins. Until the switch, it is the switch that is refused.

/** Applying the log would find the same faults, but only after this node has written to its storage, or even won an election. */
export function checkStoredModes(traits: MachineTraits, entries: readonly Entry[], latest: Configuration): void {
  const { versions } = traits;
  for (const entry of entries.filter(switchKindOf)) {
    const version = versions?.fromCommandVersion(decodeConfiguration(entry.data).commandVersion ?? 0) ?? 0;
    const rows = switchRowsOf(entry);
    if (versions?.known.includes(version) && rows !== versions.rowEncodingOf(version)) throw modeError(version, rows);
  }
  const error = validateUnversionedMode(traits, latest);
  if (error !== undefined) throw error;
}

/** Without a version, the members' records show what they would log, even before the first command. */
export function validateUnversionedMode(
  { rowLog, versions }: MachineTraits,
  { commandNames = {}, commandVersion = 0 }: Configuration,
): InvalidArgumentError | undefined {
  if (rowLog?.encodings.has(0) !== true) return undefined;
  if (versions !== undefined && versions.fromCommandVersion(commandVersion) > versions.unversionedLatest)
    return undefined;
  const records = Object.values(commandNames);
  const logsCommands = records.length > 0 && records.every((record) => !decodeModes(record).has(0));
  return logsCommands ? modeError(0, undefined) : undefined;
}

const describeMode = (mode: string): string =>
  mode === 'commands' ? mode : mode === 'values' ? 'rows' : `rows (${mode} codec)`;

/** The encoding of the version's rows, or `commands`. */
export const modeOf = (versions: Versions, version: number): string => versions.rowEncodingOf(version) ?? 'commands';

/** Says why a switch to `version` would stop either this node or member `id`, which has `mode`. */
export function compareMode(versions: Versions, version: number, id: NodeId, mode: string): string | undefined {
  const own = modeOf(versions, version);
  if (mode === own) return undefined;
  return `version ${version} logs ${describeMode(mode)} on node ${id}, but ${describeMode(own)} on this node; deploy the same release, with the same replicate and codec, to all members`;
}

/** Like {@link compareMode}, with the mode in the member's record, which may still describe its earlier release. */
export function findModeConflict(raft: Raft, versions: Versions, version: number, id: NodeId): string | undefined {
  const record = raft.commandNamesOf(id);
  if (!record) return undefined;
  return compareMode(versions, version, id, decodeModes(record).get(version) ?? 'commands');
}
