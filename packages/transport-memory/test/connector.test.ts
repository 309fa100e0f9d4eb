import { ChannelError } from '@raft/core';
import type { Call } from '@raft/core';
import { memoryNetwork } from '@raft/transport-memory';
import type { MemoryNetwork } from '@raft/transport-memory';
import { describe, expect, test } from 'vitest';
import { virtualClock } from '../../../tests/support/virtual-clock.js';

const echo = (call: Call): void => call.respond(call.payload);

/** Describes the outcome of a request as a string. */
async function outcomeOf(request: Promise<Uint8Array>): Promise<string> {
  return request.then(
    (response) => `received ${response.length}`,
    (error: unknown) => (error instanceof ChannelError ? `${error.code} ${error.delivered}` : String(error)),
  );
}

async function served(network: MemoryNetwork, onCall = echo): Promise<void> {
  await network.transport({ nodeId: '1', address: 'host:7001', onCall }).start();
}

describe('an in-memory channel', () => {
  test('finds a node by its address and by its id', async () => {
    const network = memoryNetwork();
    await served(network);
    for (const address of ['host:7001', '1']) {
      expect(await outcomeOf(network.connector().connect(address).request(new Uint8Array(3)))).toBe('received 3');
    }
  });

  test('passes the client token to the handler', async () => {
    const network = memoryNetwork();
    await served(network, (call) => call.respond(Buffer.from(call.caller?.token ?? 'none')));
    const ask = async (token?: string): Promise<string> => {
      const response = await network.connector().connect('1', { token }).request(new Uint8Array(1));
      return Buffer.from(response).toString();
    };
    expect([await ask('secret'), await ask()]).toEqual(['secret', 'none']);
  });

  test('times out if requests are blocked, and the node receives nothing', async () => {
    const clock = virtualClock({ holdDeferred: true });
    const network = memoryNetwork({ clock });
    const calls: Call[] = [];
    await served(network, (call) => void calls.push(call));
    network.cutOneWay('client', '1');
    const request = outcomeOf(network.connector().connect('1').request(new Uint8Array(1), { timeoutMs: 100 }));
    clock.advanceSync(101);
    expect(await request).toBe('RAFT_TIMEOUT maybe');
    expect(calls.length).toBe(0);
  });

  test('times out if responses are blocked, even though the node responded', async () => {
    const clock = virtualClock({ holdDeferred: true });
    const network = memoryNetwork({ clock });
    const calls: Call[] = [];
    await served(network, (call) => {
      calls.push(call);
      echo(call);
    });
    network.cutOneWay('1', 'app');
    const request = outcomeOf(
      network.connector({ id: 'app' }).connect('1').request(new Uint8Array(1), { timeoutMs: 100 }),
    );
    clock.advanceSync(101);
    expect(await request).toBe('RAFT_TIMEOUT maybe');
    expect(calls.length).toBe(1);
  });

  test('reaches partitioned and isolated nodes, unless the partition includes the client', async () => {
    const network = memoryNetwork();
    await served(network);
    const channel = network.connector().connect('1');
    network.partition(['1'], ['2', '3']);
    network.isolate('1');
    expect(await outcomeOf(channel.request(new Uint8Array(1)))).toBe('received 1');
    network.partition(['1'], ['2', '3', 'client']);
    expect(await outcomeOf(channel.request(new Uint8Array(1), { timeoutMs: 20 }))).toBe('RAFT_TIMEOUT maybe');
    network.partition(['1', 'client'], ['2', '3']);
    expect(await outcomeOf(channel.request(new Uint8Array(1)))).toBe('received 1');
  });

  test('limits the bytes in flight', async () => {
    const network = memoryNetwork();
    await served(network);
    const channel = network.connector({ maxPendingBytes: 1000 }).connect('1');
    const first = outcomeOf(channel.request(new Uint8Array(900)));
    expect(await outcomeOf(channel.request(new Uint8Array(200)))).toBe('RAFT_CHANNEL_BUSY no');
    expect(await first).toBe('received 900');
    expect(await outcomeOf(channel.request(new Uint8Array(2000)))).toBe('received 2000');
  });

  test('leaves no timer behind', async () => {
    const network = memoryNetwork();
    await served(network);
    const before = process.getActiveResourcesInfo().length;
    const signal = new AbortController().signal;
    await network.connector().connect('1').request(new Uint8Array(1), { timeoutMs: 60_000, signal });
    expect(process.getActiveResourcesInfo().length).toBeLessThanOrEqual(before);
  });
});
