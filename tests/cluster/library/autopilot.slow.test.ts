import { startNode } from '@raft/core';
import type { Address, Logger, LogLevel } from '@raft/core';
import { kvService, KvStateMachine } from '@raft/kv';
import { generateNodeId } from '../../../packages/member/src/autopilot/shared/api.js';
import { startAutopilot } from '../../../packages/member/src/autopilot/autopilot.js';
import { memoryStorage } from '@raft/storage-memory';
import { tcpConnector, tcpTransport } from '@raft/transport-tcp';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { slowMachineEvents } from '../../process/support/slow-machine.js';
import { skipStalls } from '../../support/stall-free-clock.js';

skipStalls();

// The simulator covers the decisions. These tests cover what depends on the real transport.

const token = 'the-token-of-this-cluster';

function group(timing: object = { heartbeatIntervalMs: 30, electionTimeoutMs: { min: 200, max: 400 } }) {
  const addresses = new Set<Address>();
  const lines: { readonly level: LogLevel; readonly message: string; readonly event: unknown }[] = [];
  async function start({ clusterToken = token, bootstrapExpect = 3 } = {}) {
    const id = generateNodeId();
    const logger: Logger = (level, message, fields) =>
      void lines.push({ level, message: `${id}: ${message}`, event: fields?.['event'] });
    const secret = { tokens: [clusterToken] };
    const transport = tcpTransport({
      nodeId: id,
      clusterId: 'raft',
      listen: '127.0.0.1:0',
      clusterToken: secret,
      logger,
    });
    const node = await startNode({
      id,
      transport,
      logger,
      storage: memoryStorage(),
      stateMachine: new KvStateMachine(),
      service: (served) => kvService(served),
      ...timing,
    });
    onTestFinished(() => node.stop());
    const { address } = transport;
    addresses.add(address);
    const connector = tcpConnector({ clusterId: 'raft', member: { nodeId: id, clusterToken: secret } });
    const discover = async (): Promise<Address[]> => [...addresses];
    const pilot = startAutopilot({ node, address, connector, discover, bootstrapExpect, ephemeral: true });
    const close = async (): Promise<void> => {
      await pilot.handOver();
      await node.stop();
      addresses.delete(address);
    };
    return { node, pilot, transport, close };
  }
  const startReady = async (count: number) => {
    const started = await Promise.all(Array.from({ length: count }, () => start()));
    await Promise.all(started.map(({ pilot }) => pilot.ready()));
    return started;
  };
  return { start, startReady, lines };
}

describe('automatic membership over TCP', () => {
  it('logs what a new instance is waiting for', async () => {
    const { start, lines } = group();
    await start();
    await expect.poll(() => lines.find(({ event }) => event === 'discovery_waiting')?.message).toContain('found 1');
  });

  it('still counts as a member while it has no leader', async () => {
    const [survivor, ...others] = await group().startReady(3);
    await Promise.all(others.map(({ node }) => node.stop()));
    await expect.poll(() => survivor!.node.status().autopilot?.waitingFor).toContain('instances to heal');
    expect(survivor!.node.status().autopilot?.phase).toBe('member');
  });

  it('passes the cluster from blue to green instances, and warns only when it begins and ends', async () => {
    // The handover's deadline scales with the election timeout, and six instances share this process, so use the defaults.
    const { startReady, lines } = group({});
    const blue = await startReady(3);
    const { clusterUuid } = blue[0]!.node.status();
    const green = await startReady(3);
    // A learner is not connected to the other learners, except while it checks them.
    expect(await green[0]!.node.check()).toMatchObject({ ok: true, members: { length: 6 } });
    await vi.waitFor(() => expect(Object.keys(green[0]!.transport.stats().peers)).toHaveLength(3));
    await Promise.all(blue.map(({ close }) => close()));
    await green[0]!.pilot.ready();
    expect(green[0]!.node.status()).toMatchObject({
      clusterUuid,
      membership: { voters: green.map(({ node }) => node.id).toSorted(), learners: [] },
      autopilot: { phase: 'member', otherClusters: 0, members: { length: 3 } },
    });
    await Promise.all(green.map(({ close }) => close()));
    const warnings = lines.filter(({ level }) => level === 'warn' || level === 'error').map(({ event }) => event);
    expect(warnings.filter((event) => !slowMachineEvents.has(String(event)))).toEqual(['last_member_stopped']);
  });

  it('refuses an instance that has another cluster token, and says why', async () => {
    const { start } = group();
    const member = await start({ bootstrapExpect: 1 });
    await member.pilot.ready();
    const other = await start({ clusterToken: 'the-token-of-another-cluster', bootstrapExpect: 1 });
    await expect(other.pilot.ready({ timeoutMs: 1000 })).rejects.toMatchObject({
      code: 'RAFT_TIMEOUT',
      message: expect.stringContaining('cluster token') as string,
    });
    expect(other.node.status().lastIndex).toBe(0);
    expect(member.node.status().membership.learners).toEqual([]);
  });
});
