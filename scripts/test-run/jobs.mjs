import { matchesGlob } from 'node:path/posix';

/**
 * @typedef {object} Job
 * @property {number} [workers] Limits the files that run at a time. A job has this if its tests have real timeouts, and then also
 * reruns a failed file alone.
 * @property {string[]} long Selects among the `*.long.test.ts` files. The first job that matches a file takes it.
 * @property {string[]} larger The files of the gate that it runs again, at a larger size or in more modes.
 */

/**
 * The parts of the long tier.
 * @type {Record<string, Job>}
 */
export const jobs = {
  // Virtual time, models, injected disk faults, and clusters in one process whose clock skips stalls. The results do not
  // depend on the machine's speed.
  deterministic: {
    long: [
      'packages/{core,kv,transport-*}/**',
      'packages/storage-*/test/!(saturated-pool).long.test.ts',
      'packages/testkit/test/{checker,simulator,storage-suite}/**',
      'tests/cluster/**/!(secrets|snapshot-space|state-on-disk).long.test.ts',
      'tests/{explore,fuzz,simulate}/**',
    ],
    larger: [
      'apps/dashboard/test/committed-entries.slow.test.ts',
      'packages/core/test/definitions/deep-values.slow.test.ts',
      'packages/core/test/definitions/equivalent-paths.slow.test.ts',
      'packages/core/test/definitions/previous-release.slow.test.ts',
      'packages/core/test/definitions/random-commands.slow.test.ts',
      'packages/core/test/definitions/slices.slow.test.ts',
      'packages/core/test/node/calls/calls-under-faults.slow.test.ts',
      'packages/core/test/tables/model.slow.test.ts',
      'packages/core/test/tables/rows/entries.slow.test.ts',
      'packages/embedded/test/healing-clients.slow.test.ts',
      'packages/etcd/test/fuzz.slow.test.ts',
      'packages/kv/test/client/watch-batches.slow.test.ts',
      'packages/kv/test/json-deploys.slow.test.ts',
      'packages/kv/test/map.slow.test.ts',
      'packages/kv/test/store/model.slow.test.ts',
      'packages/service/test/outbox.slow.test.ts',
      'packages/storage-file/test/erasure.slow.test.ts',
      'packages/storage-file/test/io-thread-faults.slow.test.ts',
      'packages/storage-level/test/table.slow.test.ts',
      'packages/testkit/test/storage-suite/realistic-input.slow.test.ts',
      'proto/test/envelope.slow.test.ts',
      'tests/explore/explore.slow.test.ts',
      'tests/recorded/ordinary-values.slow.test.ts',
      'tests/recorded/values.slow.test.ts',
    ],
  },
  // The product as users get it: installed, bundled, copied from the manual, upgraded, and next to other software.
  packaging: {
    workers: 2,
    long: [
      '{apps/dashboard,examples}/**',
      'packages/{embedded/test/{contract,shared},etcd}/**',
      'packages/storage-file/test/saturated-pool.*',
      'tests/{docs,platforms,repo}/**',
      'tests/process/{packaging,releases,tools}/**',
    ],
    larger: [
      'packages/embedded/test/contract/!(oldest-worker|slow-calls).slow.test.ts',
      'tests/docs/application-recipes.slow.test.ts',
      'tests/docs/server-recipes.slow.test.ts',
      'tests/docs/table-recipes.slow.test.ts',
      'tests/process/releases/client-pairings.slow.test.ts',
      'tests/process/releases/embedded-upgrade.slow.test.ts',
      'tests/process/releases/mixed-founders.slow.test.ts',
      'tests/process/releases/move-to-rows.slow.test.ts',
      'tests/process/releases/tables-previous-release.slow.test.ts',
      'tests/process/releases/upgrade.slow.test.ts',
    ],
  },
  // Real processes, sockets, disks and clocks.
  process: {
    workers: 1,
    long: ['**'],
    larger: [
      'apps/client/test/client.slow.test.ts',
      'packages/adapters/test/sick-instance.slow.test.ts',
      'packages/embedded/test/thread.slow.test.ts',
      'packages/storage-file/test/lock.slow.test.ts',
      'tests/cluster/disks/cloned-machine.slow.test.ts',
    ],
  },
};

/**
 * Returns the name of the job that runs a test file, or undefined if only the gate does.
 * @param {string} file Relative to the root of the repository.
 */
export function jobOf(file) {
  const kind = file.endsWith('.long.test.ts') ? 'long' : 'larger';
  return Object.keys(jobs).find((name) => jobs[name][kind].some((glob) => matchesGlob(file, glob)));
}
