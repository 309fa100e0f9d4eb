import {
  AbortedError,
  InvalidArgumentError,
  NodeStoppedError,
  NotLeaderError,
  OverloadedError,
  RaftError,
  UnknownOutcomeError,
} from '@raft/core';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { type Outcome, watch } from '../fakes/outcome.js';
import { type Asked, leads, queried, type Script, silent } from '../fakes/servers.js';
import { worlds } from '../fakes/world.js';

describe.each(worlds)('close (%s)', (_client, world) => {
  it('immediately rejects in-flight writes, reads, calls in backoff and later calls', async () => {
    const { servers, client, clock } = world({ peers: ['a'], backoffMs: { min: 100, max: 100 } });
    servers.on('a', (asked) => (asked.key === 'busy' ? asked.error(new OverloadedError('full')) : undefined));
    const sent = [client.propose('k'), client.propose('l'), client.propose('m')].map((call) => watch<unknown>(call));
    const reads = [client.read('k'), client.read('l')].map((call) => watch<unknown>(call));
    const pausing = watch(client.propose('busy'));
    await clock.settle();
    const unsent = watch(client.propose('late'));
    client.close();
    await clock.settle();
    expect(sent.map(({ code }) => code)).toEqual(Array(3).fill('RAFT_UNKNOWN_OUTCOME'));
    expect([...reads, pausing, unsent].map(({ code }) => code)).toEqual(Array(4).fill('RAFT_ABORTED'));
    expect(clock.timers).toBe(0);

    await expect(client.propose('k')).rejects.toBeInstanceOf(AbortedError);
    await expect(client.status('a')).rejects.toBeInstanceOf(AbortedError);
    expect(servers.channels.length).toBe(1);
    expect(servers.channels[0]!.closed).toBe(true);
  });

  it('is idempotent and can be called before any request', async () => {
    const { servers, client } = world();
    client.close();
    client.close();
    await expect(client.read('k')).rejects.toBeInstanceOf(AbortedError);
    expect(servers.channels).toEqual([]);
  });
});

describe.each(worlds)('concurrent calls (%s)', (_client, world) => {
  it('share one channel and each get their own response, in any order', async () => {
    const { servers, client, clock } = world();
    const waiting: Asked[] = [];
    servers.on('a', (asked) => waiting.push(asked));
    const calls = Array.from({ length: 1000 }, (_, i) => watch(client.read(`key-${i}`)));
    await clock.settle();
    expect(servers.channels.length).toBe(1);
    expect(waiting.length).toBe(1000);
    for (const { key, answer } of waiting.toReversed()) {
      answer(queried(`of ${key}`));
    }
    await clock.settle();
    const values = calls.map(({ value }) => value);
    expect(values).toEqual(calls.map((_, i) => `of key-${i}`));
    // The timer that watches for a silent server runs out, and is not set again.
    await clock.advance(200);
    expect(clock.timers).toBe(0);
  });

  it('are rejected above maxInFlight and accepted again once some complete', async () => {
    const { servers, client, clock } = world({ maxInFlight: 3 });
    const waiting: Asked[] = [];
    servers.on('a', (asked) => waiting.push(asked));
    const calls = Array.from({ length: 4 }, (_, i) => watch(client.propose(`k${i}`)));
    await clock.settle();
    expect(calls.map(({ code }) => code)).toEqual(['pending', 'pending', 'pending', 'RAFT_OVERLOADED']);
    expect(waiting.length).toBe(3);
    waiting[1]!.error(new UnknownOutcomeError('lost'));
    await clock.settle();
    const next = watch(client.propose('k'));
    await clock.settle();
    expect(next.code).toBe('pending');
    expect(watch(client.propose('k')).settled).toBe(false);
    for (const asked of waiting) leads(asked);
    await clock.settle();
    expect(next.code).toBe('done');
  });
});

describe.each(worlds)('options (%s)', (_client, world) => {
  it.each([
    [{ peers: [] }, 'peers is empty'],
    [{ peers: {} }, 'peers is empty'],
    [{ maxInFlight: 0 }, 'invalid maxInFlight 0'],
    [{ backoffMs: { min: 0, max: 1 } }, 'invalid backoffMs (min 0, max 1)'],
    [{ backoffMs: { min: 2, max: 1 } }, 'invalid backoffMs (min 2, max 1)'],
  ])('with invalid values are rejected: %o', (options, why) => {
    expect(() => world(options)).toThrow(InvalidArgumentError);
    expect(() => world(options)).toThrow(why);
  });
});

/** The ways that a server can handle a request, and whether each one applies the write. */
const behaviors: Record<string, { readonly applies: boolean; readonly script: Script }> = {
  leads: { applies: true, script: leads },
  'applies and goes silent': { applies: true, script: silent },
  'goes silent': { applies: false, script: silent },
  'applies and disconnects': { applies: true, script: ({ fail }) => fail('RAFT_CHANNEL_LOST', 'maybe') },
  disconnects: { applies: false, script: ({ fail }) => fail('RAFT_CHANNEL_LOST', 'maybe') },
  'is unreachable': { applies: false, script: ({ fail }) => fail('RAFT_CHANNEL_LOST', 'no') },
  'is busy': { applies: false, script: ({ fail }) => fail('RAFT_CHANNEL_BUSY', 'no') },
  refuses: { applies: false, script: ({ fail }) => fail('RAFT_CHANNEL_REFUSED', 'maybe') },
  'applies and reports an unknown outcome': {
    applies: true,
    script: ({ error }) => error(new UnknownOutcomeError('deadline')),
  },
  'applies and stops': {
    applies: true,
    script: ({ error }) => error(new NodeStoppedError('bye', { maybeDone: true })),
  },
  'is stopped': { applies: false, script: ({ error }) => error(new NodeStoppedError('bye')) },
  'is overloaded': { applies: false, script: ({ error }) => error(new OverloadedError('full')) },
  'knows no leader': { applies: false, script: ({ error }) => error(new NotLeaderError(undefined, undefined)) },
  'follows b': { applies: false, script: ({ error }) => error(new NotLeaderError('2', 'b')) },
  'follows an unknown node': { applies: false, script: ({ error }) => error(new NotLeaderError('9', 'z')) },
  'applies and sends garbage': { applies: true, script: ({ raw }) => raw(Uint8Array.of(255)) },
  'sends an unknown error': {
    applies: false,
    script: ({ error }) => error(new RaftError('RAFT_NEW' as never, 'news')),
  },
};

describe.each(worlds)('with arbitrary server behavior (%s)', (_client, world) => {
  it('every call settles by its deadline with a correct outcome', async () => {
    const names = fc.array(fc.constantFrom(...Object.keys(behaviors)), { minLength: 1, maxLength: 12 });
    const call = fc.record({
      change: fc.boolean(),
      atMs: fc.nat(400),
      timeoutMs: fc.integer({ min: 1, max: 600 }),
      abortMs: fc.option(fc.nat(500)),
    });
    const property = fc.property(
      fc.record({ a: names, b: names, c: names }),
      fc.array(call, { minLength: 1, maxLength: 8 }),
      fc.option(fc.nat(800)),
      async (plans, calls, closeMs) => {
        const { servers, client, clock } = world({ backoffMs: { min: 5, max: 50 } });
        const done = new Map<string, number>();
        for (const [address, plan] of Object.entries(plans)) {
          let turn = 0;
          servers.on(address, (asked) => {
            const { applies, script } = behaviors[plan[turn++ % plan.length]!]!;
            if (applies && asked.request.propose) done.set(asked.key, (done.get(asked.key) ?? 0) + 1);
            script(asked);
          });
        }
        const outcomes: (Outcome<unknown> & { change: boolean; key: string; lateMs: number })[] = [];
        for (const [i, { change, atMs, timeoutMs, abortMs }] of calls.entries()) {
          const key = `key-${i}`;
          clock.setTimer(atMs, () => {
            const abort = new AbortController();
            if (abortMs !== null) clock.setTimer(atMs + abortMs, () => abort.abort());
            const options = { timeoutMs, signal: abort.signal };
            const promise: Promise<unknown> = change ? client.propose(key, options) : client.read(key, options);
            const outcome = Object.assign(watch(promise), { change, key, lateMs: 0 });
            const note = (): void => void (outcome.lateMs = clock.now() - (atMs + timeoutMs));
            promise.then(note, note);
            outcomes.push(outcome);
          });
        }
        if (closeMs !== null) clock.setTimer(closeMs, () => client.close());
        // The calls settle within 1 s. The client's background leader discovery can take another 6 s.
        await clock.advance(10_000);
        expect(outcomes.length).toBe(calls.length);
        for (const { change, key, error, settled, lateMs } of outcomes) {
          expect(settled, `${key} never settled`).toBe(true);
          expect(lateMs, `${key} missed its deadline`).toBeLessThan(0.001);
          if (error !== undefined) expect(error).toBeInstanceOf(RaftError);
          if (!change) {
            expect(error).not.toBeInstanceOf(UnknownOutcomeError);
            continue;
          }
          const times = done.get(key) ?? 0;
          expect(times, `${key} was applied ${times} times`).toBeLessThanOrEqual(1);
          if (error === undefined) expect(times).toBe(1);
          else if (!(error instanceof UnknownOutcomeError)) expect(times).toBe(0);
        }
        expect(clock.timers).toBe(0);
        expect(servers.channels.reduce((sum, { inFlight }) => sum + inFlight, 0)).toBe(0);
      },
    );
    await fc.assert(property, { numRuns: 100 });
  });
});
