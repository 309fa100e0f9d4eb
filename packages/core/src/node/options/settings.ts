import { checkObject } from '../../util/check-arguments.js';
import { InvalidArgumentError } from '../../errors.js';
import type { MachineTraits } from '../machine/traits.js';
import type { NodeSettings } from './options.js';
import { resolveOptions } from './resolve-options.js';
import type { ResolvedOptions } from './resolve-options.js';

type Options = Parameters<typeof resolveOptions>[0];

const TEN_MINUTES_MS = 600_000;

/**
 * Allowed ranges for runtime changes. Startup options are chosen once and tested, but runtime changes are typed by an
 * operator, so values that suggest a wrong unit are rejected.
 */
const ranges: Readonly<Record<keyof NodeSettings, readonly [min: number, max: number]>> = {
  heartbeatIntervalMs: [1, TEN_MINUTES_MS],
  electionTimeoutMs: [1, TEN_MINUTES_MS],
  maxEntryBytes: [1024, 2 ** 30],
  maxPending: [1, 1e9],
  maxUncommittedBytes: [1024, 2 ** 40],
  snapshotThresholdEntries: [0, 1e12],
  snapshotThresholdBytes: [0, 2 ** 49],
  retainedEntries: [0, 1e12],
};

/**
 *
 * Runs the validation of {@link RaftNode.configure} against the given current settings, and throws
 * {@link InvalidArgumentError} for invalid changes. Use it to validate a change for several nodes before applying it to
 * any.
 */
export function checkSettings(current: NodeSettings, changes: Partial<NodeSettings>): void {
  checkObject('current', current);
  checkObject('changes', changes);
  const given = givenOf(changes);
  for (const [name, value] of Object.entries(given)) {
    checkSettingName(name);
    // Skip unchanged values, because a startup option may be outside the runtime range.
    if (JSON.stringify(value) !== JSON.stringify(current[name as keyof NodeSettings])) checkRange(name, value);
  }
  const [storage, transport] = [{}, {}] as [Options['storage'], Options['transport']];
  resolveOptions({ id: 'any', storage, transport, ...current, ...given });
}

export function checkSettingName(name: string): void {
  if (Object.hasOwn(ranges, name)) return;
  const names = Object.keys(ranges).join(', ');
  throw new InvalidArgumentError(`${name} cannot be changed at runtime; the runtime settings are ${names}`);
}

function checkRange(name: string, value: unknown): void {
  const [min, max] = ranges[name as keyof NodeSettings];
  const { min: low, max: high } = Object(value) as NodeSettings['electionTimeoutMs'];
  const numbers = name === 'electionTimeoutMs' ? [low, high] : [value as number];
  if (numbers.every((one) => one >= min && one <= max)) return;
  throw new InvalidArgumentError(`${name} must be between ${min} and ${max} at runtime, not ${numbers.join('-')}`);
}

export function givenOf(changes: Partial<NodeSettings>): Partial<NodeSettings> {
  return Object.fromEntries(Object.entries(changes).filter(([, value]) => value !== undefined));
}

export function settingsOf({ maxEntryBytes, maxPending, raft, snapshots }: ResolvedOptions): NodeSettings {
  const { heartbeatIntervalMs, electionTimeoutMs, maxUncommittedBytes, retainedEntries } = raft;
  const threshold = (value: number): number => (value === Number.POSITIVE_INFINITY ? 0 : value);
  return {
    heartbeatIntervalMs,
    electionTimeoutMs: { ...electionTimeoutMs },
    maxEntryBytes,
    maxPending,
    maxUncommittedBytes,
    snapshotThresholdEntries: threshold(snapshots.thresholdEntries),
    snapshotThresholdBytes: threshold(snapshots.thresholdBytes),
    retainedEntries,
  };
}

/**
 * Updates the options object shared by the node's components in place. Throws like {@link resolveOptions}, in which
 * case nothing changes.
 */
export function applySettings(current: ResolvedOptions, options: Options, traits: MachineTraits): void {
  const { maxEntryBytes, maxPending, raft, snapshots } = resolveOptions(options, traits);
  Object.assign(current, { maxEntryBytes, maxPending });
  Object.assign(current.raft, raft);
  Object.assign(current.snapshots, snapshots);
}
