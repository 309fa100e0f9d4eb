// The code that only a member with a directory needs. See `loadMemberCode`.
export { MarkedAsCopyError, prepareScratch, SetAside, warnIfStalled } from '@raft/storage-common/internal';
export { fileStorage } from '@raft/storage-file';
