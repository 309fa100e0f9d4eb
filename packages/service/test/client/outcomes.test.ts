import {
  AbortedError,
  InvalidArgumentError,
  NodeStoppedError,
  NotLeaderError,
  OverloadedError,
  ProposalDroppedError,
  StorageError,
  TimeoutError,
  TransferError,
  UnknownOutcomeError,
} from '@raft/core';
import { describe, expect, it } from 'vitest';
import { HistoryChangedError } from '../../src/errors.js';
import {
  type Asked,
  inSequence,
  leads,
  proposed,
  queried,
  respondsWith,
  type Script,
  silent,
  withLeader,
} from '../fakes/servers.js';
import { watch } from '../fakes/outcome.js';
import { worlds } from '../fakes/world.js';

const follows = (leaderId?: string, leaderAddress?: string): Script =>
  respondsWith(new NotLeaderError(leaderId, leaderAddress));

describe.each(worlds)('leader discovery (%s)', (_client, world) => {
  it('follows the leader address that a follower returns and keeps using it', async () => {
    const { servers, client } = world();
    servers.on('a', follows('3', 'c'));
    servers.on('c', leads);
    await client.propose('k');
    await client.read('k');
    expect(servers.order).toBe('a c c');
  });

  it('follows a leader hint that has only an id', async () => {
    const { servers, client } = world({ peers: { 1: 'a', 2: 'b', 3: 'c' } });
    servers.on('a', follows('3'));
    servers.on('c', leads);
    await client.propose('k');
    expect(servers.order).toBe('a c');
  });

  it('follows a hint to an address that is not in peers', async () => {
    const { servers, client, clock } = world({ peers: ['a'] });
    servers.on('a', follows('9', 'new'));
    servers.on('new', leads);
    const write = watch(client.propose('k'));
    await clock.advance(1000);
    expect(write.code).toBe('done');
    // The client first probes the new server to check that it is reachable.
    expect(servers.order).toBe('a new new');
  });

  it('tries the other servers if the hinted leader is unreachable or is not the leader', async () => {
    for (const [other, order] of [
      // The client goes back to the follower, which may be able to forward to the leader.
      [unreachable, 'a c a b'],
      [follows(), 'a c b'],
    ] as const) {
      const { servers, client, clock } = world();
      servers.on('a', follows('3', 'c'));
      servers.on('c', other);
      servers.on('b', leads);
      const write = watch(client.propose('k'));
      await clock.advance(1000);
      expect(write.code).toBe('done');
      expect(servers.order).toBe(order);
    }
  });

  it('finds the leader even if one follower keeps naming an unreachable address', async () => {
    const { servers, client, clock } = world();
    servers.on('a', follows('2', 'inside:1'));
    servers.on('b', leads);
    const write = watch(client.propose('k'));
    await clock.advance(1000);
    expect(write.code).toBe('done');
    expect(servers.order).toBe('a inside:1 a b');
  });

  it('finds the leader even if two followers name each other', async () => {
    const { servers, client, clock } = world();
    servers.on('a', follows('2', 'b'));
    servers.on('b', inSequence(follows('1', 'a'), follows('1', 'a'), leads));
    const write = watch(client.propose('k'));
    await clock.advance(1000);
    expect(write.code).toBe('done');
    expect(servers.asked.length).toBeLessThanOrEqual(6);
  });

  it('uses capped exponential backoff while there is no leader', async () => {
    const { servers, client, clock } = world({ backoffMs: { min: 20, max: 200 } });
    for (const address of ['a', 'b', 'c']) servers.on(address, follows());
    const write = watch(client.propose('k', { timeoutMs: 2000 }));
    await clock.advance(3000);
    const times = servers.asked.map(({ atMs }) => atMs);
    // Each server is tried once without delay. The later delays are half of 20, 40, 80, 160, 200 and 200 ms.
    expect(times.slice(0, 9)).toEqual([0, 0, 0, 10, 30, 70, 150, 250, 350]);
    expect(servers.order.slice(0, 11)).toBe('a b c a b c');
    expect(write.code).toBe('RAFT_TIMEOUT');
    expect(write.message).toContain('no leader is known');
    expect(clock.timers).toBe(0);
  });

  it.each([
    ['is known', follows('2', 'b')],
    ['is not known', follows()],
  ])('fails over only once for many concurrent calls when the leader address %s', async (_, script) => {
    const { servers, client } = world();
    servers.on('a', script);
    servers.on('b', leads);
    await Promise.all(Array.from({ length: 50 }, async (_call, i) => client.propose(`k${i}`)));
    expect(servers.asked.filter(({ address }) => address === 'b').length).toBe(50);
    expect(servers.asked.filter(({ address }) => address === 'c').length).toBe(0);
    expect(servers.channels.length).toBe(2);
  });

  it('reconnects to a server after its channel closes', async () => {
    const { servers, client } = world({ peers: ['a'] });
    servers.on('a', leads);
    await client.read('k');
    servers.channels[0]!.close();
    await client.read('k');
    expect(servers.channels.length).toBe(2);
  });

  it('limits the number of open channels to hinted servers', async () => {
    const { servers, client, clock } = world({ peers: ['a'] });
    let hints = 0;
    servers.on('a', (asked) => asked.error(new NotLeaderError('9', `hint-${hints++}`)));
    const write = watch(client.propose('k', { timeoutMs: 4000 }));
    await clock.advance(5000);
    expect(write.code).toBe('RAFT_TIMEOUT');
    expect(hints).toBeGreaterThan(12);
    expect(servers.channels.filter(({ closed }) => !closed).length).toBeLessThanOrEqual(9);
  });
});

const unreachable: Script = ({ fail }) => fail('RAFT_CHANNEL_LOST', 'no');

describe.each(worlds)('a write that was definitely not applied (%s)', (_client, world) => {
  it.each<[string, Script, string]>([
    ['overloaded', respondsWith(new OverloadedError('full')), 'a a'],
    ['dropped', respondsWith(new ProposalDroppedError(3)), 'a a'],
    ['a full channel', ({ fail }) => fail('RAFT_CHANNEL_BUSY', 'no'), 'a a'],
    ['a channel lost before it was sent', ({ fail }) => fail('RAFT_CHANNEL_LOST', 'no'), 'a b'],
    ['refused', ({ fail }) => fail('RAFT_CHANNEL_REFUSED', 'maybe'), 'a b'],
    ['a timeout before it was sent', ({ fail }) => fail('RAFT_TIMEOUT', 'no'), 'a b'],
    ['a node that had already stopped', respondsWith(new NodeStoppedError('stopped')), 'a b'],
    ['a timeout before it was appended', respondsWith(new TimeoutError('no quorum')), 'a b'],
  ])('is retried: %s', async (_, script, order) => {
    const { servers, client, clock } = world();
    servers.on('a', inSequence(script, leads));
    servers.on('b', leads);
    const write = watch(client.propose('k'));
    await clock.advance(1000);
    expect(write.value).toBe('applied');
    expect(servers.order).toBe(order);
  });

  it('is retried on an overloaded server with backoff until the deadline', async () => {
    const { servers, client, clock } = world();
    servers.on('a', respondsWith(new OverloadedError('full')));
    const write = watch(client.propose('k', { timeoutMs: 500 }));
    await clock.advance(600);
    expect(write.code).toBe('RAFT_TIMEOUT');
    expect(write.message).toContain('full');
    expect(servers.asked.map(({ atMs }) => atMs).slice(0, 4)).toEqual([0, 10, 30, 70]);
    expect(new Set(servers.order.split(' '))).toEqual(new Set(['a']));
  });

  it.each([
    new InvalidArgumentError('the key is too large: 9 bytes (the limit is 8)'),
    new OverloadedError("the leader's disk is full", 'RAFT_STORAGE_FULL'),
    new StorageError('RAFT_STORAGE_IO', 'cannot write'),
  ])("fails with the server's error if a retry cannot help: %s", async (error) => {
    const { clock, servers, client } = world();
    servers.on('a', respondsWith(error));
    const write = watch(client.propose('k'));
    await clock.turn();
    expect(write.code).toBe(error.code);
    expect(write.message).toBe(error.message);
    expect(servers.order).toBe('a');
  });
});

const garbage: Script = ({ raw }) => raw(Uint8Array.of(0x0a, 0x50, 1));

describe.each(worlds)('a write with an unknown outcome (%s)', (_client, world) => {
  const uncertain: [string, Script][] = [
    ['the node reports it', respondsWith(new UnknownOutcomeError('deadline exceeded'))],
    ['the node stopped during the write', respondsWith(new NodeStoppedError('stopped', { maybeDone: true }))],
    ['a channel lost after it was sent', ({ fail }: Asked) => fail('RAFT_CHANNEL_LOST', 'maybe')],
    ['a timeout after it was sent', ({ fail }: Asked) => fail('RAFT_TIMEOUT', 'maybe')],
    ['aborted after it was sent', ({ fail }: Asked) => fail('RAFT_ABORTED', 'maybe')],
    ['a malformed response', garbage],
    ['an empty response', ({ raw }: Asked) => raw(new Uint8Array(0))],
    ['a response of the wrong type', ({ answer }: Asked) => answer(queried('value'))],
  ];

  it.each(uncertain)('is never retried: %s', async (_, script) => {
    const { servers, client, clock } = world();
    for (const address of ['a', 'b', 'c']) servers.on(address, script);
    const outcome = watch(client.propose('k'));
    await clock.advance(6000);
    expect(outcome.error).toBeInstanceOf(UnknownOutcomeError);
    expect(servers.order).toBe('a');
    expect(outcome.message.match(/may or may not have been applied/g)).toHaveLength(1);
  });

  it.each(uncertain.filter(([why]) => !why.startsWith('aborted')))(
    'differs from a read, which is retried: %s',
    async (_, script) => {
      const { servers, client, clock } = world();
      servers.on('a', inSequence(script));
      servers.on('b', leads);
      const read = watch(client.read('k'));
      if (script === uncertain.at(-1)![1]) servers.on('a', ({ answer }) => answer(proposed('applied')));
      await clock.advance(1000);
      expect(read.value).toBe('value');
      expect(servers.order).toBe('a b');
    },
  );

  it('is reported even if earlier attempts were definitely not applied', async () => {
    const { servers, client, clock } = world();
    servers.on('a', follows());
    servers.on('b', respondsWith(new UnknownOutcomeError('the leader is lost')));
    const write = watch(client.propose('k'));
    await clock.advance(1000);
    expect(write.code).toBe('RAFT_UNKNOWN_OUTCOME');
    expect(write.message).toMatch(/^the leader is lost; the command may/);
    expect(servers.order).toBe('a b');
  });
});

describe.each(worlds)('a deadline (%s)', (_client, world) => {
  it('includes the time to probe a hinted server', async () => {
    const { servers, client, clock } = world({ peers: ['a'] });
    servers.on('a', follows('9', 'new'));
    servers.on('new', (asked) => {
      if (asked.request.status) clock.setTimer(clock.now() + 200, () => leads(asked));
    });
    const transfer = watch(client.transferLeadership('2', { timeoutMs: 1000 }));
    await clock.advance(999);
    expect([servers.order, transfer.code]).toEqual(['a new new', 'pending']);
    await clock.advance(1);
    expect(transfer.code).toBe('RAFT_UNKNOWN_OUTCOME');
  });

  it('is sent to the server as 90% of the remaining time, rounded up', async () => {
    const { servers, client, clock } = world();
    servers.on('a', inSequence(respondsWith(new OverloadedError('full')), leads));
    const write = watch(client.propose('k', { timeoutMs: 300.5 }));
    await clock.advance(1000);
    expect(write.code).toBe('done');
    expect(servers.asked.map(({ request }) => request.timeoutMs)).toEqual([271, 262]);
  });

  it('fails an unanswered write with an unknown outcome', async () => {
    const { servers, client, clock } = world();
    servers.on('a', silent);
    const write = watch(client.propose('k', { timeoutMs: 300 }));
    await clock.advance(299);
    expect(write.code).toBe('pending');
    await clock.advance(1);
    expect(write.code).toBe('RAFT_UNKNOWN_OUTCOME');
  });

  it('leaves time to retry a read on another server', async () => {
    const { servers, client, clock } = world();
    servers.on('a', silent);
    servers.on('b', withLeader('a', leads));
    const read = watch(client.read('k', { timeoutMs: 1000 }));
    await clock.advance(500);
    expect(read.code).toBe('done');
    expect(servers.calls.map(({ request }) => request.timeoutMs)).toEqual([900, 450]);
  });

  it('fails an unanswered read with the last error', async () => {
    const { servers, client, clock } = world();
    for (const address of ['a', 'b', 'c']) servers.on(address, silent);
    const read = watch(client.read('k', { timeoutMs: 1000 }));
    await clock.advance(999);
    expect(read.code).toBe('pending');
    await clock.advance(1);
    expect(read.code).toBe('RAFT_TIMEOUT');
    expect(read.message).toMatch(/timed out after 1000 ms: RAFT_TIMEOUT at/);
    expect(clock.timers).toBe(0);
  });

  it('defaults to 5000 ms unless the client or the call overrides it', async () => {
    for (const [options, timeoutMs] of [
      [{}, 5000],
      [{ timeoutMs: 77 }, 77],
    ] as const) {
      const { servers, client } = world(options);
      servers.on('a', leads);
      await client.propose('k');
      expect(servers.asked[0]!.request.timeoutMs).toBe(Math.ceil(0.9 * timeoutMs));
    }
  });

  it.each([0, -1, Number.NaN, Infinity])('of %s ms is rejected', async (timeoutMs) => {
    const { servers, client } = world();
    await expect(client.read('k', { timeoutMs })).rejects.toBeInstanceOf(InvalidArgumentError);
    await expect(client.status('a', { timeoutMs })).rejects.toBeInstanceOf(InvalidArgumentError);
    expect(() => world({ timeoutMs })).toThrow(InvalidArgumentError);
    expect(servers.asked).toEqual([]);
  });
});

describe.each(worlds)('an abort (%s)', (_client, world) => {
  it('before the call sends nothing', async () => {
    const { servers, client } = world();
    const reason = new Error('enough');
    const error: unknown = await client.propose('k', { signal: AbortSignal.abort(reason) }).catch((e: unknown) => e);
    expect(error).toBeInstanceOf(AbortedError);
    expect((error as AbortedError).cause).toBe(reason);
    expect(servers.channels).toEqual([]);
  });

  it("after sending leaves a write's outcome unknown, but simply aborts a read", async () => {
    const { servers, client, clock } = world();
    servers.on('a', silent);
    const abort = new AbortController();
    const write = watch(client.propose('k', { signal: abort.signal }));
    const read = watch(client.read('k', { signal: abort.signal }));
    await clock.settle();
    abort.abort();
    await clock.settle();
    expect([write.code, read.code]).toEqual(['RAFT_UNKNOWN_OUTCOME', 'RAFT_ABORTED']);
    expect(clock.timers).toBe(0);
  });

  it('before a write is sent guarantees that it is not applied', async () => {
    const { client, servers } = world();
    servers.on('a', silent);
    const abort = new AbortController();
    const write = watch(client.propose('k', { signal: abort.signal }));
    abort.abort();
    await new Promise(setImmediate);
    expect(write.code).toBe('RAFT_ABORTED');
    expect(servers.asked).toEqual([]);
  });

  it('interrupts a backoff delay immediately', async () => {
    const { servers, client, clock } = world({ backoffMs: { min: 1000, max: 1000 } });
    servers.on('a', respondsWith(new OverloadedError('full')));
    const abort = new AbortController();
    const write = watch(client.propose('k', { signal: abort.signal }));
    // Let the timer that watches for a silent server run out.
    await clock.advance(200);
    expect(clock.timers).toBe(1);
    abort.abort();
    await clock.settle();
    expect(write.code).toBe('RAFT_ABORTED');
    expect(clock.timers).toBe(0);
  });

  it('that coincides with a failure starts no backoff delay', async () => {
    const { servers, client, clock } = world({ peers: ['a'], backoffMs: { min: 1000, max: 1000 } });
    const abort = new AbortController();
    servers.on('a', (asked) => {
      asked.error(new OverloadedError('full'));
      abort.abort();
    });
    const write = watch(client.propose('k', { signal: abort.signal }));
    await clock.settle();
    expect(write.code).toBe('RAFT_ABORTED');
    expect(clock.timers).toBe(0);
  });
});

describe.each(worlds)('a client that cannot reach the leader (%s)', (_client, world) => {
  const forwards: Script = (asked) => {
    if (asked.request.status) {
      asked.answer({
        status: { id: '1', role: 'follower', leaderId: '2', membership: { addresses: { 2: 'inside:2' } } },
      });
    } else if (asked.request.forward) leads(asked);
    else asked.error(new NotLeaderError('2', 'inside:2'));
  };

  it('detects this within a second and then sends all requests through a follower', async () => {
    const { servers, client, clock } = world({ peers: ['a'] });
    servers.on('a', forwards);
    servers.on('inside:2', silent);
    const write = watch(client.propose('k'));
    // One second, plus the backoff between attempts.
    await clock.advance(1100);
    expect(write.code).toBe('done');
    for (let i = 0; i < 10; i++) await client.propose('k');
    const writes = servers.asked.filter(({ request }) => request.propose);
    expect(writes.map(({ address }) => address)).toEqual(Array.from({ length: 12 }, () => 'a'));
  });

  it('connects to the leader once it is reachable, without delaying a call', async () => {
    const { servers, client, clock } = world({ peers: ['a'] });
    servers.on('a', forwards);
    const first = watch(client.propose('k'));
    await clock.advance(100);
    expect(first.code).toBe('done');
    servers.on('inside:2', leads);
    await clock.advance(1000);
    await client.propose('k');
    await clock.advance(0);
    await client.propose('k');
    expect(servers.asked.filter(({ request }) => request.propose).map(({ address }) => address)).toEqual([
      ...['a', 'a', 'a', 'inside:2'],
    ]);
  });
});

describe.each(worlds)('an error for a request that may have taken effect (%s)', (_client, world) => {
  it('reaches the caller of a leadership transfer with its code, without a retry', async () => {
    const { servers, client } = world();
    servers.on('a', (asked) => asked.error(new TransferError('not confirmed', { maybeDone: true })));
    await expect(client.transferLeadership('2')).rejects.toMatchObject({
      code: 'RAFT_TRANSFER_FAILED',
      maybeDone: true,
    });
    expect(servers.order).toBe('a');
  });

  it('has maybeDone set if the response to a settings change is malformed', async () => {
    const { servers, client } = world({ peers: ['a:1'] });
    servers.on('a:1', garbage);
    await expect(client.configure('a:1', { maxPending: 5 })).rejects.toMatchObject({ maybeDone: true });
  });
});

describe.each(worlds)('a timeout (%s)', (_client, world) => {
  it('does not blame a restore when the response that names the history arrives too late', async () => {
    const { servers, client, clock } = world();
    servers.on('a', (asked) => {
      // A busy process handles the response after the deadline, but before the timer.
      Object.assign(clock, { now: () => 2000 });
      asked.error(new HistoryChangedError(7));
    });
    await expect(client.read('k', { timeoutMs: 1000 })).rejects.toMatchObject({
      code: 'RAFT_TIMEOUT',
      message: 'timed out after 1000 ms: the first exchange with a left no time for the request',
      cause: { code: 'RAFT_TIMEOUT' },
    });
  });
});
