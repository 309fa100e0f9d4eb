import assert from 'node:assert/strict';
import { Session } from 'node:inspector/promises';
import {
  allArrive,
  connect,
  connectedPair,
  numbered,
  pattern,
  piece,
  setPeers,
  startMember,
  turn,
  withData,
} from './world.js';
import type { TransportCase } from './world.js';

/** Returns the memory in use after a garbage collection, in bytes. */
async function keptBytes(): Promise<number> {
  const session = new Session();
  session.connect();
  await session.post('HeapProfiler.collectGarbage');
  session.disconnect();
  const { heapUsed, external } = process.memoryUsage();
  return heapUsed + external;
}

export const pressureCases: readonly TransportCase[] = [
  {
    name: 'a full send queue drops the newest messages, and accepts others once it has drained',
    async run(stage) {
      const [a, b] = await connectedPair(stage, { maxQueuedBytes: 1_000_000 });
      const data = pattern(10_000, 1);
      for (let i = 1; i <= 500; i += 1) a.transport.send('g', [withData('1', '2', i, data)]);
      await stage.until(() => b.inbox.messages.length > 0, 'the first messages arrive');
      // Messages arrive in order, so all queued ones have arrived before this one.
      await stage.until(() => {
        a.transport.send('g', [numbered('1', '2', 9)]);
        return b.inbox.messages.at(-1)?.type === 'requestVoteResponse';
      }, 'a later message arrives');
      const arrived = b.inbox.messages.flatMap((message) =>
        message.type === 'appendEntries' ? [message.prevLogIndex + 1] : [],
      );
      assert.deepEqual(
        arrived,
        Array.from({ length: arrived.length }, (_, i) => i + 1),
        'the oldest messages must arrive, without gaps',
      );
      assert.ok(
        arrived.length <= 100,
        `${arrived.length} messages of 10,000 bytes were queued, but the limit is 1,000,000 bytes`,
      );
    },
  },
  {
    name: 'queued snapshot chunks do not crowd out other messages',
    async run(stage) {
      const [a, b] = await connectedPair(stage, { maxQueuedBytes: 1_000_000 });
      for (let i = 1; i <= 100; i += 1) a.transport.send('g', [piece('1', '2', i, pattern(20_000, i))]);
      a.transport.send('g', [numbered('1', '2', 777)]);
      await stage.until(
        () => b.inbox.messages.some(({ term }) => term === 777),
        'a message sent after the chunks arrives',
      );
    },
  },
  {
    name: 'other messages overtake queued snapshot chunks',
    async run(stage) {
      const [a, b] = await connectedPair(stage);
      for (let i = 0; i < 16; i += 1) a.transport.send('g', [piece('1', '2', i, pattern(262_144, i))]);
      a.transport.send('g', [numbered('1', '2', 777)]);
      const pieces = (): number => b.inbox.messages.filter(({ type }) => type === 'installSnapshot').length;
      await stage.until(
        () => pieces() >= 16 && b.inbox.messages.some(({ term }) => term === 777),
        'all messages arrive',
      );
      const { calls } = b.inbox;
      const at = calls.findIndex((call) => call.some(({ term }) => term === 777));
      const earlier = calls.slice(0, at).flat().length;
      assert.ok(earlier <= 2, `${earlier} of 16 snapshot chunks arrived before the message that should overtake them`);
    },
  },
  {
    name: 'an unreachable peer does not delay the others',
    async run(stage) {
      const [a, b] = await connectedPair(stage);
      const away = await stage.unusedAddress();
      setPeers(a, { 2: b.address, 3: away });
      for (let i = 1; i <= 200; i += 1) {
        a.transport.send('g', [withData('1', '3', i, pattern(1000, i)), numbered('1', '2', i)]);
      }
      await allArrive(stage, b.inbox.messages, 200);
    },
  },
  {
    name: 'the send queue of an unreachable peer is bounded',
    async run(stage) {
      const [a, b] = await connectedPair(stage, { maxQueuedBytes: 5_000_000 });
      setPeers(a, { 2: b.address, 3: await stage.unusedAddress() });
      await b.transport.close();
      await stage.until(() => a.inbox.down.length > 0, 'peerDown is reported');
      for (const away of ['2', '3']) {
        const before = await keptBytes();
        for (let i = 1; i <= 100; i += 1) a.transport.send('g', [withData('1', away, i, new Uint8Array(1_000_000))]);
        await turn();
        const kept = (await keptBytes()) - before;
        // The threshold is far from both sizes, because the measurement includes the rest of the process's memory.
        assert.ok(
          kept < 50_000_000,
          `${kept} of 100,000,000 bytes are queued for peer ${away}, but the limit is 5,000,000`,
        );
      }
    },
  },
  {
    name: 'an unresponsive peer does not delay the others',
    needs: 'silence',
    async run(stage) {
      const [a, b] = await connectedPair(stage, { maxQueuedBytes: 1_000_000 });
      const c = await startMember(stage, { nodeId: '3', silenceable: true });
      setPeers(a, { 2: b.address, 3: c.address });
      await connect(stage, a, c);
      stage.silence(c);
      for (let i = 1; i <= 200; i += 1) {
        a.transport.send('g', [withData('1', '3', i, pattern(50_000, i)), numbered('1', '2', i)]);
      }
      await allArrive(stage, b.inbox.messages, 200);
    },
  },
  {
    name: 'a group with large messages does not starve another',
    async run(stage) {
      const [a, b] = await connectedPair(stage);
      const order: string[] = [];
      for (const group of ['large', 'small']) {
        b.transport.attach(group, { receive: (messages) => void order.push(...messages.map(() => group)) });
        a.transport.setPeers(group, new Map([['2', b.address]]));
      }
      for (let i = 1; i <= 12; i += 1) a.transport.send('large', [withData('1', '2', i, pattern(1_000_000, i))]);
      a.transport.send('small', [numbered('1', '2', 1)]);
      await allArrive(stage, order, 13);
      assert.deepEqual(order.toSorted(), [...Array.from({ length: 12 }, () => 'large'), 'small']);
    },
  },
];
