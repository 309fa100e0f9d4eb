import { expect, it } from 'vitest';
import { Disk } from '../../../testkit/src/simulator/core/disk.js';
import { Raft } from '../../src/consensus/raft.js';
import { Cluster } from './support/cluster.js';

it.each([
  ['founds a cluster once the others grant its poll', { preVote: true, term: 1 }, 1],
  ['ignores votes for a campaign from before it lost its disk', { preVote: false, term: 3 }, 0],
  ['ignores pre-votes for such a campaign', { preVote: true, term: 3 }, 0],
])('a node with an empty log %s', (_, response, lastIndex) => {
  const { configuration: founding, options } = new Cluster().raft('1')['state'];
  const raft = new Raft(options, { ...new Disk().restore(), founding }, 0);
  for (const from of ['2', '3'])
    raft.receive({ type: 'requestVoteResponse', from, to: '1', granted: true, storeId: '', ...response }, 0);
  expect(raft.lastIndex).toBe(lastIndex);
});
