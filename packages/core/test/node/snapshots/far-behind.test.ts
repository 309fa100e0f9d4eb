import { afterEach, describe, expect, test } from 'vitest';
import { testCluster } from '../support/cluster.js';
import type { Member, Options, TestCluster } from '../support/cluster.js';
import { recorder } from '../support/recorder.js';
import type { Recorder } from '../support/recorder.js';

const ENTRIES = 10_500;
const MiB = 1024 * 1024;

let cluster: TestCluster;
let state: { bytes: number; snapshots: number; fault?: 'throw' | 'hang' };
afterEach(() => cluster.end());

/** Its snapshots have the size in `state`, and `applied` holds only the commands that it has replayed. */
function machine(): Recorder {
  return {
    ...recorder(),
    async *snapshot() {
      state.snapshots++;
      if (state.fault === 'throw') throw new Error('not implemented');
      if (state.fault === 'hang') await new Promise(() => {});
      yield new Uint8Array(state.bytes);
    },
    async restore() {},
  };
}

async function start(options: Partial<Options> = {}, ids = ['1']): Promise<Member> {
  state = { bytes: 100, snapshots: 0 };
  cluster = testCluster({ ids, options: () => ({ stateMachine: machine(), ...options }) });
  return cluster.elect();
}

async function settled(work: Promise<unknown>): Promise<void> {
  let isDone = false;
  const done = work.finally(() => (isDone = true));
  await cluster.clock.until(() => isDone, 'the call ends');
  await done;
}

const write = ({ node }: Member, count = ENTRIES): Promise<void> =>
  settled(Promise.all(Array.from({ length: count }, () => node.propose('x'))));

/** Resolves with the number of commands that the member applied to catch up. */
async function replayedBy({ node, machine: { applied } }: Member): Promise<number> {
  const { lastIndex } = cluster.member('1').node.status();
  await cluster.clock.until(() => node.status().appliedIndex >= lastIndex, 'the member catches up');
  return applied.length;
}

async function join(id = '4'): Promise<number> {
  const member = await cluster.join(id);
  await settled(
    cluster.member('1').node.changeMembership({ learners: [id], addresses: { [id]: `127.0.0.1:700${id}` } }),
  );
  return replayedBy(member);
}

describe.for([false, true])('a new member, when the leader has an old snapshot: %s', (hasSnapshot) => {
  async function prepare(options: Partial<Options> = {}, count = ENTRIES): Promise<Member> {
    // Without retained entries, the old snapshot is where the log starts.
    const leader = await start({ retainedEntries: 0, ...options });
    if (hasSnapshot) await settled(leader.node.snapshot());
    state.snapshots = 0;
    await write(leader, count);
    return leader;
  }

  test('gets a new snapshot instead of a long log', async () => {
    await prepare();
    expect([await join(), state.snapshots]).toEqual([0, 1]);
  });

  test('replays a short log', async () => {
    await prepare({}, 100);
    expect([await join(), state.snapshots]).toEqual([100, 0]);
  });

  test('replays the log if the state is larger, which the leader finds out only once', async () => {
    await prepare();
    state.bytes = 2 * MiB;
    expect([await join('4'), await join('5'), state.snapshots]).toEqual([ENTRIES, ENTRIES, 1]);
  });

  test('replays the log if automatic snapshots are off', async () => {
    await prepare({ snapshotThresholdEntries: 0 });
    expect([await join(), state.snapshots]).toEqual([ENTRIES, 0]);
  });

  test.for(['throw', 'hang'] as const)('replays the log if snapshots %s', async (fault) => {
    const leader = await prepare();
    state.fault = fault;
    expect([await join(), leader.node.status().snapshotError]).toEqual([ENTRIES, undefined]);
  });
});

test('a voter that returns far behind replays the log, so that its state machine sees every command', async () => {
  const leader = await start({}, ['1', '2', '3']);
  const member = await cluster.recreate('3', { stateMachine: machine() });
  await write(leader);
  await member.node.start();
  expect([await replayedBy(member), state.snapshots]).toEqual([ENTRIES, 0]);
});

test('a restarted leader does not serialize a state whose stored snapshot is larger than the log', async () => {
  const leader = await start();
  state.bytes = 2 * MiB;
  await settled(leader.node.snapshot());
  await write(leader);
  await settled((await cluster.recreate('1', { stateMachine: machine() })).node.start());
  await cluster.elect();
  expect([await join(), state.snapshots]).toEqual([ENTRIES, 1]);
});
