// Shared with the other packages. Not covered by the compatibility promise.

/** @internal */
export type { StoreAnswer, StoreQuery, StoreResult } from './types.js';
export { totalMemoryBytes } from './state-machine/memory.js';
export { extendedKvService } from './server/service.js';
export { listCronJobs, listOnceRuns } from './jobs/list.js';
export type { PageReader } from './jobs/list.js';
export { cronPrefix, decodeCronRecord, markerPrefix } from './jobs/records.js';
export type { CronRecord, OnceRecord } from './jobs/records.js';
export { resolveOwner } from './client/leases/lease-owner.js';
export { clientParts } from './client/parts.js';
export type { DelegatedGrant, RenewalDelegate } from './client/leases/delegation.js';
export { removeCronJob, requestCronRun } from './jobs/cron-admin.js';
export { startCron } from './jobs/cron.js';
export type { CronContext, CronJob, CronOptions } from './jobs/cron.js';
export type { Schedule } from './jobs/plan.js';
export { isAbandoned, isFailing, isOverdue, isRequested } from './jobs/state.js';
export type { JobOverview, LockOverview, RunOverview, StoreOverview } from './monitoring/types.js';
export { defaultMaxWatches, minUniqueId, resolveLimits } from './limits.js';
export type { StoreNode } from './server/node.js';
export { CompareResult, CompareTarget, maxEtcdItems, SortOrder, SortTarget } from './state-machine/etcd/types.js';
export type { EtcdCompare, EtcdFailure, EtcdOperation, EtcdResponse } from './state-machine/etcd/types.js';
export { checkKeyBytes, checkValueBytes } from './limits.js';
export { encodePooledSet } from './wire/command.js';
export { toBinary } from './bytes.js';
export type { DetailedChange, HistoryBounds, PastRecord } from './types.js';
export type { PendingWatch } from './server/change-scan.js';
export { WatchScans } from './server/watch-scans.js';
export { fromBinary } from './bytes.js';
export { recordElapsedTime } from './expiry/attach.js';
