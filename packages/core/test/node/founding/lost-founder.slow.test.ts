import { afterEach, describe, expect, it } from 'vitest';
import { clusterKinds, testCluster } from '../support/cluster.js';
import type { Options, TestCluster } from '../support/cluster.js';
import { durableRecorder, recorderDisk } from '../support/durable-recorder.js';
import type { RecorderDisk } from '../support/durable-recorder.js';
import { watch } from '../support/outcome.js';
import { tappedStorage } from '../support/tapped-storage.js';

let cluster: TestCluster;
afterEach(() => cluster.end());

const defaults = { heartbeatIntervalMs: 100, electionTimeoutMs: { min: 500, max: 1000 } };
const newDisk = () => tappedStorage(undefined, { hasIdentity: true });
const joining = { bootstrap: undefined };
/** Long enough to show that no timeout ends a wait. */
const SIX_MINUTES = 360_000;

const commandsOf = (id: string): string[] => cluster.member(id).machine.applied.map(({ command }) => command);
const leaders = (): string[] =>
  cluster.members.filter(({ node }) => node.status().role === 'leader').map(({ id }) => id);
const logOf = (id: string): string =>
  cluster
    .member(id)
    .log.map(({ message }) => message)
    .join('\n');
const stop = (...ids: string[]) => Promise.all(ids.map((id) => cluster.member(id).node.stop()));

async function start(id: string, options: Partial<Options> = {}, disk?: 'empty'): Promise<void> {
  const { node } = await cluster.recreate(id, options, disk && newDisk());
  await done(node.start());
}

async function done(promise: Promise<unknown>): Promise<void> {
  const outcome = watch(promise);
  await cluster.clock.until(() => outcome.end !== 'hanging', 'the call ends');
  expect(outcome.end).toBe('done');
}

const write = (id: string, command: string) => done(cluster.member(id).node.propose(command));

describe.each(clusterKinds)('a cluster that two of three founders have formed, with $name', (kind) => {
  async function formWithout3(): Promise<void> {
    cluster = kind.testCluster({ storage: newDisk, options: defaults });
    for (const id of ['1', '2']) await start(id, { isNew: true });
    await write('1', 'first');
  }

  it('restarts without the third, right after its first write', async () => {
    await formWithout3();
    await stop('1', '2');
    for (const id of ['1', '2']) await start(id);
    await write('1', 'second');
    expect(commandsOf('1')).toEqual(['first', 'second']);
  });

  it('does not count the third while another voter is down, and says why', async () => {
    await formWithout3();
    await stop('2');
    await start('3');
    await cluster.clock.advance(20_000);
    expect(leaders()).toEqual([]);
    expect(logOf('1')).toContain('2 is not responding; the cluster has not recorded the storage of 3 yet');
    await start('2');
    await cluster.clock.advance(5000);
    await stop('2');
    await cluster.clock.advance(5000);
    await write('3', 'second');
    expect(commandsOf('3')).toEqual(['first', 'second']);
  });

  it('is not formed again by the third and a founder that rejoins with an empty disk', async () => {
    await formWithout3();
    await stop('1');
    await start('2', joining, 'empty');
    await start('3', { isNew: true });
    await cluster.clock.advance(SIX_MINUTES);
    expect(cluster.member('3').node.status().lastIndex).toBe(0);
    await start('1');
    await cluster.clock.advance(10_000);
    expect(['1', '2', '3'].map(commandsOf)).toEqual([['first'], ['first'], ['first']]);
  });
});

it.each([false, true])('two emptied founders wait for the third, which has the data (clock: %s)', async (fromClock) => {
  cluster = testCluster({ storage: newDisk, options: { ...defaults, bootstrapFromClock: fromClock } });
  await cluster.elect();
  await write('3', 'first');
  await stop('1', '2', '3');
  for (const id of ['1', '2']) await start(id, {}, 'empty');
  await cluster.clock.advance(SIX_MINUTES);
  expect(logOf('1')).toContain('no response from 3 (127.0.0.1:7003)');
  await start('3');
  await cluster.clock.advance(10_000);
  expect(['1', '2'].map((id) => cluster.member(id).node.status().lastIndex)).toEqual([0, 0]);
  expect(logOf('1')).toContain('node 3 (127.0.0.1:7003) already belongs to one');
});

it('a founder that missed the formation does not repeat it when the first founder returns as a joining node', async () => {
  cluster = testCluster({ storage: newDisk, options: { ...defaults, bootstrapFromClock: true } });
  for (const id of ['2', '3']) await start(id);
  await cluster.clock.advance(2000);
  // Node 2 has heard that node 3 is empty. From now on, it gets only the polls of node 1.
  const heal = cluster.network.block(
    (message) => message.to === '2' && !(message.from === '1' && message.type === 'requestVote' && message.term === 1),
  );
  await start('1');
  await write('3', 'first');
  await stop('1', '3');
  heal();
  await start('1', joining, 'empty');
  await cluster.clock.advance(10_000);
  expect(cluster.member('2').node.status().lastIndex).toBe(0);
  await start('3');
  await cluster.clock.advance(10_000);
  expect(commandsOf('2')).toEqual(['first']);
});

it('a founder with a new disk ignores late responses to the polls of its lost disk', async () => {
  cluster = testCluster({ storage: newDisk, options: defaults });
  await cluster.elect();
  await stop('1', '2');
  await start('3', {}, 'empty');
  for (const id of ['1', '2']) {
    const responses = cluster
      .member(id)
      .sends.flat()
      .filter(({ to, type }) => to === '3' && type === 'requestVoteResponse');
    expect(responses).not.toEqual([]);
    cluster.transport(id).send(cluster.member(id).node.status().groupId, responses);
  }
  await cluster.clock.advance(100);
  expect(cluster.member('3').node.status().lastIndex).toBe(0);
});

describe.each([
  ['the first entry', () => ({})],
  ['the clock', () => ({ bootstrapFromClock: true })],
  ['on-disk state', () => ({ stateMachine: durableRecorder(recorderDisk()) })],
])('a sole founder that began with %s and has lost its disk', (_, options: () => Partial<Options>) => {
  it('waits for its cluster once a member has campaigned, even if no leader can be elected', async () => {
    cluster = testCluster({ storage: newDisk, ids: ['1'], options: () => ({ ...defaults, ...options() }) });
    await start('1', { ...options(), isNew: true });
    const { node } = await cluster.elect();
    await write('1', 'first');
    const joiner = (random: number) => ({ ...joining, bootstrapFromClock: false, random: () => random });
    for (const id of ['2', '3']) await cluster.join(id, joiner(0.9));
    await done(node.changeMembership({ add: ['2', '3'], addresses: { 2: '127.0.0.1:7002', 3: '127.0.0.1:7003' } }));
    await stop('1', '2', '3');
    await start('1', options(), 'empty');
    // The longest pause between two attempts to connect.
    await cluster.clock.advance(1000);
    await start('2', joiner(0.9));
    await cluster.clock.advance(SIX_MINUTES);
    expect(leaders()).toEqual([]);
    expect(logOf('1')).toContain('not bootstrapping a new cluster: node 2 already belongs to one');
    await start('3', joiner(0.5));
    await cluster.clock.advance(5000);
    expect(commandsOf('1')).toEqual(['first']);
  });
});

it('a sole founder with a short election timeout still gives its peers time to reconnect', async () => {
  cluster = testCluster({ ids: ['1'], transport: () => ({ reconnectMs: 1000 }) });
  await start('1');
  const early = watch(cluster.member('1').node.propose('early', { timeoutMs: 1300 }));
  await cluster.clock.advance(1500);
  expect(String(early.error)).toContain('listening for an existing cluster');
  expect(leaders()).toEqual(['1']);
});

it("a sole founder's wait does not count toward the default timeout", async () => {
  cluster = testCluster({ ids: ['1'], options: { ...defaults, electionTimeoutMs: { min: 4000, max: 8000 } } });
  await start('1');
  const { node } = cluster.member('1');
  const calls = [node.propose('first'), node.barrier(), node.openSession()].map((call) => watch<unknown>(call));
  await cluster.clock.advance(7900);
  expect(leaders()).toEqual([]);
  await cluster.clock.advance(2000);
  expect(calls.map(({ end }) => end)).toEqual(['done', 'done', 'done']);
});

it('two empty founders do not start over once one has heard from a member that was added later', async () => {
  cluster = testCluster({ storage: newDisk, ids: ['1', '2'], options: defaults });
  const { node } = await cluster.elect();
  await write('1', 'first');
  const add = ['3', '4', '5'];
  for (const id of add) await cluster.join(id);
  await done(
    node.changeMembership({ add, addresses: Object.fromEntries(add.map((id) => [id, `127.0.0.1:700${id}`])) }),
  );
  await stop('1', '2', '4', '5');
  await start('1', {}, 'empty');
  await cluster.clock.advance(2000);
  await stop('3');
  await start('2', {}, 'empty');
  await cluster.clock.advance(SIX_MINUTES);
  expect(leaders()).toEqual([]);
  for (const id of add) await start(id, { ...joining, random: () => Number(id) / 10 });
  await cluster.clock.advance(5000);
  expect(['1', '2'].map(commandsOf)).toEqual([['first'], ['first']]);
});

describe('founders with imported on-disk state', () => {
  const imported = (): RecorderDisk => ({ ...recorderDisk(), applied: [{ index: 0, term: 0, command: 'old' }] });
  const on = (disk: RecorderDisk, methods = {}) => ({ stateMachine: { ...durableRecorder(disk), ...methods } });

  it.each([
    ['before the first write', {}, [], {}],
    ['after a write', {}, ['first'], {}],
    ['after a compaction without commands', { sync() {} }, [], { snapshotThresholdEntries: 1 }],
  ])('rebuild a database that is lost %s', async (_, methods, writes, options) => {
    cluster = testCluster({
      storage: newDisk,
      options: () => ({ ...defaults, ...options, ...on(imported(), methods) }),
    });
    await cluster.elect();
    for (const command of writes) await write('1', command);
    await start('3', on(recorderDisk(), methods));
    await write('3', 'new');
    expect(commandsOf('3')).toEqual(['old', ...writes, 'new']);
  });

  it.each([
    ['without sync', {}, undefined],
    ['with sync', { sync() {} }, undefined],
    ['with a new log', {}, 'empty' as const],
  ])('keep a table that the next release creates before the first command, %s', async (_, methods, log) => {
    const disk = imported();
    cluster = testCluster({ storage: newDisk, ids: ['1'], options: { ...defaults, ...on(disk, methods) } });
    await cluster.elect();
    await stop('1');
    disk.applied = [...disk.applied, { index: 0, term: 0, command: 'table' }];
    await start('1', on(disk, methods), log);
    await write('1', 'new');
    await stop('1');
    expect(commandsOf('1')).toEqual(['old', 'table', 'new']);
    expect(logOf('1').includes('is not replicated')).toBe(log === undefined);
  });

  it.each(['a large import', 'a later snapshot'])('do not restore %s during a stop', async (what) => {
    const disk = imported();
    if (what === 'a large import') disk.applied = [{ index: 0, term: 0, command: 'x'.repeat(300_000) }];
    cluster = testCluster({ storage: newDisk, ids: ['1'], options: { ...defaults, ...on(disk) } });
    const { node } = await cluster.elect();
    if (what === 'a later snapshot') await done(node.snapshot());
    await done(stop('1'));
    expect(disk.restored).toEqual([]);
  });

  it('send a snapshot to a founder that loses everything before the first election', async () => {
    cluster = testCluster({ storage: newDisk, options: defaults });
    for (const id of ['1', '2', '3']) await start(id, on(imported()));
    await cluster.clock.until(
      () => cluster.members.every(({ node }) => node.status().lastIndex === 1),
      'all have founded',
    );
    await start('3', on(recorderDisk()), 'empty');
    await write('3', 'new');
    expect(commandsOf('3')).toEqual(['old', 'new']);
  });

  it('send a new member their current state instead of the initial one', async () => {
    const database = imported();
    cluster = testCluster({ storage: newDisk, ids: ['1'], options: { ...defaults, ...on(database) } });
    await cluster.elect();
    await start('1', { ...on(database), bootstrap: { 1: '127.0.0.1:7001', 2: '127.0.0.1:7002' } });
    const { node } = cluster.member('1');
    await write('1', 'first');
    const [{ appliedIndex }, disk] = [node.status(), recorderDisk()];
    await cluster.join('2', on(disk));
    await done(node.changeMembership({ add: ['2'], addresses: { 2: '127.0.0.1:7002' } }));
    expect(disk.restored[0]).toBeGreaterThanOrEqual(appliedIndex);
    expect(commandsOf('2')).toEqual(['old', 'first']);
  });

  it('found the cluster after a restart during the first snapshot', async () => {
    cluster = testCluster({ storage: newDisk, ids: ['1'], options: defaults });
    const snapshot = () => ({ [Symbol.asyncIterator]: () => ({ next: () => new Promise(() => {}) }) });
    await start('1', on(imported(), { snapshot }));
    const waiting = watch(cluster.member('1').node.propose('early', { timeoutMs: 5000 }));
    await cluster.clock.advance(6000);
    expect(String(waiting.error)).toContain('waiting for the first snapshot');
    await start('1', on(imported()));
    await write('1', 'new');
    expect(commandsOf('1')).toEqual(['old', 'new']);
  });

  it('take no snapshot before their term is durable, even if the application asks for one', async () => {
    cluster = testCluster({ storage: newDisk, ids: ['1'], options: defaults });
    await start('1', on(imported()));
    const { node, storage } = cluster.member('1');
    storage.hold();
    await cluster.clock.until(() => node.status().term === 1, 'the node begins to found the cluster');
    const early = watch(node.snapshot());
    await cluster.clock.advance(100);
    storage.release();
    await write('1', 'new');
    expect(String(early.error)).toContain('no entries have been applied yet');
    expect(commandsOf('1')).toEqual(['old', 'new']);
  });

  const failing = (): never => {
    throw new Error('the disk is full');
  };

  it('stop if their first snapshot fails, and store it at the next start', async () => {
    cluster = testCluster({ storage: newDisk, ids: ['1'], options: defaults });
    await start('1', on(imported(), { snapshot: failing }));
    const errors: string[] = [];
    cluster.member('1').node.on('fatal', ({ error }) => errors.push(error.message));
    await cluster.clock.advance(5000);
    expect(errors).toEqual([expect.stringMatching(/storing the first snapshot.*the disk is full/)]);
    await start('1', on(imported()));
    await write('1', 'new');
    await start('1', on(recorderDisk()));
    await write('1', 'last');
    expect(commandsOf('1')).toEqual(['old', 'new', 'last']);
  });

  it.each(['snapshot', 'digest'])('do not start if the %s for the comparison fails', async (method) => {
    cluster = testCluster({ storage: newDisk, options: () => on(imported(), { [method]: failing }) });
    await expect(cluster.member('1').node.start()).rejects.toThrow(/cannot compare.*the disk is full/);
  });

  it('form the cluster without a snapshot if the state machine has no restore method', async () => {
    const methods = { snapshot: undefined, restore: undefined };
    cluster = testCluster({ storage: newDisk, options: () => ({ ...defaults, ...on(imported(), methods) }) });
    await cluster.elect();
    await write('3', 'new');
    expect(commandsOf('3')).toEqual(['old', 'new']);
  });

  it.each([
    ['the size of their snapshots', () => ({})],
    [
      'digest, even without snapshots',
      (disk: RecorderDisk) => ({ restore: undefined, digest: () => `${disk.applied.length}` }),
    ],
  ])('wait until they have the same data, comparing it by %s', async (_, methodsOf) => {
    const startOn = (id: string, disk: RecorderDisk) => start(id, on(disk, methodsOf(disk)));
    cluster = testCluster({ storage: newDisk, options: defaults });
    for (const id of ['1', '2', '3']) await startOn(id, id === '2' ? imported() : recorderDisk());
    await cluster.clock.advance(10_000);
    expect(leaders()).toEqual([]);
    for (const id of ['1', '2', '3']) expect(logOf(id)).toContain('have different data');
    for (const id of ['1', '3']) await startOn(id, imported());
    await write('3', 'new');
    expect(commandsOf('3')).toEqual(['old', 'new']);
  });

  it('wait after an interrupted restore that is restarted without the backup, until that node is emptied', async () => {
    cluster = testCluster({ storage: newDisk, options: defaults });
    const storage = cluster.member('1').storage;
    await start('1', joining);
    await done(storage.append({ hardState: { term: 1, votedFor: undefined, commitIndex: 0 }, entries: [] }));
    await start('1', on(imported()));
    for (const id of ['2', '3']) await start(id, on(recorderDisk()));
    await cluster.clock.advance(SIX_MINUTES);
    expect(leaders()).toEqual([]);
    expect(logOf('1')).toContain('after a failed restore, retry it');
    expect(logOf('2')).toContain('node 1 (127.0.0.1:7001) has already begun to form or restore one');
    await start('1', on(recorderDisk()), 'empty');
    await write('1', 'new');
    expect(commandsOf('1')).toEqual(['new']);
  });
});
