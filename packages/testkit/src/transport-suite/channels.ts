import assert from 'node:assert/strict';
import { ChannelError } from '@raft/core';
import type { Call, CallHandler, Channel, ChannelErrorCode } from '@raft/core';
import { allArrive, observed, pattern } from './world.js';
import type { TransportStage } from './world.js';

export interface ChannelStage extends Pick<TransportStage, 'until'> {
  /** Opens a channel to a server with this handler. */
  connect(onCall: CallHandler): Promise<Channel>;
}

export interface ChannelCase {
  readonly name: string;
  run(stage: ChannelStage): Promise<void>;
}

export const bytes = (text: string): Uint8Array => new TextEncoder().encode(text);
export const text = (data: Uint8Array): string => new TextDecoder().decode(data);

/** Returns the error of a request that must fail. */
async function failure(request: Promise<Uint8Array>): Promise<ChannelError> {
  const error = await request.then(
    (response) => assert.fail(`expected the request to fail, got a response of ${response.length} bytes`),
    (cause: unknown) => cause,
  );
  assert.ok(error instanceof ChannelError, `expected a ChannelError, got ${String(error)}`);
  return error;
}

export function expectFailure(
  request: Promise<Uint8Array>,
  code: ChannelErrorCode,
  delivered?: 'no' | 'maybe',
): Promise<void> {
  const checked = failure(request).then((error) => {
    assert.equal(error.code, code, error.message);
    if (delivered !== undefined) assert.equal(error.delivered, delivered, error.message);
  });
  return observed(checked);
}

/** Opens a channel to a server that records its calls without responding. */
async function heldCalls(stage: ChannelStage): Promise<{ calls: Call[]; channel: Channel }> {
  const calls: Call[] = [];
  return { calls, channel: await stage.connect((call) => void calls.push(call)) };
}

function echo(stage: ChannelStage): Promise<Channel> {
  return stage.connect((call) => call.respond(call.payload));
}

/** The cases that hold for any channel, whether or not it crosses a network. */
export const channelCases: readonly ChannelCase[] = [
  {
    name: 'a request receives its response',
    async run(stage) {
      const channel = await echo(stage);
      assert.equal(text(await channel.request(bytes('hello'))), 'hello');
      assert.equal(channel.closed, false);
    },
  },
  {
    name: 'delivers empty and large payloads intact',
    async run(stage) {
      const channel = await echo(stage);
      for (const size of [0, 1, 65_536, 1_100_000]) {
        const response = await channel.request(pattern(size, size));
        assert.ok(
          Buffer.from(pattern(size, size)).equals(response),
          `the payload of ${size} bytes was not echoed intact`,
        );
      }
    },
  },
  {
    name: 'concurrent requests can be answered in any order',
    async run(stage) {
      const { calls, channel } = await heldCalls(stage);
      const requests = Array.from({ length: 300 }, (_, i) => channel.request(bytes(`n${i}`)));
      await allArrive(stage, calls, 300);
      for (const call of calls.toReversed()) call.respond(bytes(`re ${text(call.payload)}`));
      const responses = await Promise.all(requests);
      for (const [i, response] of responses.entries()) assert.equal(text(response), `re n${i}`);
    },
  },
  {
    name: 'requests on one channel arrive in order',
    async run(stage) {
      const { calls, channel } = await heldCalls(stage);
      const requests = Array.from({ length: 100 }, (_, i) => channel.request(bytes(String(i))));
      await allArrive(stage, calls, 100);
      assert.deepEqual(
        calls.map((call) => Number(text(call.payload))),
        Array.from({ length: 100 }, (_, i) => i),
      );
      for (const call of calls) call.respond(call.payload);
      await Promise.all(requests);
    },
  },
  {
    name: 'a call that the handler fails rejects with RAFT_CHANNEL_REFUSED and its message',
    async run(stage) {
      const { calls, channel } = await heldCalls(stage);
      const request = channel.request(bytes('x'));
      await allArrive(stage, calls, 1);
      calls[0]?.fail('no such method');
      const error = await failure(request);
      assert.equal(error.code, 'RAFT_CHANNEL_REFUSED');
      assert.match(error.message, /no such method/);
    },
  },
  {
    name: 'ignores all but the first response to a call',
    async run(stage) {
      const { calls, channel } = await heldCalls(stage);
      const requests = [channel.request(bytes('a')), channel.request(bytes('b'))];
      await allArrive(stage, calls, 2);
      calls[0]?.respond(bytes('first'));
      calls[0]?.respond(bytes('second'));
      calls[0]?.fail('third');
      calls[1]?.respond(bytes('other'));
      assert.deepEqual((await Promise.all(requests)).map(text), ['first', 'other']);
    },
  },
  {
    name: 'a request without a response rejects with RAFT_TIMEOUT and cancels the call once',
    async run(stage) {
      const { calls, channel } = await heldCalls(stage);
      let cancelled = 0;
      // Connect first, because a process's first connection may take longer than the timeout below.
      const first = channel.request(bytes('first'), { timeoutMs: 10_000 });
      await allArrive(stage, calls, 1);
      calls.pop()?.respond(bytes('first'));
      await first;
      const slow = channel.request(bytes('slow'), { timeoutMs: 200.4 });
      const quick = channel.request(bytes('quick'), { timeoutMs: 10_000 });
      await allArrive(stage, calls, 2);
      for (const call of calls) call.oncancel = () => (cancelled += 1);
      await expectFailure(slow, 'RAFT_TIMEOUT', 'maybe');
      assert.doesNotMatch(
        (await failure(slow)).message,
        /\d\.\d+ ms/,
        'the error message must round the timeout to whole milliseconds',
      );
      await stage.until(() => cancelled >= 1, 'the call is canceled');
      calls[0]?.respond(bytes('too late'));
      calls[1]?.respond(bytes('in time'));
      assert.equal(text(await quick), 'in time');
      assert.equal(cancelled, 1);
    },
  },
  {
    name: 'an aborted request rejects with RAFT_ABORTED and cancels the call',
    async run(stage) {
      const { calls, channel } = await heldCalls(stage);
      let cancelled = 0;
      const abort = new AbortController();
      const request = channel.request(bytes('x'), { signal: abort.signal });
      await allArrive(stage, calls, 1);
      calls[0]!.oncancel = () => (cancelled += 1);
      abort.abort();
      await expectFailure(request, 'RAFT_ABORTED', 'maybe');
      await stage.until(() => cancelled >= 1, 'the call is canceled');
      await expectFailure(channel.request(bytes('y'), { signal: abort.signal }), 'RAFT_ABORTED', 'no');
      assert.equal(calls.length, 1);
    },
  },
  {
    name: 'closing a channel rejects requests in flight and later ones',
    async run(stage) {
      const { calls, channel } = await heldCalls(stage);
      let cancelled = 0;
      const request = expectFailure(channel.request(bytes('x')), 'RAFT_CHANNEL_LOST', 'maybe');
      await allArrive(stage, calls, 1);
      calls[0]!.oncancel = () => (cancelled += 1);
      channel.close();
      channel.close();
      assert.equal(channel.closed, true);
      await request;
      await expectFailure(channel.request(bytes('y')), 'RAFT_CHANNEL_LOST', 'no');
      await stage.until(() => cancelled >= 1, 'the call is canceled');
    },
  },
];

/** The parts of the contract that a channel may omit, but that the client needs to keep locks on a slow cluster. */
export const clientCases: readonly ChannelCase[] = [
  {
    name: 'a call that the handler fails is reported as maybe delivered',
    async run(stage) {
      const channel = await stage.connect((call) => call.fail('no such method'));
      await expectFailure(channel.request(bytes('x')), 'RAFT_CHANNEL_REFUSED', 'maybe');
    },
  },
  {
    name: 'passes a response that follows the timeout to onLateAnswer once, without canceling the call',
    async run(stage) {
      const { calls, channel } = await heldCalls(stage);
      // Connect first, so that the next request is sent before it times out.
      const first = channel.request(bytes('first'), { timeoutMs: 10_000 });
      await allArrive(stage, calls, 1);
      const late: string[] = [];
      const onLateAnswer = (response: Uint8Array): void => void late.push(text(response));
      const slow = channel.request(bytes('slow'), { timeoutMs: 200, receivingTimeoutMs: 60_000, onLateAnswer });
      await allArrive(stage, calls, 2);
      calls[1]!.oncancel = () => late.push('canceled');
      await expectFailure(slow, 'RAFT_TIMEOUT', 'maybe');
      calls[1]!.respond(bytes('late'));
      calls[1]!.respond(bytes('duplicate'));
      calls[0]!.respond(bytes('first'));
      await first;
      await stage.until(() => late.length > 0, 'the late response arrives');
      assert.deepEqual(late, ['late']);
    },
  },
];
