import type { GroupId } from '../types.js';

/** Says how a node drops a group's data. Groups can share a directory, so emptying it could wipe all of them. */
export function describeWipe(groupId: GroupId): string {
  const deletion = `stop the group, call deleteGroup(${JSON.stringify(groupId)}) and start it again`;
  return groupId === 'default'
    ? `start it with an empty data directory (if other groups share it, ${deletion} instead)`
    : `delete only that group's data (in a shared database, ${deletion})`;
}
