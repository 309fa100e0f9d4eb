import { SituationCounter } from '../shared/coverage.js';
import type { SharedSituation } from '../shared/coverage.js';
import { featureNames, areCompatible } from './features.js';
import type { Feature, Features } from './features.js';

/** Coverage counters specific to the node-level simulator. */
const situations = [
  // Raft core.
  'leaderChanges',
  'leadersDoubted',
  // Load.
  'writesAcknowledged',
  'writesUnknown',
  'writesRefused',
  'readsAnswered',
  'readsRefused',
  'swaps',
  'swapsRefused',
  'deletions',
  'forwarded',
  // Reads of every level.
  'localReads',
  'atLeastReads',
  'staleReads',
  'readsOnFollowers',
  // Sessions.
  'sessionsOpened',
  'sessionsExpired',
  'sessionsKept',
  'sessionsClosed',
  'commandsRepeated',
  'repetitionsApplied',
  // Snapshots.
  'snapshotPieces',
  'snapshotsCut',
  'startsFromSnapshot',
  // Membership and leadership.
  'changesDone',
  'jointPhases',
  'jointLeadersLost',
  'nodesAdded',
  'nodesReadmitted',
  'moves',
  // Network.
  'connectionsBroken',
  'peersLost',
  // Processes.
  'suspensions',
  'clockJumps',
  'stops',
  // Disks.
  'slowDisks',
  'errorsAtOpen',
  'errorsAtAppend',
  'errorsAtEntries',
  'errorsAtCompact',
  'errorsAtCreateSnapshot',
  'errorsAtWrite',
  'errorsAtCommit',
  'errorsAtOpenSnapshot',
  'errorsAtRead',
  'errorsAtClose',
  'snapshotsRotted',
  'rotRead',
  'writesRefusedByFullDisk',
  'snapshotsRefusedByFullDisk',
  'convergences',
] as const;

/** @useDeclaredType */
export type Situation = SharedSituation | (typeof situations)[number];

/** Situations that only the key-value store can produce. */
const kvStoreOnly: ReadonlySet<string> = new Set(['swaps', 'swapsRefused', 'deletions']);

export type Counts = Record<Situation, number>;

/** How often each fault was injected while each feature was in use: by fault, then by feature. */
export type Strikes = Record<string, Record<string, number>>;

/** Whether the cluster replicates the key-value store, and whether the state machine persists its own state. */
export interface MachineKind {
  readonly isKvStore?: boolean;
  readonly isOnDisk?: boolean;
}

export class Coverage extends SituationCounter<Situation> {
  readonly strikes: Strikes;

  readonly #features: readonly Feature[];
  readonly #isKvStore: boolean;

  constructor(
    faults: readonly string[],
    { isKvStore = true }: MachineKind = {},
    features: readonly Feature[] = featureNames.filter((name) => name !== 'coordination'),
  ) {
    super(situations);
    this.#features = features;
    this.#isKvStore = isKvStore;
    this.strikes = Object.fromEntries(
      faults.map((fault) => [fault, Object.fromEntries(features.map((feature) => [feature, 0]))]),
    );
  }

  struck(fault: string, features: Features): void {
    for (const feature of featureNames) if (features[feature]) this.#strike(fault, feature, 1);
  }

  override add(run: { readonly counts: Counts; readonly strikes?: Strikes }): void {
    super.add(run);
    for (const [fault, row] of Object.entries(run.strikes ?? {}))
      for (const [feature, count] of Object.entries(row)) this.#strike(fault, feature, count);
  }

  /** The situations, and the combinations of a fault and a feature, that never occurred. */
  override get missing(): string[] {
    const pairs = Object.entries(this.strikes).flatMap(([fault, row]) =>
      Object.entries(row)
        .filter(([feature, count]) => count === 0 && areCompatible(fault, feature))
        .map(([feature]) => `${fault} with ${feature}`),
    );
    return [...super.missing.filter((name) => this.#isKvStore || !kvStoreOnly.has(name)), ...pairs];
  }

  /** Prepends a table of how often each fault (rows) was injected while each feature (columns) was in use. */
  override table(): string[] {
    const row = (name: string, cells: readonly (string | number)[]): string =>
      name.padEnd(24) + cells.map((cell) => String(cell).padStart(13)).join('');
    const rows = Object.entries(this.strikes).map(([fault, counts]) => {
      const cells = this.#features.map((feature) => (areCompatible(fault, feature) ? (counts[feature] ?? 0) : '-'));
      return row(fault, cells);
    });
    return [row('faults while in use:', this.#features), ...rows, ...super.table()];
  }

  #strike(fault: string, feature: string, count: number): void {
    const row = (this.strikes[fault] ??= {});
    row[feature] = (row[feature] ?? 0) + count;
  }
}
