import { kvV1 } from '@raft/proto';
import { LocalChannel } from '@raft/service/internal';
import { expect, it } from 'vitest';
import { membershipControls } from '../../core/src/node/membership/control.js';
import { kvService } from '../src/index.js';
import { FakeNode } from './support/node.js';

/** A server whose node can switch clusters while it is running. */
function startServer() {
  const raft = { isSwitchingCluster: false };
  const node = new FakeNode();
  membershipControls.set(node, { raft } as never);
  node.onRead = async () => ({ type: 'lockDelay', delayMs: 0, markerTtlMs: 0 }) as never;
  const channel = new LocalChannel(kvService(node));
  const send = async (request: kvV1.Request.$Properties) =>
    kvV1.Response.decode(await channel.request(kvV1.Request.encode(request).finish()));
  function install(clusterUuid: string): void {
    node.currentStatus = { ...node.currentStatus, clusterUuid };
    node.emit('snapshot', { index: 9, term: 3, source: 'installed' });
  }
  install('first');
  const historyId = async () => (await send({ status: {}, historyId: 0 })).error!.historyId!;
  return { node, raft, send, install, historyId };
}

it('reports the new history as the cause of a read that fails because the cluster has healed', async () => {
  const { node, send, install, historyId } = startServer();
  const before = await historyId();
  node.onRead = async () => {
    install('second');
    return { type: 'lease', lease: undefined } as never;
  };
  const { error } = await send({ waitForLock: { lease: 5 }, historyId: before });
  expect(error).toMatchObject({ code: 'RAFT_HISTORY_CHANGED', historyId: await historyId() });
  expect(await historyId()).not.toBe(before);
});

it('does not return the result of a read that began in another history', async () => {
  const { node, send, install, historyId } = startServer();
  const before = await historyId();
  node.onRead = async () => {
    install('second');
    return { type: 'get', found: undefined } as never;
  };
  const { error } = await send({ get: { key: Buffer.from('k') }, historyId: before });
  expect(error).toMatchObject({ code: 'RAFT_HISTORY_CHANGED', historyId: await historyId() });
});

it('does not name its history to a client of another one while it may be outdated', async () => {
  const { node, raft, send } = startServer();
  const code = async () => (await send({ status: {}, historyId: 1 })).error?.code;
  raft.isSwitchingCluster = true;
  expect(await code()).toBe('RAFT_NOT_LEADER');
  raft.isSwitchingCluster = false;
  expect(await code()).toBe('RAFT_HISTORY_CHANGED');
  node.currentStatus = { ...node.currentStatus, leaderId: undefined };
  expect(await code()).toBe('RAFT_NOT_LEADER');
});

it('withholds a lock whose grant is applied only because the node is healing its cluster', async () => {
  const { node, raft, send } = startServer();
  node.onPropose = async () => ({ type: 'grantLease', id: 12, holdsLock: true });
  const grant = async () => (await send({ grantLease: { ttlMs: 500, lock: Buffer.from('l') } })).grantLease;
  expect(await grant()).toMatchObject({ id: 12, holdsLock: true });
  raft.isSwitchingCluster = true;
  expect(await grant()).toMatchObject({ id: 12, holdsLock: false });
});
