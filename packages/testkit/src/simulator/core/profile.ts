import type { Configuration, NodeId, TermRun } from '@raft/core';
import type { RaftOptions } from '@raft/core/consensus';
import { noMembers } from '../shared/content.js';
import type { Dice, Range } from '../shared/dice.js';
import { drawFaults } from '../shared/fault-schedule.js';
import type { PlannedFault } from '../shared/fault-schedule.js';
import type { LinkProfile } from '../shared/links.js';
import { drawLimits, drawLinks, drawTiming, nodeIds } from '../shared/profile.js';
import { faultTable } from './faults.js';

/** The cluster, network, disks, load and faults of one seed. */
export interface CoreProfile {
  readonly ids: readonly NodeId[];
  /** The initial configuration. Other nodes start with an empty disk. */
  readonly configuration: Configuration;
  /** Whether storage backends have IDs. */
  readonly hasStores: boolean;
  readonly priorities: Readonly<Record<NodeId, number>>;
  readonly snapshotGapMs: number;
  readonly changeGapMs: number;
  readonly transferGapMs: number;
  /** All logs begin after this entry, as after a snapshot. With index 0, the configuration is their first entry. */
  readonly base: TermRun;
  readonly raft: Omit<RaftOptions, 'id' | 'random'>;
  readonly network: LinkProfile;
  readonly syncMs: Range;
  readonly loadMs: Range;
  /** Delay between an event and the step that handles it. */
  readonly turnDelayMs: Range;
  /** Whether each step handles the event types in random order. */
  readonly shuffled: boolean;
  readonly clockDrift: number;
  readonly proposalGapMs: number;
  readonly proposalBurst: number;
  readonly maxDataBytes: number;
  readonly readGapMs: number;
  readonly faults: readonly PlannedFault[];
  readonly stormMs: number;
}

/** Draws the parameters of a run. Without `nodes`, it has from 1 to 7 nodes. */
export function drawProfile(dice: Dice, nodes: number | undefined): CoreProfile {
  const ids = nodeIds(nodes ?? dice.pick([1, 2, 3, 3, 3, 3, 4, 5, 5, 5, 5, 6, 7]));
  const timing = drawTiming(dice);
  const { heartbeatIntervalMs, electionTimeoutMs, stormMs } = timing;
  const { min } = electionTimeoutMs;
  const clockDrift = dice.pick([0, 0.01, 0.1]);
  return {
    ids,
    configuration: drawConfiguration(dice, ids),
    hasStores: dice.chance(0.7),
    priorities: dice.chance(0.1) ? Object.fromEntries(ids.map((id) => [id, dice.whole(0, 3)])) : {},
    snapshotGapMs: dice.pick([Number.POSITIVE_INFINITY, dice.spread(20, 500)]),
    changeGapMs: dice.pick([Number.POSITIVE_INFINITY, dice.spread(50, 1000)]),
    transferGapMs: dice.pick([Number.POSITIVE_INFINITY, dice.spread(100, 2000)]),
    base: dice.chance(0.3) ? { index: dice.whole(1, 50), term: dice.whole(1, 5) } : { index: 0, term: 0 },
    raft: {
      heartbeatIntervalMs,
      electionTimeoutMs,
      preVote: dice.chance(0.9),
      checkQuorum: dice.chance(0.9),
      commitNoticeDelayMs: dice.pick([0, 1, 5]),
      retainedEntries: dice.pick([0, 2, 20, 10_000]),
      retainedBytes: 1_000_000,
      // This option bounds the drift between two clocks, each of which may deviate by `clockDrift`.
      maxClockDrift: (2 * clockDrift) / (1 + clockDrift),
      priority: 1,
      quiesce: dice.chance(0.2),
      diskRetryMs: dice.between(heartbeatIntervalMs, min),
      storeId: '',
      ...drawLimits(dice, 1),
    },
    network: drawLinks(dice, electionTimeoutMs),
    syncMs: { min: 0.1, max: dice.pick([0.2, 2, 10, heartbeatIntervalMs * 2]) },
    loadMs: { min: 0.1, max: dice.pick([1, 10, 10, min]) },
    turnDelayMs: { min: 0, max: dice.pick([0, 0.5, 5]) },
    shuffled: dice.chance(0.3),
    clockDrift,
    proposalGapMs: dice.spread(3, 60),
    proposalBurst: dice.pick([1, 3, 20]),
    maxDataBytes: dice.pick([0, 10, 200]),
    readGapMs: dice.spread(5, 60),
    faults: drawFaults(dice, Object.keys(faultTable), timing),
    stormMs,
  };
}

function drawConfiguration(dice: Dice, ids: readonly NodeId[]): Configuration {
  if (ids.length >= 2 && dice.chance(0.3)) {
    const voters = drawVoters(dice, ids);
    if (voters.length < ids.length) return { ...noMembers, voters };
  }
  if (ids.length >= 3 && dice.chance(0.15)) {
    const [voters, outgoing] = [drawVoters(dice, ids), drawVoters(dice, ids)];
    const learners = ids.filter((id) => !voters.includes(id) && !outgoing.includes(id));
    return { ...noMembers, voters, outgoing, learners };
  }
  const learners = ids.length >= 2 && dice.chance(0.15) ? ids.slice(-1) : [];
  return { ...noMembers, voters: ids.filter((id) => !learners.includes(id)), learners };
}

function drawVoters(dice: Dice, ids: readonly NodeId[]): NodeId[] {
  return dice.shuffled(ids).slice(0, dice.whole(1, ids.length)).sort();
}
