import type { SituationCounter } from '../../../../packages/testkit/src/simulator/shared/coverage.js';
import type { EventQueue } from '../../../../packages/testkit/src/simulator/shared/event-queue.js';
import type { Invariants } from '../../../../packages/testkit/src/simulator/node/checks/invariants.js';
import type { NodeMember } from '../../../../packages/testkit/src/simulator/node/cluster/member.js';
import type { Network } from '../../../../packages/testkit/src/simulator/node/cluster/network.js';
import type { Profile } from '../../../../packages/testkit/src/simulator/node/profile.js';

/** Situations in runs that use leases, TTLs, locks, `once`, transactions, watches and mirrors. */
export const coordinationSituations = [
  'transactionsSucceeded',
  'transactionsFailed',
  'transactionsRejected',
  'increments',
  'multiKeyReads',
  'leasesGranted',
  'leasesRevoked',
  'leasesExpired',
  'leasesKeptInFailover',
  'renewalsRefused',
  'ttlsExpired',
  'keysEndedTogether',
  'expiriesOvertaken',
  'expiriesAfterFailover',
  'expiriesAfterRestart',
  'ticksCounted',
  'locksAcquired',
  'locksRefused',
  'locksLost',
  'locksAfterRestore',
  'lockHandoffs',
  'semaphoresFull',
  'permitsHandedOn',
  'waitersLeft',
  'waitersExpired',
  'staleTokensRefused',
  'staleWritesFenced',
  'onceRecorded',
  'onceRecordedLate',
  'onceSkipped',
  'onceRetried',
  'cronRunsCompleted',
  'cronRunsTakenOver',
  'changesWatched',
  'writesAfterWatch',
  'watchesResumed',
  'watchesCanceled',
  'watchesGone',
  'watchesCaughtUp',
  'mirrorUpdates',
  'mirrorsReloaded',
  'mirrorsConverged',
  'overlappingWrites',
  'embeddedClients',
  'requestsForwarded',
  'clientsPaused',
  'clientsDisconnected',
  'clientsKilled',
] as const;

/** The simulation as the clients and checks of leases, locks and transactions see it. */
export interface CoordinationScene {
  readonly agenda: EventQueue;
  readonly coverage: SituationCounter<(typeof coordinationSituations)[number]>;
  readonly invariants: Pick<Invariants, 'appendTimes'>;
  readonly leader: NodeMember | undefined;
  readonly members: readonly NodeMember[];
  readonly network: Network;
  readonly profile: Profile;
  sleep(ms: number): Promise<void>;
  note(text: () => string): void;
  violated(error: unknown): void;
}

/** The prefix of all keys that these clients write. The other clients never use it. */
export const PREFIX = 'c/';

/** A TTL that overflows a 32-bit timer, and never ends within a run. */
export const ENDLESS_TTL_MS: number = 2 ** 32 + 1;

/** The prefix of the locks and records of `once`. */
export const ONCE_PREFIX = '__once/';

export const valueKeys: readonly string[] = ['a', 'b', 'dir/a', 'dir/b'].map((name) => PREFIX + name);
export const counterKeys: readonly string[] = ['n', 'dir/n'].map((name) => PREFIX + name);
export const allKeys: readonly string[] = [...valueKeys, ...counterKeys];
