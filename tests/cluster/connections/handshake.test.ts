import type { NodeId, Transport } from '@raft/core';
import { grpcTransport } from '@raft/transport-grpc';
import { tcpTransport } from '@raft/transport-tcp';
import { afterEach, describe, expect, test } from 'vitest';
import { freeBasePort } from '../../support/ports.js';
import { until } from '../../support/until.js';

const makers = { tcp: tcpTransport, grpc: grpcTransport };
type Kind = keyof typeof makers;
type Made = Transport & { readonly address: string };

const open: Transport[] = [];
afterEach(async () => {
  await Promise.all(open.splice(0).map((transport) => transport.close()));
});

interface Node {
  readonly kind: Kind;
  readonly nodeId: NodeId;
  readonly clusterId?: string;
  readonly clusterUuid?: string;
  readonly storeId?: string;
  readonly log?: string[];
}

const stores = { 1: 'store-1', 2: 'store-2' };

/** Starts a transport with one group that reports the given cluster UUID and storage ID. */
async function start(node: Node): Promise<Made> {
  const { kind, nodeId, clusterId = 'raft', clusterUuid = 'uuid-a', storeId = `store-${nodeId}`, log = [] } = node;
  const logger = (_: string, message: string): void => void log.push(message);
  const made = makers[kind]({ nodeId, clusterId, listen: '127.0.0.1:0', logger, limits: { maxBackoffMs: 50 } });
  open.push(made);
  await made.start();
  made.attach('default', { receive() {}, identity: () => ({ clusterUuid, storeId, hasLog: true, stores }) });
  return made;
}

describe.each(['tcp', 'grpc'] as const)('over %s', (kind) => {
  const other = kind === 'tcp' ? 'grpc' : 'tcp';

  test('a node can probe an address without affecting other connections', async () => {
    const one = await start({ kind, nodeId: '1' });
    const two = await start({ kind, nodeId: '2' });
    const down: NodeId[] = [];
    two.attach('other', { receive() {}, peerDown: (peer) => void down.push(peer) });
    expect(await one.probe?.(two.address, '2')).toEqual(
      new Map([['default', { clusterUuid: 'uuid-a', storeId: 'store-2', hasLog: true }]]),
    );
    const young = await start({ kind, nodeId: '3', clusterUuid: '' });
    expect((await one.probe?.(young.address, '3'))?.get('default')?.clusterUuid).toBe('');
    expect(down).toEqual([]);
  });

  test.each<[string, Partial<Node>, RegExp]>([
    ['another node', { nodeId: '3' }, /handshake with \S+ failed: it is node "3", not "2"$/],
    [
      'a node with another cluster name',
      { clusterId: 'x' },
      /handshake with \S+ failed: it belongs to cluster "x", not "raft"$/,
    ],
    [
      'a node of another cluster with the same name',
      { clusterUuid: 'uuid-b' },
      /cluster uuid-b, .* cluster uuid-a; .*empty/,
    ],
    [
      'a node with another transport',
      { kind: other },
      kind === 'tcp' ? /it uses the grpc transport, but this side uses tcp/ : /did not respond with gRPC/,
    ],
  ])('a probe reports that it reached %s', async (_, difference, message) => {
    const one = await start({ kind, nodeId: '1' });
    const remote = await start({ kind, nodeId: '2', ...difference });
    await expect(one.probe?.(remote.address, '2')).rejects.toMatchObject({
      code: difference.kind === undefined ? 'RAFT_CHANNEL_REFUSED' : 'RAFT_CHANNEL_LOST',
      message: expect.stringMatching(message),
      failure: 'clusterUuid' in difference ? 'otherCluster' : 'kind' in difference ? 'otherTransport' : undefined,
    });
  });

  test('a probe reports an address that has no listener or is invalid', async () => {
    const one = await start({ kind, nodeId: '1' });
    const free = `127.0.0.1:${await freeBasePort()}`;
    await expect(one.probe?.(free, '2')).rejects.toMatchObject({
      message: `nothing is listening on ${free}`,
      failure: 'noListener',
    });
    await expect(one.probe?.('A:1,5=B:2', '2')).rejects.toMatchObject({ code: 'RAFT_INVALID_ARGUMENT' });
  });

  test('peers of two clusters with the same name reject each other, and log how to join another cluster', async () => {
    const [log, otherLog]: [string[], string[]] = [[], []];
    const one = await start({ kind, nodeId: '1', log });
    const remote = await start({ kind, nodeId: '2', clusterUuid: 'uuid-b', log: otherLog });
    one.setPeers('default', new Map([['2', remote.address]]));
    const reason =
      'node "1" belongs to cluster uuid-a, but node "2" belongs to cluster uuid-b; to move a node to a different cluster, start it with an empty data directory (if other groups share it, stop the group, call deleteGroup("default") and start it again instead)';
    await until(
      () => log.some((line) => line.includes(reason)) && otherLog.some((line) => line.includes(reason)),
      'both log the reason',
    );
    expect(log.join('\n')).not.toContain('connected to peer');
  });

  test('a process that has the ID of a member but another storage is replaced by that member and cannot displace it', async () => {
    const log: string[] = [];
    const one = await start({ kind, nodeId: '1' });
    const made = { 'member 2': { log: [] as string[] }, 'empty 2': { storeId: 'new', clusterUuid: '', log } };
    const connect = async (name: keyof typeof made): Promise<Made> => {
      const two = await start({ kind, nodeId: '2', ...made[name] });
      two.setPeers('default', new Map([['1', one.address]]));
      return two;
    };
    const isConnected = (name: keyof typeof made): boolean =>
      made[name].log.findLast((line) => line.includes('peer 1'))?.startsWith('connected') === true;
    await connect('empty 2');
    await until(() => isConnected('empty 2'), 'the empty node connects');
    await connect('member 2');
    await until(() => isConnected('member 2') && !isConnected('empty 2'), 'the member replaces it');
    await until(
      () => log.some((line) => line.includes('node "2" is already connected')),
      'the empty node logs the reason',
    );
    expect(made['member 2'].log).toHaveLength(1);
  });
});
