// The steps that work on a copy of the archive: a scheduled copy that may be interrupted, and files that are lost under a running archiver.
import assert from 'node:assert/strict';
import { cpSync, existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { drawPoint, matchState, mayBeAmbiguous, positionsOf, rangesWith } from './audit.js';
import { corrupt, excuses } from './corruption.js';
import { describe, FeedCheck } from './feed-check.js';
import { codeOf, type Point, Reader, type Status } from './reader.js';
import type { World } from './world.js';

const filesOf = (directory: string): string[] =>
  readdirSync(directory)
    .filter((name) => /^\d+\.(log|backup)$/.test(name))
    .sort();

async function drawPoints(world: World, status: Status): Promise<Point[]> {
  const { events, error } = await world.reader.events({});
  assert.ifError(error);
  const draw = world.draw.fork();
  return Array.from({ length: 8 }, () => drawPoint(draw, world.model, status, events));
}

/** Throws if a point has wrong rows. Resolves with a point that `status` lists and that cannot be restored, if there is one. */
async function findLostPoint(
  { model }: World,
  reader: Reader,
  status: Status,
  points: readonly Point[],
): Promise<string | undefined> {
  for (const at of points) {
    const rows = await reader.rows(at, {}).catch((error: unknown) => ({ error }));
    if (!('error' in rows)) matchState(model, rows, positionsOf(model, at), {}, `the copy at ${describe(at)}`);
    else if (codeOf(rows.error) === 'RAFT_INVALID_ARGUMENT' && mayBeAmbiguous(model, at)) continue;
    else if (codeOf(rows.error) !== 'RAFT_HISTORY_GONE' || rangesWith(status, at) > 0)
      return `${describe(at)} is lost, with the ranges ${JSON.stringify(status.ranges)}: ${String(rows.error)}`;
  }
  return undefined;
}

/** The feed may have gaps, but must have no wrong row, and must reach the last call. */
async function checkFeed({ model }: World, reader: Reader): Promise<void> {
  const { events, error } = await reader.events({});
  assert.ifError(error);
  const check = new FeedCheck(model, {});
  for (const event of events) check.add(event, excuses);
  check.checkComplete();
}

/** Works like the manual's rsync command: it lists the files, replaces each one in order, and deletes nothing. */
async function transfer(world: World, to: string, isInterrupted: boolean): Promise<void> {
  const { draw, reader } = world;
  mkdirSync(to, { recursive: true });
  const names = filesOf(reader.directory);
  for (const name of names.slice(0, isInterrupted ? draw.integer(0, names.length) : undefined)) {
    // The archiver deletes a backup that it cannot use.
    const path = join(reader.directory, name);
    if (existsSync(path)) writeFileSync(join(to, name), readFileSync(path));
    if (draw.chance(0.1)) await sleep(draw.integer(0, 20));
  }
}

/** The copy outlives the step, so the archive may have expired files or changed its history since the last transfer. */
export async function copyDirectory(world: World): Promise<void> {
  const copy = new Reader(join(world.root, 'copy'), world.reader.stateMachine);
  await world.stopArchiver();
  world.startArchiver({ backupEveryMs: 0 });
  await world.catchUp();
  let status = existsSync(copy.directory) ? await copy.status() : undefined;
  for (const isInterrupted of [status !== undefined, true, false]) {
    await world.underLoad(() => transfer(world, copy.directory, isInterrupted));
    const earlier = status;
    status = await copy.status();
    for (const each of [earlier ?? status, status])
      assert.ifError(await findLostPoint(world, copy, each, await drawPoints(world, each)));
  }
  await world.catchUp();
  await world.stopArchiver();
  await transfer(world, copy.directory, false);
  await checkFeed(world, copy);
  world.count('copy');
}

/** Without a restart, the archiver must warn, restore the latest state, and remove the lost points from the status. */
export async function loseFiles(world: World): Promise<void> {
  const { draw, model } = world;
  await world.catchUp();
  await world.stopArchiver();
  const copy = new Reader(join(world.root, 'losing'), world.reader.stateMachine);
  const before = await world.reader.status();
  const points = await drawPoints(world, before);
  cpSync(world.reader.directory, copy.directory, { recursive: true });
  const archiver = world.startArchiver({ directory: copy.directory, verifyEveryMs: 0 });
  const recovers = async (among: readonly Point[]): Promise<void> => {
    const findProblem = async (): Promise<string | undefined> => {
      const status = await copy.status().catch(String);
      if (typeof status === 'string') return status;
      if ((status.ranges.at(-1)?.until.index ?? 0) < model.position.index) return `it lags: ${JSON.stringify(status)}`;
      const latest = await copy.rows(undefined, {}).catch(String);
      if (typeof latest === 'string') return latest;
      matchState(model, latest, [model.position], {}, 'the latest state of the copy');
      return findLostPoint(world, copy, status, among);
    };
    for (let end = performance.now() + 60_000, problem; (problem = await findProblem()); await sleep(100)) {
      assert(performance.now() < end, `the archive has not recovered: ${problem}`);
      if (archiver.hasEnded) assert.fail(`the archiver has ended: ${describe(await archiver.ended)}`);
    }
  };
  await world.write();
  await recovers([]);

  await world.underLoad(async () => {
    await sleep(draw.integer(0, 100));
    const names = filesOf(copy.directory);
    const [newest, backup] = [names.at(-1)!, names.findLast((name) => name.endsWith('.backup'))!];
    // A cleanup job deletes the oldest files.
    const deleted = draw.pick([undefined, undefined, undefined, names, names.slice(0, draw.integer(1, names.length))]);
    for (const name of deleted ?? draw.pick([[newest], [backup], draw.shuffle(names).slice(0, draw.integer(1, 4))])) {
      const path = join(copy.directory, name);
      world.note(`in a copy of ${name}: ${deleted ? (rmSync(path), 'delete') : corrupt(draw, path)}`);
    }
  });
  await recovers(points);
  await world.stopArchiver();
  const { lostSince, ranges } = await copy.status();
  const { since } = before.ranges[0]!;
  assert(
    +(lostSince ?? ranges[0]!.since.time) === +since.time,
    `the loss of the oldest points is not reported: ${JSON.stringify({ since, lostSince, ranges })}`,
  );
  await checkFeed(world, copy);
  rmSync(copy.directory, { recursive: true });
  world.count('lost files');
}
