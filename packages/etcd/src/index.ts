export { serveEtcd } from './serve.js';
export type { EtcdLimits, EtcdOptions, EtcdServer } from './serve.js';
