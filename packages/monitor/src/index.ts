export { monitor } from './monitor.js';
export type { MonitoredNode, MonitorHandler, MonitorOptions } from './monitor.js';
export type { MonitoredTls } from './readiness.js';
export type { StatusReport } from './status.js';
