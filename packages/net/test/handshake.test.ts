import { describe, expect, test } from 'vitest';
import { PROTOCOL_VERSION } from '@raft/proto';
import { refuseHello } from '../src/compat/deprecated.js';

const groups = (uuids: Record<string, string>) =>
  Object.entries(uuids).map(([groupId, clusterUuid]) => ({ groupId, clusterUuid, storeId: '' }));

function refusal(theirs: Record<string, string> | undefined, ours: Record<string, string>): string | undefined {
  const hello = { kind: 'peer', clusterId: 'c', nodeId: '2', targetId: '1', address: '' } as const;
  const identities = theirs && groups(theirs);
  return refuseHello(
    { clusterId: 'c', nodeId: '1', identities: groups(ours) },
    { ...hello, version: PROTOCOL_VERSION, identities },
  );
}

describe('a peer of a cluster of the same name', () => {
  test.each<[string, Record<string, string> | undefined, Record<string, string>]>([
    ['an older one that does not tell', undefined, { g: 'a' }],
    ['one whose cluster has just begun', { g: '' }, { g: 'a' }],
    ['one of the same cluster', { g: 'a' }, { g: 'a' }],
    ['one that has other groups', { h: 'b' }, { g: 'a' }],
    ['one of whose many groups one is of another cluster', { g: 'a', h: 'b' }, { g: 'a', h: 'x' }],
  ])('is accepted: %s', (_, theirs, ours) => {
    expect(refusal(theirs, ours)).toBeUndefined();
  });

  test('is refused when it is another cluster, and told how a node changes clusters', () => {
    expect(refusal({ g: 'b' }, { g: 'a' })).toBe(
      'node "2" belongs to the cluster b, and node "1" to the cluster a, in group "g": a node joins another cluster with an empty data directory',
    );
  });
});
