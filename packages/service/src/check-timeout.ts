export { checkTimeout } from '@raft/core/internal';
