import type { MembershipChange } from '@raft/core';
import type { Rng } from '../../../../packages/testkit/src/simulator/shared/rng.js';
import type { Server } from '../cluster/server.js';
import type { Intent } from '../intent.js';
import type { Operator } from '../operator.js';

/** A procedure of docs/operations/membership.md. It begins with all members ready, and leaves all of them running. */
export interface Procedure {
  /** Whether the manual allows the procedure in a cluster with these members. */
  applies(intent: Intent): boolean;
  run(operator: Operator, rng: Rng): Promise<void>;
}

/** A correct membership change. */
export interface Plan {
  readonly change: MembershipChange;
  /** The servers that the change adds. */
  readonly newcomers: readonly Server[];
}
