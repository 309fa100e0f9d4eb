import assert from 'node:assert/strict';
import type { Call } from '@raft/core';
import { bytes, type ChannelCase, channelCases, expectFailure, text } from './channels.js';
import { allArrive, turn } from './world.js';
import type { TransportCase } from './world.js';

function overTransport({ name, run }: ChannelCase): TransportCase {
  return {
    name,
    run: (stage) =>
      run({
        until: stage.until,
        connect: async (onCall) => stage.connector().connect((await stage.start({ nodeId: '1', onCall })).address),
      }),
  };
}

export const callCases: readonly TransportCase[] = [
  ...channelCases.map(overTransport),
  {
    name: 'a node without a call handler rejects requests',
    async run(stage) {
      const node = await stage.start({ nodeId: '1' });
      const channel = stage.connector().connect(node.address);
      await expectFailure(channel.request(bytes('x')), 'RAFT_CHANNEL_REFUSED');
    },
  },
  {
    name: 'a request to an unreachable node rejects with RAFT_CHANNEL_LOST, as not delivered',
    async run(stage) {
      const channel = stage.connector().connect(await stage.unusedAddress());
      await expectFailure(channel.request(bytes('x')), 'RAFT_CHANNEL_LOST', 'no');
    },
  },
  {
    name: 'closing a node rejects requests in flight with RAFT_CHANNEL_LOST, as maybe delivered',
    async run(stage) {
      const calls: Call[] = [];
      const node = await stage.start({ nodeId: '1', onCall: (call) => void calls.push(call) });
      const channel = stage.connector().connect(node.address);
      let cancelled = 0;
      const requests = [channel.request(bytes('a')), channel.request(bytes('b'))];
      const ends = requests.map((request) => expectFailure(request, 'RAFT_CHANNEL_LOST', 'maybe'));
      await allArrive(stage, calls, 2);
      for (const call of calls) call.oncancel = () => (cancelled += 1);
      await node.transport.close();
      await Promise.all(ends);
      assert.equal(cancelled, 2);
      for (const call of calls) call.respond(bytes('too late'));
    },
  },
  {
    name: 'a channel connects to a node that starts later, and again after a restart',
    async run(stage) {
      const address = await stage.unusedAddress();
      const channel = stage.connector().connect(address);
      await expectFailure(channel.request(bytes('x')), 'RAFT_CHANNEL_LOST', 'no');
      for (let restart = 0; restart < 2; restart += 1) {
        const node = await stage.start({ nodeId: '1', address, onCall: (call) => call.respond(call.payload) });
        let response: string | undefined;
        for (let attempt = 0; attempt < 500 && response === undefined; attempt += 1) {
          response = await channel.request(bytes('x'), { timeoutMs: 1000 }).then(text, () => undefined);
          if (response === undefined) await turn();
        }
        assert.equal(response, 'x');
        await node.transport.close();
      }
      channel.close();
    },
  },
  {
    name: 'a pending request does not block another channel',
    async run(stage) {
      const node = await stage.start({
        nodeId: '1',
        onCall: (call) => {
          if (text(call.payload) !== 'held') call.respond(call.payload);
        },
      });
      const [one, two] = [stage.connector().connect(node.address), stage.connector().connect(node.address)];
      const held = expectFailure(one.request(bytes('held')), 'RAFT_CHANNEL_LOST');
      for (let i = 0; i < 20; i += 1) assert.equal(text(await two.request(bytes('x'))), 'x');
      one.close();
      await held;
    },
  },
];
