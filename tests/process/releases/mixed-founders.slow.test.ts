import { it } from 'vitest';
import { knowsCommit } from '../../../scripts/earlier.mjs';
import { temporaryDirectory } from '../../support/cleanup.js';
import { freeBasePort } from '../../support/ports.js';
import { builtRelease, previousRelease } from '../../support/releases.js';
import { variants } from '../../support/tier.js';
import { ServerCluster } from '../support/cluster.js';

// The first voter decides where the log starts, so it matters which release it runs.
it.for(variants<{ oldIds: string[] }>([{ oldIds: ['3'] }, { oldIds: ['1'] }, { oldIds: ['2', '3'] }]))(
  `a cluster forms while the founders $oldIds run ${previousRelease}`,
  { timeout: 360_000 },
  async ({ oldIds }, { expect, onTestFinished, skip }) => {
    skip(!knowsCommit(previousRelease), `this clone does not contain commit ${previousRelease}`);
    const old = await builtRelease(previousRelease);
    const place = { directory: temporaryDirectory(), basePort: await freeBasePort() };
    const cluster = new ServerCluster({ transport: 'tcp', storage: 'simplefile', ...place });
    onTestFinished(() => cluster.killAll());
    for (const id of cluster.ids) cluster.start(id, oldIds.includes(id) ? old : undefined);
    const uuids = await cluster.eventually('no cluster has formed', 60_000, (all) => {
      const known = all.filter(({ clusterUuid, appliedIndex }) => clusterUuid && appliedIndex > 1);
      return known.length === 3 ? new Set(known.map(({ clusterUuid }) => clusterUuid)) : undefined;
    });
    expect(uuids.size).toBe(1);
    await cluster.converged();
  },
);
