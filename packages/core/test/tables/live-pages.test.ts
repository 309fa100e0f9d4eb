import { afterEach, describe, expect, test } from 'vitest';
import { table } from '../../src/index.js';
import type { ListOptions, Page } from '../../src/index.js';
import { startTickets } from '../node/support/tickets.js';
import type { Tickets } from '../node/support/tickets.js';
import { keysOf, script, scripted } from './support.js';
import type { Db, Row } from './support.js';

let t: Tickets;
afterEach(() => t.cluster.end());

type Options = Partial<ListOptions>;

const write = (code: (db: Db) => unknown) => t.propose('1', ...script(code));
const listOf = (options: Options) => (db: Db) => db.a.list({ limit: 100, ...options } as never);
const list = (options: Options) => t.read('1', ...script(listOf(options))) as Promise<Page<Row>>;
const textOf = (page: unknown) => keysOf(page as Page<Row>).join('');
/** All rows have the same index value, so `before` cannot express the end of a page. */
const add = (keys: string) => write((db) => keys.split('').forEach((key) => db.a.set(key, { n: 1 })));
const remove = (keys: string) => write((db) => keys.split('').forEach(db.a.delete));

async function start(definition = {}): Promise<void> {
  const tables = { a: table<Row>().index('n', (row: Row) => [row.n]), b: table() };
  t = await startTickets(scripted({ tables, ...definition }), ['1']);
  await add('bdfhjl');
}

describe.each<Options>([{}, { index: 'n' }, { index: 'n', match: [1] }])('through, with %j', (order) => {
  test.each([
    { reverse: false, steps: ['bdf|hjl', 'abdef|ghjlm', 'abde|gjlm', 'abdef|ghjlm'] },
    { reverse: true, steps: ['ljh|fdb', 'mljh|gfedba', 'mlj|gedba', 'mljh|gfedba'] },
  ])('keeps live pages adjacent, even without the row of the cursor: reverse $reverse', async ({ reverse, steps }) => {
    await start();
    const { next } = await list({ ...order, reverse, limit: 3 });
    const pages: string[] = [];
    for (const [at, bound] of [{ through: next }, { after: next }].entries())
      t.node('1').subscribe(script(listOf({ ...order, reverse, ...bound })), (page) => (pages[at] = textOf(page)));
    const seen: string[] = [];
    for (const change of [() => t.clock.advance(100), () => add('aegm'), () => remove('fh'), () => add('fh')]) {
      await change();
      seen.push(pages.join('|'));
    }
    expect(seen).toEqual(steps);
  });

  test.each([
    { reverse: false, inside: 'e', last: 'f', outside: 'gh' },
    { reverse: true, inside: 'i', last: 'h', outside: 'gf' },
  ])('reruns a subscription only for its own range: reverse $reverse', async ({ reverse, inside, last, outside }) => {
    await start();
    const { next: through } = await list({ ...order, reverse, limit: 3 });
    let runs = 0;
    const query = script((db) => (runs++, listOf({ ...order, reverse, through })(db)));
    t.node('1').subscribe(query, () => {});
    await t.clock.advance(100);
    const seen: number[] = [];
    for (const keys of [outside, inside, last]) {
      runs = 0;
      await remove(keys);
      await add(keys);
      seen.push(runs);
    }
    expect(seen).toEqual([0, 1, 2]);
  });

  test.each([false, true])('returns next only if limit cuts the page short: reverse %s', async (reverse) => {
    await start();
    const page = (options: Options) => list({ ...order, reverse, ...options });
    const { items, next: through } = await page({ limit: 3 });
    expect(await page({ through, limit: 3 })).toStrictEqual({ items });
    const short = await page({ through, limit: 2 });
    expect(short).toStrictEqual(await page({ limit: 2 }));
    expect(await page({ after: short.next, through, limit: 2 })).toStrictEqual({ items: items.slice(2) });
  });

  test.each([false, true])('lists nothing unless it follows after: reverse %s', async (reverse) => {
    await start();
    const page = (options: Options) => list({ ...order, reverse, ...options });
    const { next: after } = await page({ limit: 3 });
    for (const through of [after, (await page({ limit: 1 })).next])
      expect(await page({ after, through })).toStrictEqual({ items: [] });
  });
});

test('through never widens a range, and null means no bound', async () => {
  await start();
  const { next: through } = await list({ limit: 3 });
  await write((db) => [db.a.set('x', { n: 0 }), db.a.set('y', { n: 2 })]);
  const { next: ofOne } = await list({ index: 'n', match: [1], limit: 3 });
  const cases: [Options, string][] = [
    [{ through, before: 'f' }, 'bd'],
    [{ through, from: 'g', before: 'm', reverse: true }, 'ljh'],
    [{ through: ofOne, index: 'n', match: [0] }, 'x'],
    [{ through: ofOne, index: 'n', match: [2] }, ''],
    [{ through: ofOne, index: 'n', match: [2], reverse: true }, 'y'],
    [{ through: null }, 'bdfhjlxy'],
    [{ through: undefined }, 'bdfhjlxy'],
  ];
  for (const [options, keys] of cases) expect([options, textOf(await list(options))]).toEqual([options, keys]);
});

test('through must be a cursor of the same table and index', async () => {
  await start();
  const { next } = await list({ limit: 3 });
  for (const through of [next, '', 'f'])
    await expect(list({ index: 'n', through })).rejects.toThrow(
      'invalid through: must be the next field of a page of a.n; to end at a value, use before',
    );
  await expect(list({ through: 1 as never })).rejects.toThrow('invalid through');
  await expect(list({ thru: next } as never)).rejects.toThrow(/unknown option thru: .* after, through, reverse/);
});

test('commands and alarms reject through with the message of earlier releases', async () => {
  const message = 'unknown option through: list takes index, match, from, before, after, reverse and limit';
  await start({ alarms: { b: { at: () => 0, run: listOf({ through: null }) } } });
  const { next: through } = await list({ limit: 3 });
  await expect(write(listOf({ through }))).rejects.toThrow(message);
  await write((db) => db.b.set('due', {}));
  await t.clock.advance(50);
  expect(t.errors()).toEqual([expect.stringContaining('rejected with the code RAFT_INVALID_ARGUMENT')]);
});
