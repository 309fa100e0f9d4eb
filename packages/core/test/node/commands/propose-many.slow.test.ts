import { afterEach, describe, expect, test } from 'vitest';
import { PartialFailureError } from '../../../src/index.js';
import type { Message, RaftError } from '../../../src/index.js';
import type { InternalProposeOptions } from '../../../src/internal.js';
import { encodeSessionCommands } from '../../../src/node/sessions/command-entries.js';
import { decodeSessionCommand } from '../../../src/node/sessions/entries.js';
import { testCluster } from '../support/cluster.js';
import type { Options, TestCluster, TestNode } from '../support/cluster.js';
import { watch } from '../support/outcome.js';
import type { Outcome } from '../support/outcome.js';
import { recorder, sessionRecorder } from '../support/recorder.js';

const longTimeout = { timeoutMs: 60_000 };
/** Commands of 100 bytes each, which start with the given letters. */
const commandsOf = (letters: string): string[] => letters.split('').map((letter) => letter.repeat(100));

/** Returns `done` or the error code for each command of a call that failed in part. */
function endsOf({ error }: Outcome<unknown>): string[] {
  expect(error).toBeInstanceOf(PartialFailureError);
  const { outcomes } = error as PartialFailureError;
  return outcomes.map((each) => (each.status === 'fulfilled' ? 'done' : (each.reason as RaftError).code));
}

describe('proposeMany', () => {
  let cluster: TestCluster;
  let drops: (message: Message) => boolean;
  afterEach(() => cluster.end());

  const node = (id: string): TestNode => cluster.member(id).node;
  const applied = (id: string): string =>
    cluster
      .member(id)
      .machine.applied.map(({ command }) => command[0])
      .join('');
  const forwarded = (id: string): number[] =>
    cluster
      .member(id)
      .sends.flat()
      .flatMap((message) => (message.type === 'propose' ? [message.commands.length] : []));

  async function start(options: Partial<Options> = {}, machine = recorder): Promise<void> {
    cluster = testCluster({ options, machine });
    await cluster.elect();
    drops = () => false;
    cluster.network.block((message) => drops(message));
  }

  async function finish<T>(promise: Promise<T>, ms = 200): Promise<Outcome<T>> {
    const outcome = watch(promise);
    await cluster.clock.advance(ms);
    return outcome;
  }

  test.each(['1', '2'])('on node %s, gives each command its own entry and result, in order', async (id) => {
    await start();
    const indexes: number[] = [];
    const first = node('1').status().lastIndex + 2;
    const before = watch(node(id).propose('a'));
    const many = watch(
      node(id).proposeMany(['b', 'c', 'd'], {
        onAppended: (index) => void indexes.push(index),
      } as InternalProposeOptions),
    );
    const after = await finish(node(id).proposeMany(['e']));
    expect(applied('3')).toBe('abcde');
    expect(indexes).toEqual([first, first + 1, first + 2]);
    const results = [before.value, ...(many.value ?? []), ...(after.value ?? [])];
    expect(results).toEqual(['a', 'b', 'c', 'd', 'e'].map((command) => expect.stringContaining(command)));
  });

  test('accepts an empty array, and rejects anything but an array', async () => {
    await start();
    expect(await node('1').proposeMany([])).toEqual([]);
    await expect(node('1').proposeMany('ab' as never)).rejects.toThrow('must be an array, got a string');
  });

  test('returns all results of a call that is applied in several batches', async () => {
    await start();
    const commands = Array.from({ length: 2500 }, (_, i) => `c${i}`);
    const { value } = await finish(node('1').proposeMany(commands));
    expect(value?.filter((result, i) => result.includes(`c${i}`))).toHaveLength(2500);
  });

  test('numbers session commands consecutively, so that any of them can be retried', async () => {
    await start({}, sessionRecorder);
    const id = (await finish(node('1').registerSession())).value as number;
    const first = await finish(node('2').proposeMany(['a', 'b', 'c'], { session: { id, sequence: 1 } }));
    const again = await finish(node('1').proposeMany(['b', 'c', 'd'], { session: { id, sequence: 2 } }));
    expect(applied('3')).toBe('abcd');
    expect(again.value?.slice(0, 2)).toEqual(first.value?.slice(1));
    const unknown = await finish(node('1').proposeMany(['x', 'y'], { session: { id: 9999, sequence: 1 } }));
    expect(unknown.end).toBe('RAFT_SESSION_EXPIRED');
  });

  test.each(['1', '2'])('on node %s, an invalid or unsupported command does not fail the others', async (id) => {
    const of = (command: string): number => (command === 'new' ? 1 : 0);
    cluster = testCluster({
      options: (own) => ({ maxEntryBytes: 50, commandVersions: { latest: own === '3' ? 0 : 1, of } }),
    });
    await cluster.elect();
    // A follower of a new cluster learns the command version from the first command.
    await finish(node('1').propose('0'));
    const outcome = await finish(node(id).proposeMany(['x'.repeat(51), 'a', 'new', 'b']));
    expect(endsOf(outcome)).toEqual(['RAFT_INVALID_ARGUMENT', 'done', 'RAFT_COMMAND_VERSION', 'done']);
    expect(outcome.error).toMatchObject({ code: 'RAFT_PARTIAL_FAILURE', maybeDone: true });
    expect(applied('3')).toBe('0ab');
  });

  test('counts every command toward maxPending until the call ends', async () => {
    await start({ maxPending: 3 });
    const many = watch(node('1').proposeMany(['a', 'b', 'c', 'd']));
    expect((await finish(node('1').propose('x'))).end).toBe('RAFT_OVERLOADED');
    expect([many.end, (await finish(node('1').propose('e'))).end]).toEqual(['done', 'done']);
  });

  test.each(['1', '2'])('on node %s, reports the commands that a full leader did not accept', async (id) => {
    await start({ maxUncommittedBytes: 300, maxEntryBytes: 200 });
    const outcome = await finish(node(id).proposeMany(commandsOf('abc')));
    expect(endsOf(outcome)).toEqual(['done', 'done', 'RAFT_OVERLOADED']);
    expect(applied('3')).toBe('ab');
  });

  test('keeps the order of a forwarded call that spans messages, and of later calls', async () => {
    await start({ maxMessageBytes: 250 });
    const many = watch(node('2').proposeMany(commandsOf('abcde')));
    const later = await finish(node('2').propose('f'));
    expect([many.end, later.end, applied('3')]).toEqual(['done', 'done', 'abcdef']);
    expect(forwarded('2')).toEqual([2, 2, 2]);
  });

  test('a lost response delays later calls only briefly, and leaves the unsent commands not applied', async () => {
    await start({ maxMessageBytes: 250 });
    drops = ({ type }) => type === 'proposeResponse';
    const many = await finish(node('2').proposeMany(commandsOf('abc'), { timeoutMs: 2000 }), 20);
    drops = () => false;
    expect((await finish(node('2').propose('d'), 1000)).end).toBe('done');
    await cluster.clock.advance(1000);
    expect(endsOf(many)).toEqual(['RAFT_UNKNOWN_OUTCOME', 'RAFT_UNKNOWN_OUTCOME', 'RAFT_TIMEOUT']);
    expect(applied('3')).toBe('abd');
  });

  test('after a failover, sends the new leader only the commands that were never forwarded', async () => {
    await start({ maxMessageBytes: 250 });
    drops = ({ type }) => type === 'proposeResponse';
    const many = await finish(node('3').proposeMany(commandsOf('abc'), longTimeout), 20);
    await node('1').stop();
    drops = () => false;
    await cluster.clock.advance(2000);
    expect(endsOf(many)).toEqual(['RAFT_UNKNOWN_OUTCOME', 'RAFT_UNKNOWN_OUTCOME', 'done']);
    expect(applied('3')).toBe('abc');
  });

  /** Lets the leader replicate only the next two entries. Each travels in its own message. */
  async function startReplicatingTwo(): Promise<void> {
    await start({ maxMessageBytes: 300 });
    const last = node('1').status().lastIndex + 2;
    drops = (message) => message.type === 'appendEntries' && message.entries.some(({ index }) => index > last);
  }

  test('a follower reports the commands that survived a failover, and the others as dropped', async () => {
    await startReplicatingTwo();
    const many = await finish(node('3').proposeMany(commandsOf('abc'), longTimeout), 20);
    await node('1').stop();
    drops = () => false;
    await cluster.clock.advance(2000);
    expect(endsOf(many)).toEqual(['done', 'done', 'RAFT_PROPOSAL_DROPPED']);
    expect(applied('3')).toBe('ab');
  });

  test('a deposed leader reports the committed commands, and the others as unknown', async () => {
    await startReplicatingTwo();
    const many = await finish(node('1').proposeMany(commandsOf('abcd'), longTimeout), 20);
    drops = ({ from, to }) => from === '1' || to === '1';
    await cluster.clock.advance(2000);
    expect(endsOf(many)).toEqual(['done', 'done', 'RAFT_UNKNOWN_OUTCOME', 'RAFT_UNKNOWN_OUTCOME']);
  });

  test('a stopping node sets maybeDone only for the commands that have left it', async () => {
    await start({ maxMessageBytes: 250 });
    drops = ({ type }) => type === 'proposeResponse';
    const many = await finish(node('2').proposeMany(commandsOf('abc')), 20);
    await finish(node('2').stop());
    const outcomes = [true, true, false].map((maybeDone) => ({ reason: { code: 'RAFT_NODE_STOPPED', maybeDone } }));
    expect(many.error).toMatchObject({ maybeDone: true, outcomes });
  });

  test('an abort before the next step rejects the whole call, and proposes nothing', async () => {
    await start();
    const abort = new AbortController();
    const many = watch(node('1').proposeMany(['a', 'b'], { signal: abort.signal }));
    abort.abort();
    await finish(node('1').propose('c'));
    expect([many.end, applied('1')]).toEqual(['RAFT_ABORTED', 'c']);
  });
});

test.each([1, 126, 2 ** 32 - 2, 2 ** 53 - 4])(
  'session commands from sequence %i on decode as they were encoded',
  (first) => {
    const commands = [Uint8Array.of(1, 2), new Uint8Array(0), new Uint8Array(5000).fill(3), Uint8Array.of(4)];
    const [id, firstUnacknowledged] = [2 ** 40 + 1, 128];
    expect(encodeSessionCommands(id, first, firstUnacknowledged, commands).map(decodeSessionCommand)).toEqual(
      commands.map((command, i) => ({ id, sequence: first + i, firstUnacknowledged, command })),
    );
  },
);
