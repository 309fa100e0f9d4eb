import { SituationCounter } from '../shared/coverage.js';

/** The situations that only the core level counts. */
const situations = [
  'quorumLost',
  'leadersDeposed',
  'loads',
  'lateLoads',
  'windowsFull',
  'proposalsAcknowledged',
  'proposalsNotLeader',
  'proposalsOverloaded',
  'readsConfirmed',
  'readsFailed',
  'singleVoters',
  'jointConfigurations',
  'learners',
  'minoritiesLeftBroken',
  'returnsOfTheLost',
  'strangers',
  'changesRefused',
  'jointPhasesLeft',
  'membersRemoved',
  'snapshotsSent',
  'followerReads',
  'commandsForwarded',
  'wipedReadmitted',
  'quorumsDestroyed',
  'writesRefused',
  'rests',
  'quiescentWithoutSome',
  'restartsWhileQuiescent',
  'leadersLeftForDisk',
  'handoversUnderLoad',
  'slowLeadersReplaced',
  'slowLeadersKept',
  'lateTurns',
  'falseReports',
] as const;

export class CoreCoverage extends SituationCounter<(typeof situations)[number]> {
  constructor() {
    super(situations);
  }
}
