export { createInspector } from '@raft/monitor/internal';
