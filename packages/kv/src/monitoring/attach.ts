import type { AttachContext } from '@raft/core';
import { instrumentsOf } from '@raft/core/internal';
import { cronPrefix } from '../jobs/records.js';
import type { KvMemory } from '../state-machine/memory.js';
import type { KvStore } from '../state-machine/store.js';
import { Durations } from './durations.js';
import { JobRecords } from './jobs.js';
import { metricsOf } from './metrics.js';
import { overviewOf } from './overview.js';
import type { StoreOverview } from './types.js';

/** The dashboard asks more often than it is worth scanning the store. */
const reuseMs = 900;

/** Offers the store's metrics and its overview to `@raft/monitor`, which does not depend on this package. */
export function attachMonitoring(store: KvStore, memory: KvMemory | undefined, { node, clock }: AttachContext): void {
  const instruments = instrumentsOf(node);
  if (instruments === undefined) return;
  const wallNow = (): number => clock.wallNow?.() ?? Date.now();
  const jobs = new JobRecords(store);
  store.onWrite = (pair) => jobs.written(pair);

  // A replay of the log takes no time, and the locks of cron jobs are held and waited for while nothing runs.
  const replayIndex = node.status().lastIndex;
  const isTimed = (lock: string, index: number): boolean => index > replayIndex && !lock.startsWith(cronPrefix);
  const [waits, holds] = [new Durations(), new Durations()];
  store.lockObserver = {
    acquired: (lock, ms, index) => void (isTimed(lock, index) && waits.add(ms)),
    released: (lock, ms, index) => void (isTimed(lock, index) && holds.add(ms)),
  };
  instruments.machineMetrics = metricsOf({ store, jobs, waits, holds, wallNow });

  let latest: { readonly at: number; readonly overview: StoreOverview } | undefined;
  instruments.machineOverview = (showNames) => {
    const at = clock.now();
    if (latest?.overview.showsNames !== showNames || at >= latest.at + reuseMs) {
      latest = { at, overview: overviewOf({ store, jobs, memory }, showNames, wallNow()) };
    }
    return latest.overview;
  };
}
