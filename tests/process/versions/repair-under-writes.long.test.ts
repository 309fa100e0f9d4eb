import { test } from 'vitest';
import { repairUnderWrites } from '../support/fee-cluster.js';

test('joinCluster detects a difference, and raft-client repairs it under writes', { timeout: 180_000 }, (context) =>
  repairUnderWrites({ machine: 'defineStateMachine', shared: true, thread: true }, context),
);
