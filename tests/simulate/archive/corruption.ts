// Corrupts one file in a copy of the archive. Readers may then fail or report a gap, but must not return a wrong row.
import assert from 'node:assert/strict';
import { cpSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { drawPoint, matchState, mayBeAmbiguous, positionsOf } from './audit.js';
import type { Draw } from './draw.js';
import { describe, type Excuses, FeedCheck, type FeedEvent } from './feed-check.js';
import { BEGINNING, END } from './model.js';
import { codeOf, Reader } from './reader.js';
import type { World } from './world.js';

export const excuses: Excuses = { losses: [{ from: BEGINNING, to: END }], startsBy: END };

export function corrupt(draw: Draw, path: string): string {
  const bytes = readFileSync(path);
  const kind = draw.pick(['flip a bit', 'flip a bit', 'delete', 'truncate']);
  // A file starts with its metadata.
  const at = draw.integer(0, draw.pick([Math.min(100, bytes.length), bytes.length, bytes.length]) - 1);
  if (kind === 'delete' || bytes.length === 0) rmSync(path);
  else if (kind === 'truncate') writeFileSync(path, bytes.subarray(0, at));
  else writeFileSync(path, bytes.fill(bytes[at]! ^ (1 << draw.integer(0, 7)), at, at + 1));
  return `${kind} at byte ${at} of ${bytes.length}`;
}

/** `feed` is the feed of the intact archive. */
export async function checkCorruption(world: World, feed: readonly FeedEvent[]): Promise<void> {
  const { model } = world;
  const draw = world.draw.fork();
  const { directory, stateMachine } = world.reader;
  const status = await world.reader.status();
  const copy = new Reader(join(world.root, 'corrupt'), stateMachine);
  cpSync(directory, copy.directory, { recursive: true });
  const names = readdirSync(directory).filter((name) => statSync(join(directory, name)).size > 0);
  const name = draw.pick(names);
  world.note(`in a copy of ${name}: ${corrupt(draw, join(copy.directory, name))}`);
  world.count('corrupt file');

  // Nothing refers to the newest files, so an archive without them is like an older one.
  const isNewest = parseInt(name, 10) === parseInt(names.toSorted().at(-1)!, 10);
  // Without its only backup, a directory is not an archive.
  const backups = feed.filter(({ cause, more }) => cause !== 'call' && !more).length;
  const isExpected = (error: unknown): boolean =>
    ['RAFT_STORAGE_CORRUPT', 'RAFT_HISTORY_GONE', ...(backups === 1 ? ['RAFT_INVALID_ARGUMENT'] : [])].includes(
      codeOf(error) as string,
    );

  /** Resolves with the error of a feed that continues after the first `count` events of the intact archive. */
  async function checkFeed(count: number, mayEndEarly: boolean): Promise<unknown> {
    const { events, error } = await copy.events({ after: feed[count - 1]?.cursor });
    const check = new FeedCheck(model, {});
    for (const event of [...feed.slice(0, count), ...events]) check.add(event, excuses);
    if (error === undefined && !mayEndEarly) check.checkComplete();
    if (!isExpected(error)) assert.ifError(error);
    return error;
  }
  await checkFeed(0, isNewest);
  const resumeAt = draw.integer(1, feed.length);
  await checkFeed(resumeAt, isNewest);
  for (const at of [undefined, ...Array.from({ length: 4 }, () => drawPoint(draw, model, status, feed))]) {
    if (at === undefined && isNewest) continue;
    const rows = await copy.rows(at, {}).catch((error: unknown) => {
      const isRefused = at !== undefined && codeOf(error) === 'RAFT_INVALID_ARGUMENT' && mayBeAmbiguous(model, at);
      if (!isRefused && !isExpected(error)) throw error;
    });
    const positions = at === undefined ? [model.position] : positionsOf(model, at);
    if (rows !== undefined) matchState(model, rows, positions, {}, `the restore at ${describe(at)}`);
  }

  // The next backup makes the archive usable again. The newest files may have been all that it knew of this history.
  let error = await world.runOnce({ backupEveryMs: 0, directory: copy.directory });
  if (isNewest && codeOf(error) === 'RAFT_HISTORY_CHANGED')
    error = await world.runOnce({ accepts: true, directory: copy.directory });
  assert.ifError(error);
  matchState(model, await copy.rows(undefined, {}), [model.position], {}, 'the restore after a new backup');
  assert.ifError(await checkFeed(0, false));
  assert.notEqual(codeOf(await checkFeed(resumeAt, false)), 'RAFT_STORAGE_CORRUPT', 'a corrupt file blocks a cursor');
  rmSync(copy.directory, { recursive: true });
}
