import type { GroupId } from '../types.js';

/** Says how a node drops its data. Named groups can share a directory, so emptying it would wipe all of them. */
export function describeWipe(groupId: GroupId): string {
  if (groupId === 'default') return 'start it with an empty data directory';
  const name = JSON.stringify(groupId);
  return `delete only its data of group ${name} (in a shared database, stop the group and call deleteGroup(${name}))`;
}
