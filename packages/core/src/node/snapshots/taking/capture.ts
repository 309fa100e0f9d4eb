import type { Raft } from '../../../consensus/raft.js';
import type { LogIndex, SnapshotMeta } from '../../../types.js';
import { encodeSessions } from '../../sessions/table-snapshot.js';
import { frameCheckpoint } from '../format/checkpoint.js';
import { frameSnapshot } from '../format/framing.js';
import type { SnapshotsHost } from '../host.js';
import { isEarly } from './policy.js';
import type { SnapshotPlan } from './policy.js';
import type { Capture } from './write.js';

/** A snapshot that only shortens a restart must not lose what a replay would rebuild (see `Attachment`). */
export function canCapture({ machine, raft }: SnapshotsHost, plan: SnapshotPlan): boolean {
  return !isEarly(plan) || machine.traits.attachment?.covers(raft.firstIndex) !== false;
}

/** Starts a snapshot of the applied state. Must be called between batches. */
export function capture(host: SnapshotsHost, plan: SnapshotPlan): Capture {
  const { applier, clock, machine, options, raft, sessions } = host;
  const meta = raft.initialSnapshot ?? metaAt(raft, applier.appliedIndex);
  if (plan.kind === 'checkpoint') {
    const checkpoint = { stateIndex: machine.stateIndex, synced: Promise.resolve(machine.sync?.()) };
    return { meta, checkpoint, bytes: frameCheckpoint(encodeSessions(sessions), checkpoint.stateIndex) };
  }
  const from = isEarly(plan) ? raft.firstIndex : undefined;
  const attachment = isEarly(plan) || options.avoidsReplay ? machine.traits.attachment?.save(from) : undefined;
  const startedAt = clock.now();
  const bytes = frameSnapshot(encodeSessions(sessions, attachment), machine.snapshot());
  const elapsedMs = (): number => clock.now() - startedAt;
  return { meta, bytes, pauseMs: machine.traits.pause?.()?.ended.then(elapsedMs) ?? elapsedMs() };
}

function metaAt(raft: Raft, index: LogIndex): SnapshotMeta {
  const term = raft.termAt(index);
  if (term === undefined) throw new Error(`applied entry ${index} is missing from the log`);
  const { configuration, index: configurationIndex } = raft.configurationAt(index);
  return { index, term, configuration, configurationIndex };
}
