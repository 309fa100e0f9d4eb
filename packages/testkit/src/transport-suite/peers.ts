import assert from 'node:assert/strict';
import type { NodeId } from '@raft/core';
import { connect, inbox, numbered, setPeers, startMember, startNodes, startPair, turn } from './world.js';
import type { SuiteNode, TransportStage, TransportCase } from './world.js';

/** Sends to the peers for 50 event-loop iterations, which is long enough to connect. */
async function sendForAWhile({ transport, nodeId }: SuiteNode, ...to: readonly NodeId[]): Promise<void> {
  for (let i = 1; i <= 50; i += 1) {
    transport.send(
      'g',
      to.map((id) => numbered(nodeId, id, i)),
    );
    await turn();
  }
}

async function connectBoth(stage: TransportStage, a: SuiteNode, b: SuiteNode): Promise<void> {
  await connect(stage, a, b);
  await connect(stage, b, a);
}

export const peerCases: readonly TransportCase[] = [
  {
    name: 'reconnects to a peer after each restart',
    async run(stage) {
      const [a, b] = await startPair(stage);
      await connect(stage, a, b);
      for (let restart = 0; restart < 2; restart += 1) {
        if (restart === 0) await b.transport.close();
        await sendForAWhile(a, '2');
        const again = await startMember(stage, { nodeId: '2', address: b.address });
        again.transport.setPeers('g', new Map([['1', a.address]]));
        await connectBoth(stage, a, again);
        await again.transport.close();
      }
    },
  },
  {
    name: 'reports peerDown to every group, and only for the peer that stopped',
    async run(stage) {
      const [a, b, c] = await startNodes(stage, 3);
      for (const peer of [b!, c!]) await connectBoth(stage, a!, peer);
      const other = inbox();
      a!.transport.attach('other', other);
      assert.deepEqual(a!.inbox.down, []);
      await b!.transport.close();
      await stage.until(() => a!.inbox.down.length > 0 && other.down.length > 0, 'both groups get peerDown');
      await connectBoth(stage, a!, c!);
      assert.deepEqual([...new Set([...a!.inbox.down, ...other.down])], ['2']);
    },
  },
  {
    name: 'reports peerDown again for a peer that reconnected and stopped',
    async run(stage) {
      const [a, b] = await startPair(stage);
      await connectBoth(stage, a, b);
      await b.transport.close();
      await stage.until(() => a.inbox.down.length > 0, 'peerDown is reported');
      const again = await startMember(stage, { nodeId: '2', address: b.address });
      again.transport.setPeers('g', new Map([['1', a.address]]));
      await connectBoth(stage, a, again);
      a.inbox.down.length = 0;
      await Promise.all([sendForAWhile(a, '2'), sendForAWhile(again, '1')]);
      assert.deepEqual(a.inbox.down, []);
      await again.transport.close();
      await stage.until(() => a.inbox.down.length > 0, 'peerDown is reported again');
    },
  },
  {
    name: 'reports peerUp to every group for a peer that restarted, even if nothing is sent to it',
    async run(stage) {
      const [a, b] = await startPair(stage);
      await connectBoth(stage, a, b);
      const other = inbox();
      a.transport.attach('other', other);
      await b.transport.close();
      await stage.until(() => a.inbox.down.length > 0 && other.down.length > 0, 'both groups get peerDown');
      a.inbox.up.length = 0;
      assert.deepEqual(other.up, []);
      const again = await startMember(stage, { nodeId: '2', address: b.address });
      again.transport.setPeers('g', new Map([['1', a.address]]));
      await stage.until(() => a.inbox.up.length > 0 && other.up.length > 0, 'both groups get peerUp');
      assert.deepEqual([...new Set([...a.inbox.up, ...other.up])], ['2']);
    },
  },
  {
    name: 'reports peerDown for a silent peer, even if nothing is sent to it',
    needs: 'silence',
    async run(stage) {
      const a = await startMember(stage, { nodeId: '1' });
      const b = await startMember(stage, { nodeId: '2', silenceable: true });
      a.transport.setPeers('g', new Map([['2', b.address]]));
      await connect(stage, a, b);
      stage.silence(b);
      await stage.until(() => a.inbox.down.length > 0, 'peerDown is reported');
      assert.equal(a.inbox.down[0], '2');
    },
  },
  {
    name: 'can reply to a peer that it knows only from an incoming connection',
    async run(stage) {
      const a = await startMember(stage, { nodeId: '1' });
      const joining = await startMember(stage, { nodeId: '2' });
      a.transport.setPeers('g', new Map([['2', joining.address]]));
      await connect(stage, a, joining);
      await connect(stage, joining, a);
      for (let i = 1; i <= 20; i += 1) joining.transport.send('g', [numbered('2', '1', 100 + i)]);
      await stage.until(() => a.inbox.messages.at(-1)?.term === 120, 'the replies arrive');
    },
  },
  {
    name: 'an address from setPeers overrides the one that the peer announces',
    needs: 'addresses',
    async run(stage) {
      const a = await startMember(stage, { nodeId: '1' });
      const b = await startMember(stage, { nodeId: '2' });
      a.transport.setPeers('g', new Map([['2', b.address]]));
      await connect(stage, a, b);
      b.transport.setPeers('g', new Map([['1', await stage.unusedAddress()]]));
      await sendForAWhile(b, '1');
      assert.equal(a.inbox.messages.length, 0);
    },
  },
  {
    name: 'sends nothing to a removed peer that has not connected itself',
    needs: 'addresses',
    async run(stage) {
      const [a, b, c] = await startNodes(stage, 3);
      b!.transport.setPeers('g', new Map());
      await connect(stage, a!, b!);
      const before = b!.inbox.messages.length;
      a!.transport.setPeers('g', new Map([['3', c!.address]]));
      a!.transport.send('g', [numbered('1', '2', 77)]);
      await connect(stage, a!, c!);
      assert.equal(b!.inbox.messages.length, before);
    },
  },
  {
    name: 'sends only to the new address of a peer that has moved',
    needs: 'addresses',
    async run(stage) {
      const [a, b] = await startPair(stage);
      await connect(stage, a, b);
      const moved = await startMember(stage, { nodeId: '2' });
      a.transport.setPeers('g', new Map([['2', moved.address]]));
      const before = b.inbox.messages.length;
      await connect(stage, a, moved);
      assert.equal(b.inbox.messages.length, before);
    },
  },
  {
    name: 'rejects a node whose id is not the expected one',
    needs: 'addresses',
    async run(stage) {
      const [a, b, c] = await startNodes(stage, 3);
      for (const peer of [b!, c!]) peer.transport.setPeers('g', new Map());
      const named = (two: string, three: string): void => setPeers(a!, { 2: two, 3: three });
      named(c!.address, b!.address);
      await sendForAWhile(a!, '2', '3');
      assert.equal(b!.inbox.messages.length + c!.inbox.messages.length, 0);
      named(b!.address, c!.address);
      await connect(stage, a!, b!);
    },
  },
  {
    name: 'rejects nodes of another cluster, on incoming and outgoing connections',
    needs: 'clusters',
    async run(stage) {
      const [a, b] = await startPair(stage);
      const foreignNode = await startMember(stage, { nodeId: '3', clusterId: 'another cluster' });
      foreignNode.transport.setPeers('g', new Map([['1', a.address]]));
      setPeers(a, { 2: b.address, 3: foreignNode.address });
      for (let i = 1; i <= 50; i += 1) {
        foreignNode.transport.send('g', [numbered('3', '1', i)]);
        a.transport.send('g', [numbered('1', '3', i)]);
        await turn();
      }
      await connect(stage, a, b);
      assert.deepEqual([a.inbox.messages, foreignNode.inbox.messages], [[], []]);
    },
  },
];
