import type { NodeSettings } from '@raft/core';
import type { kvV1 } from '@raft/proto';

/** Converts settings to their wire form, omitting undefined values. */
export function settingsToProto(settings: Partial<NodeSettings>): kvV1.Settings.$Properties {
  const given = Object.entries(settings).filter(([, value]) => value !== undefined);
  return Object.fromEntries(given) as kvV1.Settings.$Properties;
}

export function settingsFromProto(settings: kvV1.Settings.$Properties | null | undefined): Partial<NodeSettings> {
  const { heartbeatIntervalMs, electionTimeoutMs, maxEntryBytes, maxPending, maxUncommittedBytes, ...more } =
    settings ?? {};
  const { snapshotThresholdEntries, snapshotThresholdBytes, retainedEntries } = more;
  const numbers = {
    heartbeatIntervalMs,
    maxEntryBytes,
    maxPending,
    maxUncommittedBytes,
    snapshotThresholdEntries,
    snapshotThresholdBytes,
    retainedEntries,
  };
  return {
    ...(Object.fromEntries(Object.entries(numbers).filter(([, value]) => typeof value === 'number')) as object),
    ...(electionTimeoutMs ? { electionTimeoutMs: spanOf(electionTimeoutMs) } : {}),
  };
}

const spanOf = ({ min, max }: kvV1.Span.$Properties): NodeSettings['electionTimeoutMs'] => ({
  min: min ?? 0,
  max: max ?? 0,
});
