// Reads a whole archive while the cluster is idle, and compares its feeds and restores with the model.
import assert from 'node:assert/strict';
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { until } from '../../support/until.js';
import type { Rows } from './application.js';
import { JoinedCluster, NodeCluster } from './cluster.js';
import type { Draw } from './draw.js';
import { describe, FeedCheck, type FeedEvent } from './feed-check.js';
import { differenceOf, type Model, type Position, type Selection, type State } from './model.js';
import { codeOf, type FeedOptions, type Point, type Status } from './reader.js';
import { drawSelection, type World } from './world.js';

type Located = Pick<FeedEvent, 'index' | 'time'>;

/** Positive if `event` is after `point`. */
const distance = (event: Located, point: Point): number =>
  typeof point === 'number' ? event.index - point : event.time - point.getTime();

export const positionsOf = (model: Model, point: Point): Position[] =>
  typeof point === 'number' ? model.positionsWith(point) : model.positionsAt(point.getTime());

const isRepeatedTime = (model: Model, point: Point): boolean =>
  point instanceof Date && model.repeatedTimes.some(({ from, to }) => from <= +point && +point <= to);

export const mayBeAmbiguous = (model: Model, point: Point): boolean =>
  isRepeatedTime(model, point) || new Set(positionsOf(model, point).map(({ history }) => history)).size > 1;

export const rangesWith = ({ ranges }: Status, point: Point): number =>
  ranges.filter(
    (range) =>
      distance({ ...range.since, time: +range.since.time }, point) <= 0 &&
      distance({ ...range.until, time: +range.until.time }, point) >= 0,
  ).length;

/** Whether the archive itself shows that `point` occurred twice. */
function isAmbiguous(model: Model, status: Status, feed: readonly FeedEvent[], point: Point): boolean {
  if (typeof point === 'number') return rangesWith(status, point) > 1;
  const sides = feed.flatMap((event) =>
    event.cause === 'call' && !event.partial ? [distance(event, point) > 0 ? '>' : '<'] : [],
  );
  return isRepeatedTime(model, point) && /<>+</.test(sides.join(''));
}

/** Returns the state of the model that has these rows at one of the positions. */
export function matchState(
  model: Model,
  rows: Rows,
  positions: readonly Position[],
  selection: Selection,
  what: string,
): State {
  const states = positions.flatMap((position) => model.statesAt(position));
  const differences = states.map((state) => differenceOf(rows, state.rows, selection));
  const state = states[differences.lastIndexOf(undefined)];
  assert(state !== undefined, `wrong rows in ${what}: ${describe(differences)}`);
  return state;
}

/** A point at or next to an event, the edge of a range, or a call that the archive may lack. */
export function drawPoint(draw: Draw, model: Model, status: Status, feed: readonly FeedEvent[]): Point {
  const edges = status.ranges.flatMap(({ since, until: last }) => [since, last]);
  const differences = feed.filter(({ cause }) => cause !== 'call');
  const { index, time } = draw.pick(
    draw.pick([feed, feed, edges, differences, model.calls]) as readonly { index: number; time: number | Date }[],
  );
  const offset = draw.pick([0, 0, -1, 1]);
  return draw.chance(0.5) ? Math.max(0, index + offset) : new Date(+time + offset);
}

async function readFeed(world: World, options: FeedOptions, limit?: number): Promise<FeedEvent[]> {
  const { events, error } = await world.reader.events(options, limit);
  if (error !== undefined) throw new Error(`cannot read the feed with ${describe(options)}`, { cause: error });
  return events;
}

/** Resolves with the events from `initial` on. */
async function checkFeed(world: World, draw: Draw, selection: Selection): Promise<FeedEvent[]> {
  const events = await readFeed(world, selection);
  const check = new FeedCheck(world.model, selection);
  for (const event of events) check.add(event);
  check.checkComplete();
  assert.equal(events[0]!.cause, 'initial');
  assert.equal(new Set(events.map(({ cursor }) => cursor)).size, events.length, 'a cursor occurs twice');

  const unfinished = events.filter(({ more }) => more);
  const differences = events.filter(({ cause }) => cause !== 'call');
  for (const among of [events, differences, unfinished, unfinished].filter(({ length }) => length > 0)) {
    const at = events.indexOf(draw.pick(among));
    // With `after`, `since` has no effect.
    const options = { ...selection, after: events[at]!.cursor, since: draw.pick([undefined, 0]) };
    assert.deepEqual(
      await readFeed(world, options, 5),
      events.slice(at + 1, at + 6),
      `wrong events with ${describe(options)}`,
    );
    if (events[at]!.more) world.count('resumed in a difference');
  }
  return events;
}

/** The calls from before the first backup precede `initial`. */
async function checkEarlyCalls(
  world: World,
  draw: Draw,
  selection: Selection,
  feed: readonly FeedEvent[],
): Promise<void> {
  const { model } = world;
  const since = new Date(0);
  const events = await readFeed(world, { ...selection, since });
  const early = events.slice(
    0,
    events.findIndex(({ cause }) => cause !== 'call'),
  );
  assert.deepEqual(events.slice(early.length), feed, 'the feed differs with "since"');
  const check = new FeedCheck(model, selection);
  for (const event of events) check.add(event);
  if (early.length === 0) return check.checkEarlyCallsFrom({ history: 0, index: feed[0]!.index + 1 });
  world.count('early calls');
  const at = draw.integer(0, early.length - 1);
  const resumed = await readFeed(world, { ...selection, after: early[at]!.cursor }, early.length - at);
  assert.deepEqual(resumed, events.slice(at + 1, early.length + 1), 'wrong events after an early call');
}

/** `since` and `until` must select a part of `feed`. */
async function checkInterval(
  world: World,
  draw: Draw,
  status: Status,
  selection: Selection,
  feed: readonly FeedEvent[],
): Promise<void> {
  const { model } = world;
  const [name, point] = [draw.pick(['since', 'until']), drawPoint(draw, model, status, feed)];
  const options = { ...selection, [name]: point };
  const { events, error } = await world.reader.events(options);
  if (codeOf(error) === 'RAFT_INVALID_ARGUMENT' && mayBeAmbiguous(model, point)) return world.count('ambiguous point');
  const end = status.ranges.at(-1)!.until;
  const isMissing = rangesWith(status, point) === 0;
  // A consumer that polls passes the next index as `since`.
  const isAfterEnd =
    isMissing && (name === 'until' || point instanceof Date) && distance({ ...end, time: +end.time }, point) < 0;
  const isGone = codeOf(error) === 'RAFT_HISTORY_GONE';
  if (isGone && isMissing && distance(feed[0]!, point) > 0) return world.count('missing point');
  if (error !== undefined && !(isGone && isAfterEnd))
    throw new Error(`cannot read the feed with ${describe(options)}`, { cause: error });
  // A range ends before the millisecond of its last call, which may get more calls.
  const hasSince = name === 'since' && distance(model.calls.at(-1)!, point) >= 0;
  if (isAfterEnd && !hasSince && model.histories.length === 1)
    assert(isGone, `the feed has ended before ${describe(options)}`);
  assert(!isAmbiguous(model, status, feed, point), `the feed has accepted ${describe(options)}`);

  const received = events.filter(({ partial }) => partial === undefined);
  const start = name === 'since' ? feed.length - received.length : 0;
  assert.deepEqual(received, feed.slice(start, start + received.length), `wrong events with ${describe(options)}`);
  const calls = feed.filter(({ cause }) => cause === 'call');
  const isWanted = (event: Located): boolean =>
    name === 'since' ? distance(event, point) >= 0 : distance(event, point) <= 0;
  const wanted = calls.filter(isWanted);
  // If the calls pass the point more than once, there is no right result.
  if (!(name === 'since' ? calls.slice(calls.length - wanted.length) : calls.slice(0, wanted.length)).every(isWanted))
    return;
  if (isRepeatedTime(model, point) || positionsOf(model, point).length > 1) return;
  assert.deepEqual(
    received.filter(({ cause }) => cause === 'call').map(({ index }) => index),
    wanted.map(({ index }) => index),
    `wrong calls with ${describe(options)}`,
  );
  world.count(name);
}

/** Starts a cluster from a backup, and compares its rows with `state`. */
async function checkRestoredNode(world: World, file: string, state: State): Promise<void> {
  const cluster =
    world.cluster instanceof JoinedCluster
      ? new JoinedCluster(world.logger, join(world.root, 'restored'), world.port + 1)
      : new NodeCluster(1, world.logger, new Map());
  const definition = world.definition(state.version);
  await cluster.start(cluster.ids, definition, file);
  const client = cluster.connect('reader', definition, 60_000);
  try {
    await until(() => cluster.nodes[0]!.status().stateMachineVersion?.active === state.version, 'the restored version');
    assert.deepEqual(new Map(await client.read(['rows'])), state.rows);
    world.count('restored node');
  } finally {
    client.close();
    await cluster.stop(cluster.ids, false);
    cluster.wipeDisks();
  }
}

async function checkRestore(
  world: World,
  draw: Draw,
  status: Status,
  feed: readonly FeedEvent[],
  at: Point,
  startsNode: boolean,
): Promise<void> {
  const { model, reader } = world;
  const selection = startsNode ? {} : draw.pick([{}, { tables: ['users'] }, { key: 'k2' }]);
  const what = `the restore of ${describe(selection)} at ${describe(at)}`;
  const file = join(world.root, 'restored.backup');
  let rows: Rows;
  let index: number | undefined;
  try {
    if (startsNode) ({ index } = await reader.writeBackup(file, at));
    rows = await (startsNode ? reader.rows(undefined, selection, file) : reader.rows(at, selection));
  } catch (error) {
    if (codeOf(error) === 'RAFT_INVALID_ARGUMENT' && mayBeAmbiguous(model, at)) return world.count('ambiguous point');
    if (codeOf(error) === 'RAFT_HISTORY_GONE' && rangesWith(status, at) === 0) return world.count('missing point');
    throw new Error(`${what} has failed, with the ranges ${JSON.stringify(status.ranges)}`, { cause: error });
  }
  assert(!isAmbiguous(model, status, feed, at), `${what} is ambiguous, but has succeeded`);
  const state = matchState(model, rows, positionsOf(model, at), selection, what);
  world.count(typeof at === 'number' ? 'restore by index' : 'restore by time');
  if (index === undefined) return;
  matchState(model, rows, model.positionsWith(index), selection, `${what}, which reports index ${index}`);
  await checkRestoredNode(world, file, state);
  rmSync(file);
}

/** Resolves with the whole feed. */
export async function audit(world: World): Promise<FeedEvent[]> {
  const { consumers, model, reader } = world;
  const draw = world.draw.fork();
  await world.catchUp();
  await world.settle(['mark', '', 0]);
  await world.catchUp();
  await world.stopArchiver();
  matchState(model, new Map(await world.client.read(['rows'])), [model.position], {}, 'the cluster');

  const feed = await checkFeed(world, draw, {});
  for (const { cause, version } of feed)
    world.count(cause === 'call' && version === undefined ? 'call during a migration' : cause);
  const selection = drawSelection(draw, world.plan);
  const selected = await checkFeed(world, draw, selection);
  await (draw.chance(0.5) ? checkEarlyCalls(world, draw, {}, feed) : checkEarlyCalls(world, draw, selection, selected));

  const status = await reader.status();
  assert.equal(status.keepMs, model.keepMs, 'wrong retention');
  assert.equal(status.lostSince, undefined, 'an expiry is reported as a loss');
  for (const { cause, index, version } of feed)
    if (version !== undefined)
      assert(rangesWith(status, index) > 0, `no range has the ${cause} at index ${index}: ${JSON.stringify(status)}`);
  const latest = Math.max(world.highestTime, world.cluster.now(), ...model.repeatedTimes.map(({ to }) => to));
  assert(+status.completeUntil <= latest, `the archive claims to be complete until ${+status.completeUntil}`);
  for (let round = 0; round < 6; round++) await checkInterval(world, draw, status, selection, selected);
  await checkInterval(world, draw, status, {}, feed);

  matchState(model, await reader.rows(undefined, {}), [model.position], {}, 'the restore of the latest state');
  const nodes = (): number => world.counts.get('restored node') ?? 0;
  for (let round = 0, goal = nodes() + 1; round < 24; round++)
    await checkRestore(world, draw, status, feed, drawPoint(draw, model, status, feed), nodes() < goal);
  const last = model.calls.at(-1)!;
  for (const consumer of consumers) {
    const hasFinished = (): boolean => consumer.failure !== undefined || consumer.hasReceived(last);
    await until(hasFinished, () => (consumer.check(), 'a consumer to receive the last call'));
    await consumer.stop();
    assert.ifError(consumer.failure);
    consumer.check();
    consumer.start();
  }
  return feed;
}
