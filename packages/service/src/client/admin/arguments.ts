// Protobuf drops unknown fields and coerces wrong types, so the server cannot detect these mistakes.
import type { Logger, MembershipChange, NodeSettings } from '@raft/core';
import {
  checkChange,
  checkInteger,
  checkObject,
  checkSettingName,
  fromDecimal,
  isInstance,
  wrongNumber,
} from '@raft/core/internal';

/** Accepts a Set in place of a list of ids. Throws `InvalidArgumentError`. */
export function normalizeChange(given: MembershipChange, logger: Logger): MembershipChange {
  checkObject('change', given);
  const list = <Ids>(ids: Ids): Ids => (isInstance(ids, Set) ? ([...ids] as Ids) : (ids ?? (undefined as Ids)));
  const change = { ...given };
  for (const field of ['add', 'remove', 'learners'] as const) if (field in given) change[field] = list(given[field]);
  checkChange(change, logger);
  return change;
}

/** Checks names and types, and omits null settings. The server checks the ranges. Throws `InvalidArgumentError`. */
export function normalizeSettings(changes: Partial<NodeSettings>): Partial<NodeSettings> {
  checkObject('changes', changes);
  const settings: Record<string, unknown> = {};
  for (const [name, value] of Object.entries<unknown>(changes)) {
    if (value === undefined || value === null) continue;
    checkSettingName(name);
    if (name === 'electionTimeoutMs') {
      checkObject(name, value);
      const { min, max } = value as Record<string, unknown>;
      settings[name] = { min: duration(`${name}.min`, min), max: duration(`${name}.max`, max) };
    } else {
      settings[name] = name.endsWith('Ms') ? duration(name, value) : checkInteger(name, fromDecimal(value), 0);
    }
  }
  return settings;
}

function duration(name: string, given: unknown): number {
  const ms = fromDecimal(given);
  if (typeof ms === 'number' && Number.isFinite(ms) && ms >= 0) return ms;
  throw wrongNumber(name, 'a number of milliseconds', given);
}
