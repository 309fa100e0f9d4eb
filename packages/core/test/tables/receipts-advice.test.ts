// Follows the error of `stopIfResultsDiffer`, and the steps in docs/library/edited-commands.md, in each situation that causes it.
import { expect, onTestFinished, test } from 'vitest';
import { table } from '../../src/index.js';
import { startTickets } from '../node/support/tickets.js';
import type { Tickets } from '../node/support/tickets.js';
import { scripted } from './support.js';
import type { Db } from './support.js';

const ids = ['1', '2', '3'];
let t: Tickets;

const release = (fee: () => number, own: object = {}) =>
  scripted({
    stopIfResultsDiffer: true,
    tables: { a: table() },
    commands: { sell: (db: Db, seat: string) => db.a.set(seat, { price: 2000 + fee() }).price, open() {} },
    queries: { price: (db: Db, seat: string) => db.a.get(seat)?.price },
    ...own,
  });
const original = release(() => 150);
const edited = release(() => 200);

async function start(first: () => object): Promise<{ leader: string; followers: [string, string] }> {
  t = await startTickets(first);
  onTestFinished(() => t.cluster.end());
  await t.propose('1', 'open');
  await t.clock.advance(1000);
  const leader = t.leader();
  return { leader, followers: ids.filter((id) => id !== leader) as [string, string] };
}

/** Stops a member without its final snapshot. */
async function kill(id: string): Promise<void> {
  const { storage } = t.cluster.member(id);
  const { createSnapshot } = storage;
  storage.createSnapshot = () => Promise.reject(new Error('killed'));
  await t.run(t.node(id).stop());
  storage.createSnapshot = createSnapshot;
}

/** A member can stop during its start, or once a leader has told it that the receipt is committed. */
async function restart(id: string, next: () => object): Promise<void> {
  await t.restart(id, next).catch((error: Error) => expect(error.message).toContain('other results'));
  await t.clock.advance(2000);
}

async function sell(id: string, seat: string): Promise<unknown> {
  const price = await t.propose(id, 'sell', seat);
  await t.clock.advance(1000);
  return price;
}

const running = () => ids.filter((id) => t.node(id).status().state === 'running');

async function expectEverywhere(seat: string, price: unknown): Promise<void> {
  expect(running()).toEqual(ids);
  expect(await t.readAll('price', seat)).toEqual([price, price, price]);
}

test('the error advises only a start of the stopped member, and warns about the other steps', async () => {
  const { leader, followers } = await start(original);
  await restart(followers[0], edited);
  await sell(leader, 'x');
  const [{ message } = expect.unreachable('no member has stopped')] = t.logged('node_failed');
  expect(message).toContain('Do not restart or roll back any member that is running');
  expect(message).toContain('after a deploy, start the previous release on it');
  expect(message).toContain('after a rollback, the release that you rolled back from');
  expect(message).toMatch(/before you change stopIfResultsDiffer, because .* can undo acknowledged writes/);
});

test('a member that keeps running warns about a restart', async () => {
  const { leader, followers } = await start(original);
  await restart(
    followers[0],
    release(() => 200, { stopIfResultsDiffer: false }),
  );
  await sell(leader, 'x');
  expect(t.logged('results_differ')).toMatchObject([
    { message: expect.stringContaining('before you restart any member') },
  ]);
});

test.each([1, 2])('after a deploy to %i of 3 members, the previous release has the sale', async (count) => {
  const { leader, followers } = await start(original);
  const deployed = followers.slice(0, count);
  for (const id of deployed) await restart(id, edited);
  const price = await sell(leader, 'x');
  expect(running()).toEqual(ids.filter((id) => !deployed.includes(id)));
  for (const id of deployed) await restart(id, original);
  await expectEverywhere('x', price);
});

test.each([1, 3])('after a rollback of %i of 3 members, the edited release has the sale', async (count) => {
  await start(original);
  await t.deploy(edited);
  const price = await sell(t.leader(), 'x');
  const rolledBack = ids.slice(0, count);
  for (const id of rolledBack) await kill(id);
  for (const id of rolledBack) await restart(id, original);
  // The last member stops only when the others have returned, and it has a leader.
  for (const id of rolledBack) {
    expect(running()).not.toContain(id);
    await restart(id, edited);
  }
  await expectEverywhere('x', price);
  // Clean stops store the results, so that the rollback replays nothing.
  await t.deploy(original);
  await expectEverywhere('x', price);
  expect([price, await sell('1', 'y')]).toEqual([2200, 2150]);
});

/** The steps under "If the member stops again". */
async function copyStateOf(source: string, lenient: () => object): Promise<void> {
  await t.run(t.node(source).snapshot());
  for (const id of ids) if (!running().includes(id)) await restart(id, lenient);
  if (t.leader() !== source) await t.run(t.node(t.leader()).transferLeadership(source));
  await t.run(t.node(source).check({ repair: true }));
}

test('if a command is not deterministic, the advice leaves the leader running, and a repair keeps its sale', async () => {
  let runs = 0;
  const unstable = (own?: object) => release(() => runs++, own);
  const { leader, followers } = await start(unstable());
  for (const id of followers) await restart(id, unstable());
  const price = await sell(leader, 'x');
  expect(running()).toEqual([leader]);
  for (const id of followers) await restart(id, unstable());
  expect(running()).toEqual([leader]);

  await copyStateOf(leader, unstable({ stopIfResultsDiffer: false }));
  await expectEverywhere('x', price);
  await t.deploy(unstable({ version: 2, previous: unstable(), replicate: 'rows', stopIfResultsDiffer: undefined }));
  await expectEverywhere('x', price);
  await expectEverywhere('y', await sell(leader, 'y'));
});

test('if the log has the results of both releases, a repair keeps both sales', async () => {
  const { leader, followers } = await start(original);
  const [source, other] = followers;
  const first = await sell(leader, 'x');
  await restart(source, edited);
  await restart(other, edited);
  await t.run(t.node(leader).transferLeadership(source));
  const second = await sell(source, 'y');
  await kill(leader);
  for (const next of [original, edited]) {
    await restart(leader, next);
    expect(running()).not.toContain(leader);
  }
  await copyStateOf(
    source,
    release(() => 200, { stopIfResultsDiffer: false }),
  );
  await expectEverywhere('x', first);
  await expectEverywhere('y', second);
});
