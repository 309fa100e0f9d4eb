import { cpSync, lstatSync } from 'node:fs';
import { ChannelError, defineStateMachine } from '@raft/core';
import type { Applied, AttachContext, Connector } from '@raft/core';
import { KvStateMachine } from '@raft/kv';
import { connect } from '@raft/service';
import { inspectFileStorage } from '@raft/storage-file';
import { tcpConnector } from '@raft/transport-tcp';
import { describe, expect, expectTypeOf, it, onTestFinished } from 'vitest';
import { skipStalls } from '../../../tests/support/stall-free-clock.js';
import { appClient } from '../src/app/client.js';
import { joinCluster } from '../src/index.js';
import type { Cluster, JoinOptions } from '../src/index.js';
import { freePeers, start, temporaryDirectory } from './support.js';

skipStalls();

const noAccounts: Record<string, number> = {};
const bank = defineStateMachine({
  initial: noAccounts,
  commands: {
    deposit(state, name: string, amount: number) {
      if (amount < 0) throw new Error('negative amount');
      return (state[name] = (state[name] ?? 0) + amount);
    },
    close: (state, name: string) => delete state[name],
  },
  queries: { balance: (state, name: string) => state[name] ?? 0 },
});

/** Asynchronous, and without codecs. */
class Journal {
  text = '';
  versions: number[] = [];
  context: AttachContext | undefined;
  commandVersions = { latest: 0, of: () => 0 };

  async apply(entries: readonly Applied<Uint8Array>[]): Promise<number[]> {
    await new Promise(setImmediate);
    return entries.map(({ command }) => (this.text += Buffer.from(command).toString()).length);
  }
  query(from: number | undefined): string {
    return this.text.slice(from);
  }
  async *snapshot(): AsyncGenerator<Uint8Array> {
    yield Buffer.from(this.text);
  }
  async restore(chunks: AsyncIterable<Uint8Array>): Promise<void> {
    this.text = '';
    for await (const chunk of chunks) this.text += Buffer.from(chunk).toString();
  }
  upgraded(version: number): void {
    this.versions.push(version);
  }
  attach(context: AttachContext): () => void {
    this.context = context;
    return () => (this.context = undefined);
  }
}

const patient = { timeoutMs: 20_000 };
const quiet = { logger() {}, electionTimeoutMs: { min: 300, max: 600 } };

async function startBank(options: Partial<JoinOptions>, stateMachine = bank) {
  const directory = options.directory ?? (await temporaryDirectory());
  const cluster = await joinCluster({ ...quiet, ...options, directory, stateMachine });
  onTestFinished(cluster.close);
  return cluster;
}

/** Copies the files of a running member, which lack the snapshot of a clean stop. */
async function asAfterCrash(directory: string): Promise<string> {
  const copy = await temporaryDirectory();
  cpSync(directory, copy, { recursive: true, filter: (path) => !lstatSync(path).isSocket() });
  return copy;
}

async function threeMembers() {
  const peers = await freePeers(3);
  return Promise.all(
    Object.keys(peers).map(async (id) => ({ ...quiet, id, peers, directory: await temporaryDirectory() })),
  );
}

async function expectAgreement({ node }: Cluster, members: number): Promise<void> {
  const result = await node.check(patient);
  expect(result.members).toHaveLength(members);
  expect(result).toMatchObject({ ok: true });
}

describe('joinCluster({ stateMachine })', () => {
  it('keeps both states through a snapshot and a restart, and refuses to start without it', async () => {
    const directory = await temporaryDirectory();
    const first = await startBank({ directory });
    expectTypeOf(await first.app.propose(['deposit', 'ada', 1])).toEqualTypeOf<number>();
    await first.kv.set('a', '1');
    await first.node.snapshot();
    expect(await first.app.propose(['deposit', 'ada', 2])).toBe(3);
    await expect(first.app.propose(['deposit', 'ada', -1])).rejects.toMatchObject({
      code: 'RAFT_COMMAND_REJECTED',
      message: expect.stringContaining('negative amount'),
    });
    await expect(first.app.propose(['steal'] as never)).rejects.toMatchObject({ code: 'RAFT_INVALID_ARGUMENT' });
    await expect(first.node.propose(Uint8Array.of(0, 1, 2))).rejects.toMatchObject({ code: 'RAFT_INVALID_ARGUMENT' });
    await first.close();
    await expect(first.app.read(['balance', 'ada'])).rejects.toMatchObject({ code: 'RAFT_ABORTED' });

    await expect(start({ directory })).rejects.toMatchObject({ code: 'RAFT_COMMAND_VERSION' });
    const { app, kv } = await startBank({ directory });
    expect(await app.read(['balance', 'ada'])).toBe(3);
    expect(await kv.get('a')).toBeDefined();
  });

  it('survives storage recover, and a start without it afterward', async () => {
    const peers = await freePeers(1);
    const member = { id: '1', peers, directory: await temporaryDirectory() };
    const first = await startBank(member);
    await first.app.propose(['deposit', 'ada', 1], patient);
    await first.close();
    const inspector = await inspectFileStorage({ directory: member.directory });
    const configuration = { voters: ['1'], outgoing: [], learners: [], stores: {}, returning: [], addresses: peers };
    const copyTo = `${await temporaryDirectory()}/backup`;
    await inspector.recover({ apply: true, copyTo, clusterId: 'new', configuration });
    await inspector.close();

    await expect(start({ ...member, clusterId: 'new' })).rejects.toThrow('runs only the key-value store');
    const { app } = await startBank({ ...member, clusterId: 'new' });
    expect(await app.propose(['deposit', 'ada', 1], patient)).toBe(2);
  });

  it('runs an asynchronous state machine without codecs, with its hooks', async () => {
    const journal = Object.assign(new Journal(), { commandVersions: { latest: 2, of: () => 2 } });
    const cluster = await joinCluster({ ...quiet, directory: await temporaryDirectory(), stateMachine: journal });
    onTestFinished(cluster.close);
    const { app, kv } = cluster;
    await Promise.all([app.propose(Buffer.from('a')), kv.set('k', '')]);
    const mixed = [app.propose(Buffer.from('b')), kv.delete('k'), app.propose(Buffer.from('c'))];
    expect(await Promise.all(mixed)).toMatchObject([2, { existed: true }, 3]);
    expect(await journal.context!.node.propose(Buffer.from('d'))).toBe(4);
    expect([await app.read(undefined), await app.read(2)]).toEqual(['abcd', 'cd']);
    expectTypeOf(app.read).returns.resolves.toEqualTypeOf<string>();
    expect(journal.versions).toEqual([2]);
    await cluster.close();
    expect(journal.context).toBeUndefined();
  });

  it('takes commandVersions as an option, with the types of the state machine', async () => {
    const cluster = await joinCluster({
      ...quiet,
      directory: await temporaryDirectory(),
      stateMachine: bank,
      commandVersions: {
        latest: 0,
        of([name]) {
          expectTypeOf(name).toEqualTypeOf<'deposit' | 'close'>();
          return name === 'close' ? 1 : 0;
        },
      },
    });
    onTestFinished(cluster.close);
    expect(await cluster.app.propose(['deposit', 'ada', 1], patient)).toBe(1);
    await expect(cluster.app.propose(['close', 'ada'])).rejects.toMatchObject({ code: 'RAFT_COMMAND_VERSION' });

    const commandVersions = { latest: 1, of: () => 0 };
    await expect(start({ commandVersions })).rejects.toThrow('commandVersions requires stateMachine');
    const stateMachine = new URL('thread-machine.mjs', import.meta.url);
    await expect(start({ commandVersions, stateMachine, thread: true })).rejects.toThrow('set it on the state machine');
  });

  it.for(['commands', 'rows'] as const)('needs a removed command only to replay it, with %s', async (replicate) => {
    const member = { ...quiet, directory: await temporaryDirectory() };
    const define = <Commands extends Record<string, () => number>>(commands: Commands) =>
      defineStateMachine({ replicate, initial: {}, commands, queries: {} });
    const cluster = await joinCluster({ ...member, stateMachine: define({ deposit: () => 0, close: () => 0 }) });
    onTestFinished(cluster.close);
    await cluster.app.propose(['close'], patient);
    const directory = await asAfterCrash(member.directory);
    await cluster.close();
    const stateMachine = define({ deposit: () => 0 });
    const outcome = await start({ ...member, directory, stateMachine }).then(() => 'started', String);
    expect(outcome).toContain(replicate === 'rows' ? 'started' : 'start a version that defines close');
    await start({ ...member, stateMachine });
  });

  it('rejects a persistent, incomplete or used state machine', async () => {
    const directory = await temporaryDirectory();
    const persistent = { ...bank(), appliedIndex: () => 0 };
    await expect(start({ stateMachine: persistent })).rejects.toThrow('appliedIndex');
    await expect(start({ stateMachine: { apply() {} } as never })).rejects.toThrow('stateMachine.query');

    const plain = await start({ directory });
    await plain.kv.set('a', '1');
    await plain.node.snapshot();
    await plain.close();
    const used = bank();
    const first = await startBank({ directory }, () => used);
    await first.app.propose(['deposit', 'ada', 1]);
    const crashed = await asAfterCrash(directory);
    await first.close();
    await expect(start({ stateMachine: used })).rejects.toThrow('already used');
    await expect(start({ directory: crashed, stateMachine: used })).rejects.toThrow('already used');
    // The snapshot of a clean stop replaces the used state.
    expect(await (await startBank({ directory }, () => used)).app.read(['balance', 'ada'])).toBe(1);
  });

  it('is added in a rolling deploy, and then sent to a new member in a snapshot', async () => {
    const members = await threeMembers();
    const old = await Promise.all(members.map((member) => start(member)));
    await old[0]!.kv.set('a', '1', patient);
    const redeploy = (at: number) => old[at]!.close().then(() => startBank(members[at]!));
    const one = await redeploy(0);
    await expect(one.app.propose(['deposit', 'ada', 1], patient)).rejects.toMatchObject({
      code: 'RAFT_COMMAND_VERSION',
    });
    await expectAgreement(one, 3);

    // Until the last member has it, a member can go back.
    await one.node.snapshot();
    await one.close();
    old[0] = await start(members[0]);
    const storeVersion = new KvStateMachine().commandVersions.latest;
    const all = [await redeploy(0), await redeploy(1), await redeploy(2)] as const;
    await expect.poll(() => all[0].node.status().commandVersion).toBeGreaterThan(storeVersion);
    expect(await all[0].app.propose(['deposit', 'ada', 5], patient)).toBe(5);
    const { firstIndex } = all[0].node.status();

    for (const { node, app } of all) {
      await app.read(['balance', 'ada'], patient);
      node.configure({ retainedEntries: 0 });
      await node.snapshot();
    }
    const address = (await freePeers(4))['4']!;
    const added = await startBank({ id: '4', peers: { ...members[0]!.peers, 4: address }, join: true });
    await all[0].node.changeMembership({ add: ['4'], addresses: { 4: address } }, patient);
    expect(await added.app.read(['balance', 'ada'], patient)).toBe(5);
    expect(added.node.status().firstIndex).toBeGreaterThan(firstIndex);
    await expectAgreement(added, 4);

    const remote = connect({
      stateMachine: bank,
      peers: members[0]!.peers,
      connector: tcpConnector({ clusterId: 'raft' }),
    });
    onTestFinished(() => remote.close());
    expect(await remote.propose(['deposit', 'ada', 1], patient)).toBe(6);
  });

  it("applies a follower's commands once across a failover, and gates the application's versions", async () => {
    const members = await threeMembers();
    const next = () => ({
      ...bank(),
      commandVersions: { latest: 1, of: ([name]: [string]) => (name === 'close' ? 1 : 0) },
    });
    const all = await Promise.all(members.map((member, at) => startBank(member, at === 0 ? next : bank)));
    await all[0]!.app.propose(['deposit', 'bob', 1], patient);
    await expect(all[0]!.app.propose(['close', 'bob'], patient)).rejects.toMatchObject({
      code: 'RAFT_COMMAND_VERSION',
    });

    const leader = all.find(({ node }) => node.status().role === 'leader')!;
    const follower = all.find((cluster) => cluster !== leader)!;
    await follower.app.propose(['deposit', 'bob', 1], patient);
    // Stop the leader as soon as it has committed a command, before the follower learns the outcome.
    await leader.app.read(['balance', 'bob'], patient);
    const unsubscribe = leader.node.on('applied', () => (unsubscribe(), void leader.node.stop()));
    const balances = Array.from({ length: 50 }, () => follower.app.propose(['deposit', 'ada', 1], patient));
    expect(await Promise.all(balances)).toEqual(Array.from({ length: 50 }, (_, at) => at + 1));
    expect(await follower.app.read(['balance', 'ada'], patient)).toBe(50);
  });

  it('applies a command once through a connector that loses the response with the leader', async () => {
    const members = await threeMembers();
    const all = await Promise.all(members.map((member) => startBank(member)));
    await all[0]!.app.propose(['deposit', 'ada', 1], patient);
    const leader = all.find(({ node }) => node.status().role === 'leader')!;
    const follower = all.find((cluster) => cluster !== leader)!;
    let host = leader;
    let losesResponse = false;
    const connector: Connector = {
      connect(address, options) {
        const target = address === 'local' ? members[0]!.peers[host.node.id]! : address;
        const channel = tcpConnector({ clusterId: 'raft' }).connect(target, options);
        const request = channel.request.bind(channel);
        channel.request = async (...args) => {
          const response = await request(...args);
          if (!losesResponse) return response;
          losesResponse = false;
          host = follower;
          channel.close();
          await leader.node.stop();
          throw new ChannelError('RAFT_CHANNEL_LOST', 'the host has exited', 'maybe');
        };
        return channel;
      },
    };
    const { app, client } = appClient(bank)(leader.node.id, connector, 'an-unchecked-token', quiet.logger);
    onTestFinished(() => client.close());
    await app.propose(['deposit', 'ada', 1], patient);
    losesResponse = true;
    expect(await app.propose(['deposit', 'ada', 1], patient)).toBe(3);
    expect(host).toBe(follower);
    expect(await follower.app.read(['balance', 'ada'], patient)).toBe(3);
  });
});

it('lets an old instance finish closing when its removal enables the state machine', async () => {
  const discover = Object.values(await freePeers(2));
  const problems: string[] = [];
  const options = { ...quiet, ephemeral: true, bootstrapExpect: 1 };
  const old = await joinCluster({
    ...options,
    discover: discover[0],
    listen: discover[0],
    logger: (level, message) => void (level === 'error' && problems.push(message)),
    onFatal: (error) => void problems.push(error.message),
  });
  onTestFinished(old.close);
  await old.ready(patient);
  const next = await joinCluster({ ...options, discover, listen: discover[1], stateMachine: bank });
  onTestFinished(next.close);
  await next.ready(patient);

  await old.close();
  expect(problems).toEqual([]);
  expect(await next.app.propose(['deposit', 'ada', 1], patient)).toBe(1);
});
