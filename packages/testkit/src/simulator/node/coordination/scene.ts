import type { EventQueue } from '../../shared/event-queue.js';
import type { Invariants } from '../checks/invariants.js';
import type { NodeMember } from '../cluster/member.js';
import type { Network } from '../cluster/network.js';
import type { Coverage } from '../coverage.js';
import type { Profile } from '../profile.js';

/** The simulation as the clients and checks of leases, locks and transactions see it. */
export interface CoordinationScene {
  readonly agenda: EventQueue;
  readonly coverage: Coverage;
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
