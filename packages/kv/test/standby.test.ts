import { kvV1 } from '@raft/proto';
import { expect, test } from 'vitest';
import { defaultLimits } from '../src/limits.js';
import { JobRecords } from '../src/monitoring/jobs.js';
import { overviewOf } from '../src/monitoring/overview.js';
import { checkGrantLease, checkRenewLeases } from '../src/server/commands.js';
import { applyCommand } from '../src/state-machine/commands.js';
import { defaultHistoryLimits } from '../src/state-machine/history.js';
import { KvStore } from '../src/state-machine/store.js';
import { virtualCluster } from './support/virtual-cluster.js';

// A replica that has restored a snapshot learns of standbys only from their renewals.
test.each(['grants', 'renewals'])('a standby of whileLeader is not reported as stuck, going by %s', async (source) => {
  const cluster = await virtualCluster();
  const { client, sent } = cluster.connect();
  for (let n = 0; n < 2; n++) {
    client.whileLeader('election', () => {});
    client.lock('lock').catch(() => {});
  }
  await cluster.advance(4000);
  const ids = (await cluster.leases()).map(({ id }) => id);

  // Replay the client's requests through the server's checks.
  let now = 0;
  const store = new KvStore(defaultHistoryLimits);
  store.upgrade();
  store.labels.useClock({ now: () => now });
  for (const { grantLease, renewLeases } of sent) {
    if (grantLease) {
      const body = kvV1.GrantLeaseRequest.encode({ ...grantLease, ...(source === 'renewals' && { standby: false }) });
      applyCommand(store, checkGrantLease(body.finish(), defaultLimits).bytes, ids.shift()!);
    } else if (renewLeases && source === 'renewals') {
      const body = kvV1.RenewLeasesRequest.encode(renewLeases);
      applyCommand(store, checkRenewLeases(body.finish(), defaultLimits).bytes, 1000);
    }
  }
  now += 4000;
  expect(overviewOf({ store, jobs: new JobRecords(store), memory: undefined }, true, 0).locks).toMatchObject([
    { name: 'lock', waiters: 1, isStuck: true },
    { name: 'election', waiters: 1, isStuck: false },
  ]);
});
