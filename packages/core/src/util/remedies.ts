import type { GroupId } from '../types.js';

/** Says how a node drops a group's data. Groups can share a directory, so emptying it could wipe all of them. */
export function describeWipe(groupId: GroupId): string {
  const deletion = `stop the group, call deleteGroup(${JSON.stringify(groupId)}) and start it again`;
  return groupId === 'default'
    ? `start it with an empty data directory (if other groups share it, ${deletion} instead)`
    : `delete only that group's data (in a shared database, ${deletion})`;
}

/** Every member follows this advice, so emptying a shared directory would delete all copies of the other groups. */
export const restoreRemedy =
  'stop all members and start every founder with empty storage (in a database that other groups share, use deleteGroup)';
