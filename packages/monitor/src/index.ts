export { monitor } from './monitor.js';
export type { MonitoredCluster, MonitorHandler } from './monitor.js';
export type { MonitoredNode } from './node-source.js';
export type { MonitorOptions } from './options.js';
export type { MonitoredTls } from './readiness.js';
export type { StatusReport } from './status.js';
