import { describe, expect, test } from 'vitest';
import type { CallOptions } from '../../../src/index.js';
import { script } from '../../tables/support.js';
import type { Db } from '../../tables/support.js';
import { rows, startRows } from '../../tables/rows/support.js';
import { watch } from '../support/outcome.js';

const sessionTimeoutMs = 20_000;
const words = (db: Db): string[] => db.a.get('log')?.words ?? [];

describe.each(['rows', 'commands'])("a session that reopens, with replicate: '%s'", (replicate) => {
  async function start() {
    const t = await startRows(rows({ replicate }), undefined, { sessionTimeoutMs });
    const [id] = t.followers();
    const session = await t.run(t.node(id).openSession({ reopen: true }));
    const say = (word: string, own?: CallOptions) =>
      session.propose(
        script((db) => void db.a.set('log', { words: [...words(db), word] })),
        own,
      );
    const expire = () => t.run(t.node(t.leader()).closeSession(session.id));
    /** Leaves the session known to have expired, with a call that waits for the next one. */
    async function stallReopening() {
      await expire();
      await t.clock.advance(100);
      const unblock = t.network.block(({ type }) => type === 'propose');
      const first = watch(say('first', { timeoutMs: 60_000 }));
      await t.clock.advance(500);
      return { first, unblock };
    }
    return { ...t, id, session, say, expire, stallReopening, said: () => t.read(t.leader(), words) };
  }

  test('accepts writes in call order after a partition that outlasts it', async () => {
    const t = await start();
    const oldId = t.session.id;
    await t.run(Promise.all(Array.from({ length: 1000 }, () => t.session.propose(script(() => {})))));
    await t.run(Promise.all(Array.from({ length: 1000 }, () => t.session.propose(script(() => {})))));
    t.network.isolate(t.id);
    await t.clock.advance(2 * sessionTimeoutMs);
    const held = t.say('held');
    t.network.heal();
    await t.run(Promise.all([held, t.say('a'), t.say('b')]));
    await t.run(t.say('c'));
    expect(await t.said()).toEqual(['held', 'a', 'b', 'c']);
    expect(t.session.id).toBeGreaterThan(oldId);
  });

  test('does not let a new call overtake one whose rejection is still on its way', async () => {
    const t = await start();
    await t.expire();
    t.network.setFaults({ delayMs: { min: 10, max: 10 } });
    const calls = [];
    for (let n = 0; n < 40; n++) {
      calls.push(t.say(String(n)));
      await t.clock.advance(3);
    }
    await t.run(Promise.all(calls));
    expect(await t.said()).toEqual(calls.map((_, n) => String(n)));
  });

  test('does not resend a command that was applied in the expired session', async () => {
    const t = await start();
    const unblock = t.network.block(({ to }) => to === t.id);
    const call = watch(t.say('once', { timeoutMs: 10 * sessionTimeoutMs }));
    await t.clock.advance(3 * sessionTimeoutMs);
    unblock();
    await t.clock.until(() => call.end !== 'hanging', 'the call ends', 10_000);
    expect(call.end).toBe('done');
    await t.run(t.say('later'));
    expect(await t.said()).toEqual(['once', 'later']);
  });

  test('does not resend such a command after another call has reopened it', async () => {
    const t = await start();
    const oldId = t.session.id;
    const loseResponse = t.network.block(({ type }) => type === 'proposeResponse');
    const call = watch(t.say('once', { timeoutMs: 60_000 }));
    await t.clock.advance(50);
    loseResponse();
    await t.expire();
    await t.run(t.say('later'));
    await t.clock.advance(10_000);
    expect([call.end, t.session.id > oldId, await t.said()]).toEqual(['done', true, ['once', 'later']]);
  });

  test('ends a waiting call at its own deadline or abort, without applying it', async () => {
    const t = await start();
    const { first, unblock } = await t.stallReopening();
    const aborter = new AbortController();
    const late = watch(t.say('late', { timeoutMs: 100 }));
    const aborted = watch(t.say('aborted', { signal: aborter.signal }));
    aborter.abort();
    const abortedBefore = watch(t.say('aborted before', { signal: aborter.signal }));
    await t.clock.advance(6000);
    expect([late, aborted, abortedBefore].map(({ error }) => error)).toMatchObject([
      { code: 'RAFT_TIMEOUT', maybeDone: false },
      { code: 'RAFT_ABORTED', maybeDone: false },
      { code: 'RAFT_ABORTED', maybeDone: false },
    ]);
    unblock();
    await t.clock.until(() => first.end !== 'hanging', 'the call ends', 10_000);
    expect(await t.said()).toEqual(['first']);
  });

  test('stays closed once it is closed, even while it is reopening', async () => {
    const t = await start();
    const { first, unblock } = await t.stallReopening();
    unblock();
    await t.run(t.session.close());
    const later = watch(t.say('later'));
    await t.clock.advance(5000);
    expect([first.end, later.end, await t.said()]).toEqual(['RAFT_SESSION_EXPIRED', 'RAFT_SESSION_EXPIRED', []]);
  });

  test('ends its waiting calls when the node stops', async () => {
    const t = await start();
    const { first } = await t.stallReopening();
    await t.stop(t.id);
    expect(first.error).toMatchObject({ code: 'RAFT_NODE_STOPPED', maybeDone: false });
  });

  test('is reopened and then kept alive by its keep-alives', async () => {
    const t = await start();
    await t.expire();
    await t.run(t.session.keepAlive());
    const { id } = t.session;
    await t.clock.advance(2 * sessionTimeoutMs);
    await t.run(t.node(t.id).keepSession(id));
    expect(t.logged('keep_alive_failed')).toEqual([]);
  });
});

test.each([
  ['rows', true],
  ['rows', false],
  ['commands', true],
  ['commands', false],
])(
  "a retry reports the rejection of a command whose response was lost (replicate: '%s', reopen: %s)",
  async (replicate, reopen) => {
    const t = await startRows(rows({ replicate }));
    const session = await t.run(t.node(t.followers()[0]).openSession({ reopen }));
    const loseResponse = t.network.block(({ to }) => to === t.followers()[0]);
    const refuse = script(() => {
      throw Object.assign(new Error('no funds'), { code: 'NO_FUNDS' });
    });
    const call = watch(session.propose(refuse, { timeoutMs: 60_000 }));
    await t.clock.advance(50);
    loseResponse();
    expect(call.end).toBe('hanging');
    await t.clock.until(() => call.end !== 'hanging', 'the call ends', 60_000);
    expect(call.error).toMatchObject({
      code: 'RAFT_COMMAND_REJECTED',
      message: 'no funds',
      cause: { code: 'NO_FUNDS' },
    });
  },
);

test('reopen must be a boolean', async () => {
  const t = await startRows(rows(), ['1']);
  await expect(t.node('1').openSession({ reopen: 'yes' as never })).rejects.toThrow(
    'invalid reopen: must be a boolean',
  );
});
