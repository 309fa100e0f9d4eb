import { getEventListeners } from 'node:events';
import { KvClient } from '@raft/kv';
import type { KvClientOptions } from '@raft/kv';
import { kvV1 } from '@raft/proto';
import { describe, expect, onTestFinished, test } from 'vitest';
import { watch } from '../../../packages/service/test/fakes/outcome.js';
import { Requests } from '../../../packages/net/src/client/requests.js';
import { virtualClock } from '../../support/virtual-clock.js';

const megabyte = new Uint8Array(1_000_000);
const moving = 'timed out while still transferring data to or from a: raise the timeout';

interface Link {
  isReceiving: boolean;
  bytes: number;
  reports: number;
}

/** Creates a client on the `Requests` class that both transports use, with a fake link and a virtual clock. */
function connect(options: Partial<KvClientOptions> = {}) {
  const clock = virtualClock();
  const link: Link = { isReceiving: false, bytes: 0, reports: 0 };
  const requests = new Requests({
    address: 'a',
    clock,
    headerBytes: 0,
    wake: () => {},
    isReceiving: () => link.isReceiving,
    receivedBytes: () => link.bytes,
    receivedReports: () => link.reports,
  });
  const client = new KvClient({
    peers: ['a'],
    clock,
    sessions: false,
    refreshMs: 0,
    ...options,
    connector: {
      connect: () => ({
        closed: false,
        request(payload, requestOptions = {}) {
          const response = requests.add(payload, requestOptions);
          requests.take();
          return response;
        },
        close: () => requests.failAll('RAFT_CHANNEL_LOST', 'closed'),
      }),
    },
  });
  onTestFinished(() => client.close());
  return {
    client,
    clock,
    /** Advances the clock by `ms`, calling `step` before each 500 ms. */
    async pass(ms: number, step: (state: Link) => void = () => {}): Promise<void> {
      for (let at = 0; at < ms; at += 500) {
        step(link);
        await clock.advance(500);
      }
    },
    async respond(id: number, response: kvV1.Response.$Properties = { get: {} }): Promise<void> {
      requests.receive(id, kvV1.Response.encode(response).finish(), undefined);
      await clock.settle();
    },
  };
}

const download = (link: Link): void => void Object.assign(link, { isReceiving: true, bytes: link.bytes + 60_000 });
const ping = (link: Link): void => void (link.bytes += 17);
const upload = (link: Link): void => void Object.assign(link, { bytes: link.bytes + 17, reports: link.reports + 1 });

describe('a call without an explicit timeout', () => {
  test('waits for a large response, even behind the response to an earlier call', async () => {
    const { client, pass, respond } = connect();
    const calls = [watch(client.get('k')), watch(client.changes({ prefix: '' }, 1))];
    await pass(8000, download);
    await respond(1);
    await pass(500, (link) => (link.isReceiving = false));
    await pass(8000, download);
    await respond(2, { watch: {} });
    expect(calls.map(({ code }) => code)).toEqual(['done', 'done']);
  });

  test('waits while its large request uploads, and then for its response, even if a later one arrives first', async () => {
    const { client, pass, respond } = connect();
    const call = watch(client.set('k', megabyte));
    await pass(8000, upload);
    watch(client.get('k'));
    await respond(2);
    await pass(4000);
    await respond(1, { set: { revision: 1 } });
    expect(call.code).toBe('done');
  });

  test('times out after one minute, even if data is still being transferred', async () => {
    const { client, pass } = connect();
    const call = watch(client.get('k'));
    await pass(59_500, download);
    expect(call.code).toBe('pending');
    await pass(1000, download);
    expect([call.code, call.message]).toEqual(['RAFT_TIMEOUT', `timed out after 60000 ms: ${moving}`]);
  });

  test('times out five seconds after its response stalls', async () => {
    const { client, pass } = connect();
    const call = watch(client.get('k'));
    await pass(8000, download);
    await pass(5500, ping);
    expect([call.code, call.message]).toEqual(['RAFT_TIMEOUT', expect.stringContaining('did not respond')]);
  });

  test('is not kept alive by pings', async () => {
    const { client, pass } = connect();
    const calls = [watch(client.set('k', megabyte)), watch(client.get('k'))];
    await pass(5500, ping);
    expect(calls.map(({ code }) => code)).toEqual(['RAFT_UNKNOWN_OUTCOME', 'RAFT_TIMEOUT']);
    expect(calls.map(({ message }) => message).join()).not.toContain('transferring');
  });

  test('is not kept alive by large responses to later calls', async () => {
    const { client, pass, respond } = connect();
    const call = watch(client.get('unanswered'));
    for (let id = 2; id <= 12; id++) {
      watch(client.get('k'));
      await pass(500, download);
      await respond(id, { get: { value: new Uint8Array(60_000) } });
    }
    expect([call.code, call.message]).toEqual(['RAFT_TIMEOUT', expect.stringContaining('did not respond')]);
  });

  test('keeps waiting for a large response when small ones overtake it', async () => {
    const { client, pass, respond } = connect();
    const call = watch(client.get('long'));
    await pass(3000, download);
    watch(client.get('short'));
    await respond(2);
    await pass(12_000, download);
    await respond(1);
    expect(call.code).toBe('done');
  });
});

test.each([
  ['the client', { timeoutMs: 5000 }, {}],
  ['the call', {}, { timeoutMs: 5000 }],
])('an explicit timeout on %s is not extended, and the error mentions the transfer', async (_, ofClient, ofCall) => {
  const { client, pass } = connect(ofClient);
  const call = watch(client.get('k', ofCall));
  await pass(5500, download);
  expect([call.code, call.message]).toEqual(['RAFT_TIMEOUT', `timed out after 5000 ms: ${moving}`]);
});

test('calls that share a signal cause no MaxListenersExceededWarning, in flight or during backoff', async () => {
  const { client, clock, respond } = connect();
  const warnings: string[] = [];
  const onWarning = ({ name }: Error): void => void warnings.push(name);
  process.on('warning', onWarning);
  onTestFinished(() => void process.off('warning', onWarning));
  const controller = new AbortController();
  const { signal } = controller;
  const calls = Array.from({ length: 40 }, () => watch(client.get('k', { signal })));
  // A response of the wrong type makes the call back off before its next attempt.
  for (let id = 1; id <= 20; id++) await respond(id, { set: {} });
  expect(clock.timers).toBe(21);
  expect(warnings).not.toContain('MaxListenersExceededWarning');
  expect(getEventListeners(signal, 'abort')).toHaveLength(1);
  controller.abort();
  await clock.settle();
  expect(calls.map(({ code }) => code)).toEqual(Array(40).fill('RAFT_ABORTED'));
});
