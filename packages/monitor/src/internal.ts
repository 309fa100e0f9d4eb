/** @internal Shared with `raft-server` and `raft-cluster`. Not covered by compatibility guarantees. */
export { foreignOrigin } from './access.js';
export type { ClusterMonitoring } from './cluster-source.js';
export { hostOf } from './host.js';
export { createInspector } from './inspector.js';
export type { AppReport, DroppedEntries, LiveNode, LiveReport, LocalReport } from './live/report.js';
export { LiveStream } from './live/stream.js';
export { isViewer } from './live/viewers.js';
export { ClusterWatch } from './live/watch.js';
export { loadPromClient } from './metrics.js';
export { sendPage } from './page.js';
export { Readiness } from './readiness.js';
export { send, sendFailure } from './responses.js';
