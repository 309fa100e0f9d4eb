import { afterEach, expect, test } from 'vitest';
import { isLong } from '../../../../../tests/support/tier.js';
import { RaftError } from '../../../src/index.js';
import type { Applied, Session } from '../../../src/index.js';
import { testCluster } from '../support/cluster.js';
import type { Member, TestCluster } from '../support/cluster.js';
import { Ledger } from '../support/ledger.js';
import { watch } from '../support/outcome.js';
import type { Outcome } from '../support/outcome.js';
import { recorder } from '../support/recorder.js';

let cluster: TestCluster;
afterEach(() => cluster.end());

const turns = 16;
const lastTurnOfCalls = 8;
/** When the fault occurs. The merge gate tries one point, in the middle of the calls. */
const faultTurns = isLong ? Array.from({ length: turns }, (_, turn) => turn) : [5];

interface Fault {
  /** The node that fails. Defaults to the leader, node 1. Node 2 is a follower. */
  readonly victim?: '2';
  /** Injects the fault while calls are in progress. */
  readonly inject: (victim: Member) => void | Promise<void>;
  /** Returns a hook that the victim's state machine runs before each batch. */
  readonly apply?: (isInjected: () => boolean) => (entries: readonly Applied<string>[]) => void | Promise<void>;
}

const broken = new Error('broken');

/** Faults that take a node out while it is handling calls. */
const faults: Record<string, Fault> = {
  'leader is stopped': { inject: ({ node }) => void node.stop() },
  'leader loses its disk': { inject: ({ storage }) => void (storage.failAppend = () => broken) },
  'leader has a disk that hangs': { inject: ({ storage }) => storage.hold() },
  'leader is partitioned': { inject: ({ id }) => cluster.network.isolate(id) },
  'leader cannot receive messages': {
    inject: ({ id }) => {
      cluster.network.cutOneWay('2', id);
      cluster.network.cutOneWay('3', id);
    },
  },
  'leader cannot send messages': {
    inject: ({ id }) => {
      cluster.network.cutOneWay(id, '2');
      cluster.network.cutOneWay(id, '3');
    },
  },
  'leader has a state machine that throws': {
    inject: () => {},
    apply: (isInjected) => () => {
      if (isInjected()) throw broken;
    },
  },
  'leader has a state machine that hangs': {
    inject: () => {},
    apply: (isInjected) => () => (isInjected() ? new Promise(() => {}) : undefined),
  },
  'follower is stopped': { victim: '2', inject: ({ node }) => void node.stop() },
  'follower loses its disk': { victim: '2', inject: ({ storage }) => void (storage.failAppend = () => broken) },
  'follower is partitioned': { victim: '2', inject: ({ id }) => cluster.network.isolate(id) },
  'follower has a state machine that hangs': {
    victim: '2',
    inject: () => {},
    apply: (isInjected) => () => (isInjected() ? new Promise(() => {}) : undefined),
  },
  'leader is blocked for longer than an election timeout': {
    inject: ({ id }) => {
      cluster.network.isolate(id);
      cluster.clock.stall(500);
      cluster.network.rejoin(id);
    },
  },
};

/** The state of one test run. */
interface Run {
  readonly ledger: Ledger;
  readonly aborts: AbortController[];
  /** Calls that the ledger does not track. */
  readonly others: Outcome<unknown>[];
  /** Keyed by the id of the node that opened the session. */
  readonly sessions: ReadonlyMap<string, Session<string, string>>;
}

/** Makes every kind of call on a node. Some have short timeouts, and some are aborted later. */
function call({ ledger, aborts, others, sessions }: Run, { id, node }: Member, turn: number): void {
  const abort = new AbortController();
  aborts.push(abort);
  const endings = [{}, { timeoutMs: 20 + turn }, { signal: abort.signal }];
  const opened = sessions.get(id);
  for (const options of endings) {
    ledger.propose(node, options);
    ledger.write((text) => opened?.propose(text, options) ?? Promise.reject(new Error('no session')));
    ledger.read(node, options);
    ledger.read(node, { ...options, level: 'lease' });
    ledger.read(node, { ...options, level: { boundedStalenessMs: 0 } });
  }
  const session = { id: opened?.id ?? 0, sequence: 1000 + turn };
  ledger.write((text) => node.propose(text, { session }));
  for (const level of ['local', { atLeast: 5 + turn }, { boundedStalenessMs: 30 }] as const) {
    others.push(watch(node.read('all', { level, signal: abort.signal })));
  }
  others.push(watch(node.registerSession({ timeoutMs: 20 + turn })), watch(node.keepSession(session.id)));
  others.push(
    watch(node.closeSession(1)),
    watch(node.openSession({ signal: abort.signal })),
    watch(opened?.keepAlive() ?? Promise.resolve()),
  );
  aborts[aborts.length - 6]?.abort();
}

async function begin(): Promise<Run> {
  await cluster.elect();
  const sessions = new Map<string, Session<string, string>>();
  for (const id of ['1', '2']) {
    const opened = watch(cluster.member(id).node.openSession());
    await cluster.clock.advance(50);
    if (opened.value !== undefined) sessions.set(id, opened.value);
  }
  return { ledger: new Ledger(), aborts: [], others: [], sessions };
}

for (const [how, { victim = '1', inject, apply }] of Object.entries(faults)) {
  test(`every call ends with a correct outcome when a ${how}`, async () => {
    for (const at of faultTurns) {
      let isInjected = false;
      const machine = apply && recorder(apply(() => isInjected));
      cluster = testCluster({ options: (id) => (id === victim && machine ? { stateMachine: machine } : {}) });
      const run = await begin();
      for (let turn = 0; turn < turns; turn++) {
        if (turn <= lastTurnOfCalls) for (const id of ['1', '2']) call(run, cluster.member(id), turn);
        if (turn === at) {
          isInjected = true;
          await inject(cluster.member(victim));
        }
        await cluster.clock.turn();
      }
      for (const abort of run.aborts) abort.abort();
      await cluster.clock.advance(6000);
      expect([at, run.ledger.problems(await agreed(cluster, victim))]).toEqual([at, []]);
      const foreign = run.others.filter(({ end, error }) => end !== 'done' && !(error instanceof RaftError));
      expect([at, foreign]).toEqual([at, []]);
      await cluster.end();
    }
  });
}

/** Restarts the victim from its storage, waits for the cluster to converge, and returns the applied commands. */
async function agreed({ clock, network, recreate, member }: TestCluster, victim: string): Promise<string[]> {
  network.heal();
  const disk = member(victim).storage;
  disk.release();
  disk.failAppend = undefined;
  const again = await recreate(victim);
  await again.node.start();
  const last = (): Member | undefined => cluster.members.find((member) => member.node.status().role === 'leader');
  await clock.until(() => last() !== undefined, 'a leader is elected');
  void last()?.node.propose('end');
  await clock.advance(1000);
  const logs = cluster.members.map((member) => member.machine.applied.map((entry) => entry.command));
  expect(logs[1]).toEqual(logs[0]);
  expect(logs[2]).toEqual(logs[0]);
  expect(logs[0]?.at(-1)).toBe('end');
  return logs[0] ?? [];
}
