import { afterEach, describe, expect, test } from 'vitest';
import type { Message, NodeId } from '../../../src/index.js';
import type { InternalProposeOptions } from '../../../src/internal.js';
import { testCluster } from '../support/cluster.js';
import type { Member, TestCluster } from '../support/cluster.js';
import { watch } from '../support/outcome.js';
import type { Outcome } from '../support/outcome.js';

let cluster: TestCluster;
afterEach(() => cluster.end());

const longTimeout = { timeoutMs: 60_000 };
const texts = (member: Member): string[] => member.machine.applied.map((entry) => entry.command);
const hasEntries = (message: Message): boolean => message.type === 'appendEntries' && message.entries.length > 0;

/** Starts a cluster that node 1 leads. Returns a function that decides which messages arrive from then on. */
async function start(ids: readonly NodeId[]): Promise<(arrives: (message: Message) => boolean) => void> {
  cluster = testCluster({ ids });
  await cluster.elect();
  let filter: (message: Message) => boolean = () => true;
  cluster.network.block((message) => !filter(message));
  return (arrives) => void (filter = arrives);
}

/** Lets only the given nodes communicate, and lets only the first of them campaign. */
const among =
  (...ids: readonly NodeId[]) =>
  ({ from, to, type }: Message): boolean =>
    ids.includes(from) && ids.includes(to) && (type !== 'requestVote' || from === ids[0]);

async function elected(id: NodeId): Promise<void> {
  const latest = Math.max(...cluster.members.map(({ node }) => node.status().term));
  await cluster.clock.until(() => {
    const { role, term } = cluster.member(id).node.status();
    return role === 'leader' && term > latest;
  }, `node ${id} leads`);
}

describe('an index that two leaders use (paper, figure 8)', () => {
  /** Node 2 forwards `w` and `x`, which only node 1 appends. Node 2 is then elected and appends `y` at `x`'s index. */
  async function contest(timeoutMs: number) {
    const deliver = await start(['1', '2', '3']);
    const { node } = cluster.member('2');
    const indexes: number[] = [];
    const onAppended = (index: number): void => void indexes.push(index);
    deliver((message) => !hasEntries(message));
    const w = watch(node.propose('w', longTimeout));
    const x = watch(node.propose('x', { timeoutMs, onAppended } as InternalProposeOptions));
    await cluster.clock.advance(20);
    deliver((message) => among('2', '3')(message) && !hasEntries(message));
    await elected('2');
    const y = watch(node.propose('y', { ...longTimeout, onAppended } as InternalProposeOptions));
    await cluster.clock.advance(20);
    expect(indexes).toEqual([indexes[0], indexes[0]]);
    return { deliver, w, x, y };
  }

  test('the earlier command succeeds when its leader returns and commits it', async () => {
    const { deliver, w, x, y } = await contest(60_000);
    deliver(among('1', '3'));
    await elected('1');
    await cluster.clock.advance(100);
    deliver(() => true);
    await cluster.clock.advance(1000);
    expect(texts(cluster.member('2'))).toEqual(['w', 'x']);
    expect([w.end, x.end, y.end]).toEqual(['done', 'done', 'RAFT_UNKNOWN_OUTCOME']);
  });

  test('the earlier command is dropped only when the later entry is committed', async () => {
    const { deliver, w, x, y } = await contest(60_000);
    expect([w.end, x.end]).toEqual(['hanging', 'hanging']);
    deliver(among('2', '3'));
    await cluster.clock.advance(1000);
    expect([w.end, x.end, y.end]).toEqual(['RAFT_PROPOSAL_DROPPED', 'RAFT_PROPOSAL_DROPPED', 'done']);
  });

  test('a timeout of the earlier command leaves its outcome unknown and does not affect the later one', async () => {
    const { deliver, x, y } = await contest(2000);
    await cluster.clock.advance(2000);
    expect(x.end).toBe('RAFT_UNKNOWN_OUTCOME');
    deliver(among('2', '3'));
    await cluster.clock.advance(1000);
    expect(y.end).toBe('done');
  });

  test('both commands report maybeDone when the node stops', async () => {
    const { x, y } = await contest(60_000);
    await cluster.member('2').node.stop();
    await cluster.clock.settle();
    for (const { error } of [x, y]) expect(error).toMatchObject({ code: 'RAFT_NODE_STOPPED', maybeDone: true });
  });
});

describe('a membership change that another leader overwrites', () => {
  /** Nodes 1 and 2 have the change. Node 5 is then elected, and replicates its own entry only to node 1. */
  async function overwrite(): Promise<{ deliver: Awaited<ReturnType<typeof start>>; change: Outcome<unknown> }> {
    const deliver = await start(['1', '2', '3', '4', '5']);
    const { node } = cluster.member('1');
    deliver(among('1', '2'));
    const change = watch(node.changeMembership({ addresses: { '3': 'moved:3' } }, longTimeout));
    await cluster.clock.advance(20);
    expect(cluster.member('2').node.status().membership.addresses['3']).toBe('moved:3');
    deliver((message) => among('5', '3', '4')(message) && !hasEntries(message));
    await elected('5');
    deliver(among('5', '1'));
    await cluster.clock.until(() => node.status().membership.addresses['3'] !== 'moved:3', 'node 1 drops the change');
    return { deliver, change };
  }

  test('succeeds when a node that still has it is elected and commits it', async () => {
    const { deliver, change } = await overwrite();
    deliver(among('2', '3', '4'));
    await elected('2');
    await cluster.clock.advance(100);
    deliver(() => true);
    await cluster.clock.advance(1000);
    expect(change).toMatchObject({ end: 'done', value: { addresses: { '3': 'moved:3' } } });
  });

  test('is dropped only when the other entry is committed', async () => {
    const { deliver, change } = await overwrite();
    expect(change.end).toBe('hanging');
    deliver(among('5', '1', '3', '4'));
    await cluster.clock.advance(2000);
    expect(change.error).toMatchObject({ code: 'RAFT_PROPOSAL_DROPPED', maybeDone: false });
  });
});

describe('a leadership transfer', () => {
  test.each([
    ['is aborted', 'RAFT_ABORTED'],
    ['passes its deadline', 'RAFT_TRANSFER_FAILED'],
    ['is abandoned by the leader', 'RAFT_TRANSFER_FAILED'],
    ['is interrupted by a shutdown', 'RAFT_NODE_STOPPED'],
  ])('that %s reports maybeDone, because a delayed TimeoutNow can still elect the target', async (how, code) => {
    const deliver = await start(['1', '2', '3']);
    const { node, sends } = cluster.member('1');
    deliver(({ type }) => type !== 'timeoutNow');
    const abort = new AbortController();
    const timeoutMs = how === 'passes its deadline' ? 30 : 5000;
    const transfer = watch(node.transferLeadership('3', { timeoutMs, signal: abort.signal }));
    await cluster.clock.advance(20);
    if (how === 'is aborted') abort.abort();
    if (how === 'is interrupted by a shutdown') await node.stop();
    await cluster.clock.until(() => transfer.end !== 'hanging', 'the transfer fails');
    deliver(() => true);
    const delayed = sends.flat().filter(({ type }) => type === 'timeoutNow');
    cluster.transport('1').send('default', delayed);
    await elected('3');
    expect(transfer.error).toMatchObject({ code, maybeDone: true });
  });

  test('that is aborted before it starts reports maybeDone false', async () => {
    await start(['1', '2', '3']);
    const { node } = cluster.member('1');
    const abort = new AbortController();
    const transfer = watch(node.transferLeadership('3', { signal: abort.signal }));
    abort.abort();
    await cluster.clock.advance(1000);
    expect(transfer.error).toMatchObject({ code: 'RAFT_ABORTED', maybeDone: false });
    expect(node.status().role).toBe('leader');
  });
});

describe('a requested snapshot', () => {
  test('reports maybeDone after an abort, and is still taken', async () => {
    await start(['1']);
    const { node } = cluster.member('1');
    const abort = new AbortController();
    const snapshot = watch(node.snapshot({ signal: abort.signal }));
    abort.abort();
    await cluster.clock.advance(100);
    expect(node.status().snapshotIndex).toBeGreaterThan(0);
    expect(snapshot.error).toMatchObject({ code: 'RAFT_ABORTED', maybeDone: true });
  });

  test('reports maybeDone when the node stops', async () => {
    await start(['1']);
    const { node } = cluster.member('1');
    const snapshot = watch(node.snapshot());
    await node.stop();
    await cluster.clock.settle();
    expect(snapshot.error).toMatchObject({ code: 'RAFT_NODE_STOPPED', maybeDone: true });
  });
});
