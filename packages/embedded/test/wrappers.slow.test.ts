import { createHash } from 'node:crypto';
import { join } from 'node:path';
import { defineObjects, defineStateMachine, startNode, structuredCodec, systemClock } from '@raft/core';
import type { Logger, RaftNode, StateMachine } from '@raft/core';
import { simulatedChecks } from '@raft/core/internal';
import { KvStateMachine } from '@raft/kv';
import { fileStorage } from '@raft/storage-file';
import { tcpTransport } from '@raft/transport-tcp';
import { beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest';
import { skipStalls } from '../../../tests/support/stall-free-clock.js';
import { joinCluster } from '../src/index.js';
import { freePeers, temporaryDirectory } from './support.js';

skipStalls();
beforeAll(() => {
  // The first automatic check would otherwise take 10 seconds in each test.
  simulatedChecks.set(systemClock(), { timeScale: 0.02, createHash: () => createHash('sha256') });
  return () => simulatedChecks.delete(systemClock());
});

type Machine = StateMachine<unknown>;
type Node = RaftNode<unknown, unknown, unknown, unknown>;
interface Setup {
  id: string;
  peers: Record<string, string>;
  directory: string;
  stateMachine: Machine;
  logger: Logger;
  autoCheck?: boolean;
}
interface Member {
  app: Pick<Node, 'propose' | 'read'>;
  node: Pick<Node, 'status'>;
  close: () => Promise<void>;
}

const patient = { timeoutMs: 30_000 };
const hosts: Record<string, (setup: Setup) => Promise<Member>> = {
  async startNode({ peers, directory, ...rest }) {
    const node = await startNode({
      ...rest,
      bootstrap: peers,
      storage: fileStorage({ directory }),
      transport: tcpTransport,
    });
    return { app: node, node, close: () => node.stop() };
  },
  joinCluster: (setup) => joinCluster(setup) as never,
};

/** These wrappers replace `apply`, which only logged commands allow. */
const definition = (fee: number, commands = {}) => ({
  replicate: 'commands' as const,
  initial: { total: 0 },
  commands: { order: (state: { total: number }) => (state.total += fee), ...commands },
  queries: { total: (state: { total: number }) => state.total },
});
const shop = (fee = 1, commands = {}) => defineStateMachine(definition(fee, commands))() as Machine;

const methodsOf = (inner: Machine): Machine => ({
  apply: (entries) => inner.apply(entries),
  query: (query) => inner.query(query),
  snapshot: () => inner.snapshot(),
  restore: (chunks, index) => inner.restore(chunks, index),
});
const forwarding = (inner: Machine): Machine => ({
  ...methodsOf(inner),
  codec: inner.codec!,
  resultCodec: inner.resultCodec!,
});
const spread = (inner: Machine): Machine => ({
  ...inner,
  apply: (entries) => inner.apply(entries),
  upgraded() {},
  attach: () => () => {},
});
const hiding = (inner: Machine): Machine => ({
  ...methodsOf(inner),
  apply: (entries) => Promise.resolve().then(() => inner.apply(entries)),
  codec: { encode: (command) => inner.codec!.encode(command), decode: (bytes) => inner.codec!.decode(bytes) },
});

describe.each(Object.entries(hosts))('%s', (_, host) => {
  async function cluster() {
    const [peers, root] = [await freePeers(2), await temporaryDirectory()];
    return async (id: string, stateMachine: Machine, options: Partial<Setup> = {}) => {
      const warnings: string[] = [];
      const logger: Logger = (_level, message, fields) =>
        void (fields?.['event'] === 'state_machine_unprotected' && warnings.push(message));
      const member = await host({ id, peers, directory: join(root, id), stateMachine, logger, ...options });
      onTestFinished(member.close);
      return { app: member.app, node: member.node, close: member.close, warnings };
    };
  }

  it.each([
    { kind: 'plain', wrap: (inner: Machine) => inner, keepsAll: true },
    { kind: 'spread', wrap: spread, keepsAll: true },
    { kind: 'forwarding', wrap: forwarding, keepsAll: false },
  ])('a $kind state machine keeps each protection, or gets one warning', async ({ wrap, keepsAll }) => {
    const start = await cluster();
    const inner = shop(1, { refund() {} });
    const [upgraded, old] = await Promise.all([start('1', wrap(inner)), start('2', wrap(shop(2)))]);
    await old.app.propose(['order'], patient);

    // The guard for new commands.
    await expect(upgraded.app.propose(['refund'], patient)).rejects.toMatchObject({ code: 'RAFT_COMMAND_VERSION' });
    expect(old.node.status().state).toBe('running');

    // The automatic check.
    await expect.poll(() => old.node.status().lastCheck?.differing).toEqual(keepsAll ? ['1', '2'] : undefined);

    // No replay after a clean stop.
    await old.close();
    const restarted = await start('2', wrap(shop(3)));
    expect(await restarted.app.read(['total'], patient)).toBe(keepsAll ? 2 : 3);

    // One node per instance.
    const reuse = (await cluster())('1', wrap(inner)).then(() => 'started', String);
    expect(await reuse).toContain(keepsAll ? 'in use by node 1' : 'started');

    const warning = expect.stringMatching(
      /reruns old commands.*reused instance.*spread syntax.*check is off.*autoCheck/,
    );
    expect(upgraded.warnings).toEqual(keepsAll ? [] : [warning]);
  });

  it('warns once of a wrapper that hides the commands, unless they have versions', async () => {
    const start = await cluster();
    const commandVersions = { latest: 1, of: () => 0 };
    const members = await Promise.all([start('1', hiding(shop())), start('2', { ...hiding(shop()), commandVersions })]);
    for (const { app } of [...members, ...members]) await app.propose(['order'], patient);
    expect(members.map(({ warnings }) => warnings)).toEqual([[expect.stringContaining('hides the names')], []]);
  });

  it('warns of a wrapper that adds a second definition', async () => {
    const start = await cluster();
    const router = (): Machine => ({ ...shop(), ...methodsOf(shop(1, { refund() {} })), codec: structuredCodec() });
    const [{ app, warnings }] = await Promise.all([start('1', router(), { autoCheck: false }), start('2', router())]);
    await app.propose(['refund'], patient);
    await expect.poll(() => warnings).toEqual([expect.stringContaining('hides the names')]);
  });

  it('starts a forwarding wrapper that translates a retired command', async () => {
    const start = await cluster();
    const members = await Promise.all(['1', '2'].map((id) => start(id, forwarding(shop(1, { buy() {} })))));
    await members[1]!.app.propose(['buy'], patient);
    await members[1]!.close();
    const inner = shop();
    const { app } = await start('2', {
      ...forwarding(inner),
      apply: (entries) => inner.apply(entries.map((entry) => ({ ...entry, command: ['order'] }))),
    });
    expect(await app.read(['total'], patient)).toBe(1);
  });

  const traced = () =>
    new Proxy(shop(), {
      get(target, key) {
        const value = Reflect.get(target, key);
        return typeof value === 'function' && key !== 'snapshot' ? async (...args: unknown[]) => value(...args) : value;
      },
    });
  const withHooks = { ...definition(1), upgraded() {}, attach() {} };
  const withDigest = () => ({ ...shop(), digest: () => '' });
  class OwnFormat extends KvStateMachine {
    override async *snapshot() {
      yield* super.snapshot();
    }
  }

  it.each<[string, () => object, Partial<Setup>, string[]]>([
    ['hooks in defineStateMachine', defineStateMachine(withHooks), {}, ['ignores attach and upgraded']],
    ['hooks in defineObjects', defineObjects(withHooks), {}, ['ignores attach and upgraded']],
    ['a tracing proxy', traced, {}, []],
    ['a replaced digest', withDigest, {}, ['check is off']],
    ['a replaced digest and autoCheck', withDigest, { autoCheck: false }, []],
    ['a subclass of the store', () => new (class extends KvStateMachine {})(), {}, []],
    ['a subclass with its own snapshot', () => new OwnFormat(), {}, ['check is off']],
  ])('warns as needed with %s', async (_name, machine, options, expected) => {
    const { warnings } = await (await cluster())('1', machine() as Machine, options);
    expect(warnings).toEqual(expected.map((text) => expect.stringContaining(text)));
  });

  it('prints the warning without a logger', async () => {
    using printed = vi.spyOn(console, 'error').mockImplementation(() => {});
    await (
      await cluster()
    )('1', forwarding(shop()), { logger: undefined as never });
    expect(printed).toHaveBeenCalledWith(expect.stringMatching(/^raft warn: .*\[state_machine_unprotected\]/));
  });
});
