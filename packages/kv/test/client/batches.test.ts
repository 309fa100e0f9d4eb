import { InvalidArgumentError, OverloadedError, type RaftError, SessionExpiredError } from '@raft/core';
import { kvV1 } from '@raft/proto';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { HistoryChangedError } from '../../../service/src/errors.js';
import { encodeError } from '../../src/wire/response.js';
import { watch } from '../support/outcome.js';
import { type Asked, leads, type Script, silent } from '../support/servers.js';
import { world, type World } from '../support/world.js';

const commandsOf = ({ request }: Asked): kvV1.Request[] =>
  request.batch?.requests?.map((bytes) => kvV1.Request.decode(bytes)) ?? [request];

const keysOf = (asked: Asked): string[] =>
  commandsOf(asked).map(({ set, delete: deleted, compareAndSet }) =>
    Buffer.from((set ?? deleted ?? compareAndSet)?.key ?? []).toString(),
  );

/** Responds to each command with the error for its key, or else with its sequence number as the revision. */
const applies =
  (errors: Record<string, RaftError> = {}): Script =>
  (asked) => {
    const responses = keysOf(asked).map((key, at) => {
      const revision = (asked.request.session?.sequence ?? 1) + at;
      if (Object.hasOwn(errors, key)) return encodeError(errors[key]!);
      return kvV1.Response.encode({ set: { revision } }).finish();
    });
    if (asked.request.batch) asked.answer({ batch: { responses } });
    else asked.raw(responses[0]!);
  };

interface BatchWorld extends World {
  /** Sets the scripts for a server's next writes. The last one repeats. */
  on(address: string, ...scripts: Script[]): void;
  /** The writes so far, as `address sequence keys`. */
  sent(): string[];
  /** Sets one key per character, in one tick. */
  setAll(
    keys: string,
    options?: Parameters<World['client']['delete']>[1],
  ): ReturnType<typeof watch<{ revision: number }>>[];
}

/** Returns a client that knows that `a` accepts batches. Its next sequence number is 3. */
async function batching(options: Parameters<typeof world>[0] = {}): Promise<BatchWorld> {
  const made = world({ sessions: true, ...options });
  const { servers, client, clock } = made;
  let sessions = 0;
  const on: BatchWorld['on'] = (address, ...scripts) =>
    servers.on(address, (asked) => {
      if (asked.request.openSession) asked.answer({ openSession: { id: ++sessions } });
      else (scripts.length > 1 ? scripts.shift()! : scripts[0]!)(asked);
    });
  servers.batching.add('a');
  on('a', applies());
  await Promise.all([client.set('x', ''), client.set('y', '')]);
  await clock.settle();
  servers.asked.length = 0;
  return {
    ...made,
    on,
    sent: () =>
      servers.asked
        .filter(({ request }) => !request.openSession)
        .map((asked) => `${asked.address} ${asked.request.session?.sequence ?? '-'} ${keysOf(asked).join('')}`),
    setAll: (keys, callOptions) => keys.split('').map((key) => watch(client.set(key, 'v', callOptions))),
  };
}

const codes = (outcomes: readonly { code: string }[]): string[] => outcomes.map(({ code }) => code);
const revisions = (outcomes: ReturnType<BatchWorld['setAll']>): unknown[] =>
  outcomes.map(({ value }) => value?.revision);

describe('commands in one tick', () => {
  it('share one request, and each get their own result', async () => {
    const { client, on, sent } = await batching();
    const bodies = [{ set: { revision: 7 } }, { delete: { existed: true, revision: 8 } }, { set: { revision: 9 } }];
    on('a', ({ answer }) =>
      answer({ batch: { responses: bodies.map((body) => kvV1.Response.encode(body).finish()) } }),
    );
    const results = [client.set('p', 'v'), client.delete('q'), client.set('r', 'v')];
    expect(await Promise.all(results)).toEqual([{ revision: 7 }, { existed: true, revision: 8 }, { revision: 9 }]);
    expect(sent()).toEqual(['a 3 pqr']);
  });

  it('get consecutive revisions from a compact response', async () => {
    const { on, setAll, clock } = await batching();
    on('a', ({ answer }) => answer({ batch: { firstRevision: 40 } }));
    const outcomes = setAll('pqr');
    await clock.settle();
    expect(revisions(outcomes)).toEqual([40, 41, 42]);
  });

  it('are sent without waiting: a full batch synchronously, and a lone command in a microtask', async () => {
    const { servers, setAll } = await batching();
    setAll('k'.repeat(65));
    expect(servers.channels[0]!.inFlight).toBe(1);
    await Promise.resolve();
    await Promise.resolve();
    expect(servers.asked.map(({ request }) => request.batch?.requests?.length ?? request.body)).toEqual([64, 'set']);
  });

  it('keep their order when a timeout, a signal, a large value or a lease starts a new request', async () => {
    const { client, clock, on, sent, setAll } = await batching();
    on('a', silent);
    const { signal } = new AbortController();
    setAll('pq');
    setAll('rs', { timeoutMs: 900 });
    setAll('tu', { timeoutMs: 900, signal });
    setAll('v');
    watch(client.set('W', new Uint8Array(40_000)));
    setAll('xy');
    watch(client.revokeLease(1));
    await clock.settle();
    expect(sent()).toEqual(['a 3 pq', 'a 5 rs', 'a 7 tu', 'a 9 v', 'a 10 W', 'a 11 xy', 'a 13 ']);
  });

  it.each<[string, (client: World['client']) => Promise<unknown>, number[]]>([
    ['compareAndSet', (client) => client.compareAndSet('k', { absent: true }, 'v'), [2, 1, 1, 2]],
    ['a get on success', (client) => client.transaction({ success: [{ get: 'k' }] }), [2, 1, 1, 2]],
    ['a get on failure', (client) => client.set('k', 'v', { ifAbsent: true }), [2, 1, 1, 2]],
    ['a transaction without a get', (client) => client.increment('k'), [6]],
  ])('share a request only if their results are small: %s', async (_, call, sizes) => {
    const { client, clock, on, servers, setAll } = await batching();
    on('a', silent);
    setAll('pq');
    watch(call(client));
    watch(call(client));
    setAll('rs');
    await clock.settle();
    expect(servers.asked.map((asked) => commandsOf(asked).length)).toEqual(sizes);
    expect(servers.asked.flatMap(keysOf).join('')).toMatch(/^pqk*rs$/);
  });

  it('carry any key and value as they were at the time of the call, also in a retry', async () => {
    const text = fc.oneof(
      fc.string({ minLength: 1, maxLength: 200, size: 'max' }),
      fc.string({ unit: 'binary', minLength: 1 }),
    );
    const bytes = fc.oneof(
      text,
      fc.constantFrom('é', '\ud800'),
      fc.uint8Array({ minLength: 1, maxLength: 300, size: 'max' }),
    );
    const property = fc.asyncProperty(
      fc.array(fc.tuple(bytes, bytes), { minLength: 1, maxLength: 12 }),
      async (pairs) => {
        const { client, clock, on, servers } = await batching();
        on('a', ({ error }) => error(new OverloadedError('busy')), applies());
        const expected = pairs.map((pair) => pair.map((each) => Buffer.from(each).toString('hex')));
        for (const [key, value] of pairs) {
          const reused = typeof value === 'string' ? value : value.slice();
          watch(client.set(key, reused));
          if (typeof reused !== 'string') reused.fill(0);
        }
        await clock.advance(100);
        const received = servers.asked.map((asked) =>
          commandsOf(asked).map(({ set }) => [set!.key!, set!.value!].map((each) => Buffer.from(each).toString('hex'))),
        );
        expect(received).toEqual([expected, expected]);
      },
    );
    await fc.assert(property, { numRuns: 25 });
  });

  it('count toward maxInFlight one by one, and release it however they end', async () => {
    const { clock, on, setAll } = await batching({ maxInFlight: 3 });
    on('a', applies({ q: new InvalidArgumentError('bad') }));
    for (let round = 0; round < 2; round++) {
      const outcomes = setAll('pqrs');
      await clock.settle();
      expect(codes(outcomes)).toEqual(['done', 'RAFT_INVALID_ARGUMENT', 'done', 'RAFT_OVERLOADED']);
    }
  });

  it('are not failed by the abort of a neighbor', async () => {
    const { clock, on, servers, setAll } = await batching();
    on('a', silent);
    const [early, late] = [new AbortController(), new AbortController()];
    const outcomes = [
      ...setAll('pq', { signal: late.signal }),
      ...setAll('rs'),
      ...setAll('t', { signal: early.signal }),
    ];
    early.abort();
    await clock.settle();
    late.abort();
    applies()(servers.asked[1]!);
    await clock.settle();
    expect(codes(outcomes)).toEqual(['RAFT_UNKNOWN_OUTCOME', 'RAFT_UNKNOWN_OUTCOME', 'done', 'done', 'RAFT_ABORTED']);
  });
});

it('gets the key that a buffer held at the time of the call, also in a retry', async () => {
  const { client, clock, on, servers } = await batching();
  on('a', ({ error }) => error(new OverloadedError('busy')), silent);
  on('b', silent);
  const key = Buffer.from('k1');
  watch(client.get(key));
  key.write('k2');
  await clock.advance(100);
  expect(servers.asked.map(({ request }) => Buffer.from(request.get!.key!).toString())).toEqual(['k1', 'k1']);
});

describe('a batch', () => {
  it('retries only the commands that need it, under their sequence numbers', async () => {
    const { clock, on, sent, servers, setAll } = await batching();
    const busy = new OverloadedError('busy');
    on(
      'a',
      applies({ q: busy, r: busy, s: new InvalidArgumentError('s'), t: new InvalidArgumentError('t') }),
      applies(),
    );
    const outcomes = setAll('pqrstu');
    await clock.settle();
    expect(revisions(outcomes)).toEqual([3, undefined, undefined, undefined, undefined, 8]);
    expect(outcomes.map(({ message }) => message)).toEqual(['', '', '', 's', 't', '']);
    await clock.advance(100);
    expect(revisions(outcomes).slice(1, 3)).toEqual([4, 5]);
    setAll('v');
    await clock.settle();
    expect(sent()).toEqual(['a 3 pqrstu', 'a 4 qr', 'a 9 v']);
    expect(servers.asked.map(({ request }) => request.session?.firstUnacknowledged)).toEqual([3, 4, 9]);
  });

  it('fails over to an older server one by one, and remembers that its commands may have been applied', async () => {
    const { clock, on, sent, setAll } = await batching();
    on('a', ({ fail }) => fail('RAFT_CHANNEL_LOST', 'maybe'));
    on('b', applies({ q: new SessionExpiredError(1) }));
    const outcomes = setAll('pqr');
    await clock.settle();
    expect(sent()).toEqual(['a 3 pqr', 'b 3 p', 'b 4 q', 'b 5 r']);
    expect(codes(outcomes)).toEqual(['done', 'RAFT_UNKNOWN_OUTCOME', 'done']);
  });

  it('is not sent to an older server, where a later command would overtake it', async () => {
    const { clock, on, sent, setAll } = await batching();
    on('a', ({ fail }) => fail('RAFT_CHANNEL_LOST', 'no'));
    on('b', applies());
    setAll('o');
    await clock.settle();
    setAll('pq');
    setAll('r', { timeoutMs: 900 });
    await clock.settle();
    expect(sent().slice(2)).toEqual(['b 4 p', 'b 5 q', 'b 6 r']);
  });

  it('is sent one by one after a downgrade, and as a batch again after an upgrade', async () => {
    const { clock, sent, servers, setAll } = await batching();
    servers.batching.clear();
    setAll('pq');
    await clock.settle();
    setAll('rs');
    await clock.advance(1000);
    servers.batching.add('a');
    setAll('tu');
    await clock.settle();
    setAll('vw');
    await clock.settle();
    expect(sent()).toEqual(['a 3 p', 'a 4 q', 'a 5 r', 'a 6 s', 'a 7 t', 'a 8 u', 'a 9 vw']);
  });

  it.each([
    ['maybe', 'RAFT_UNKNOWN_OUTCOME', ['a - pq']],
    ['no', 'done', ['a - pq', 'a - p', 'a - q']],
  ] as const)(
    'without a session is retried after a refusal only if undelivered: %s',
    async (delivered, code, requests) => {
      const { clock, on, sent, setAll } = await batching({ sessions: false });
      on('a', ({ fail }) => fail('RAFT_CHANNEL_REFUSED', delivered), leads);
      const outcomes = setAll('pq');
      await clock.settle();
      expect(codes(outcomes)).toEqual([code, code]);
      expect(sent()).toEqual(requests);
    },
  );

  it('accepts a late response after it was split', async () => {
    const { clock, on, servers, setAll } = await batching();
    for (const address of ['a', 'b']) on(address, silent);
    const outcomes = setAll('pqr');
    await clock.advance(2600);
    applies({ q: new OverloadedError('busy') })(servers.asked[0]!);
    await clock.settle();
    expect(codes(outcomes)).toEqual(['done', 'pending', 'done']);
    expect(revisions(outcomes)).toEqual([3, undefined, 5]);
    await clock.advance(2400);
    expect(outcomes[1]!.code).toBe('RAFT_UNKNOWN_OUTCOME');
  });

  it('moves to a new history, except for a command that depends on the old one', async () => {
    const { client, clock, on, setAll } = await batching();
    let historyId = 1;
    on('a', (asked) =>
      asked.request.historyId === historyId ? applies()(asked) : asked.error(new HistoryChangedError(historyId)),
    );
    const { revision } = await client.set('k', 'v');
    historyId = 2;
    const dependent = { compare: [{ key: 'k', revision }], success: [{ delete: 'k' }] };
    const outcomes = [...setAll('p'), watch(client.transaction(dependent)), ...setAll('qr')];
    await clock.settle();
    expect(codes(outcomes)).toEqual(['done', 'RAFT_HISTORY_CHANGED', 'done', 'done']);
  });

  it('never takes the session past 1024 unacknowledged commands', async () => {
    const { clock, on, servers, setAll } = await batching();
    on('a', silent);
    setAll('k', { timeoutMs: 900 });
    setAll('k'.repeat(1024));
    await clock.settle();
    expect(servers.asked.flatMap(keysOf).length).toBe(1 + 15 * 64);
  });
});
