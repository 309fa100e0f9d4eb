import { defineTables, table } from '@raft/core';
import { joinCluster } from '@raft/embedded';
import type { Tokens } from '@raft/service';
import { describe, expect, it, onTestFinished } from 'vitest';
import { temporaryDirectory } from '../../../tests/support/cleanup.js';
import { freeBasePort } from '../../../tests/support/ports.js';
import { skipStalls } from '../../../tests/support/stall-free-clock.js';
import { monitor } from '../src/index.js';
import type { MonitorOptions } from '../src/index.js';
import { listen, request } from './support.js';

skipStalls();

const shop = defineTables({
  version: 1,
  replicate: 'rows',
  tables: { users: table<{ city: string | number }>().index('byCity', ({ city }) => [city]) },
  commands: {
    put(db, keys: string[], row: { city: string | number }) {
      for (const key of keys) db.users.set(key, row);
    },
  },
  queries: {},
});

/** Each token is the name of its role. */
const tokens: Tokens = (token) => (token === 'write' || token === 'admin' ? { name: token, role: token } : undefined);
const basic = (credentials: string): string => `Basic ${Buffer.from(credentials).toString('base64')}`;
const unescape = (text: string): string =>
  text.replaceAll(/&#(\d+);/g, (_, code: string) => String.fromCharCode(+code));
const linksOf = (page: string, pattern: RegExp): string[] =>
  [...page.matchAll(pattern)].map(([, url]) => unescape(url!));
const rowLinks = (page: string): string[] => linksOf(page, /scope="row"><a href="([^"]*)"/g);

/** With `shared`, the monitor runs in a worker that does not have the node. */
async function serve(options: MonitorOptions, shared: boolean = false) {
  const common = { directory: temporaryDirectory(), stateMachine: shop, shared, logger() {} };
  const host = await joinCluster(common);
  onTestFinished(() => host.close());
  const cluster = shared ? await joinCluster(common) : host;
  onTestFinished(() => cluster.close());
  const put = (keys: string[], row: { city: string | number }) =>
    cluster.app.propose(['put', keys, row], { timeoutMs: 60_000 });
  await put(['ada'], { city: 'paris' });
  const address = await listen(monitor(cluster, options));
  async function get(search: string, authorization: string = 'Bearer admin') {
    const response = await fetch(`http://${address}/rows${search}`, { headers: { authorization } });
    return { status: response.status, headers: response.headers, text: await response.text() };
  }
  async function showsLink(): Promise<boolean> {
    for await (const chunk of await request(address, '/events', { authorization: 'Bearer write' }))
      return String(chunk).includes('"showsRows":true');
    throw new Error('the stream has ended');
  }
  return { cluster, put, get, showsLink, address };
}

it('is off by default, and cannot be turned on without tokens', async () => {
  const { cluster, get, showsLink } = await serve({ tokens });
  expect([(await get('?table=users')).status, await showsLink()]).toEqual([404, false]);
  expect(() => monitor(cluster, { showRows: true })).toThrow('showRows needs tokens');
});

it('needs the admin role, and accepts a password only for the rows', async () => {
  const { get, showsLink, address } = await serve({ tokens, showRows: true });
  for (const authorization of [
    '',
    'Bearer write',
    'Bearer other',
    basic('admin:write'),
    basic('admin:'),
    basic('admin'),
  ]) {
    const { status, headers, text } = await get('?table=users', authorization);
    expect([status, headers.get('www-authenticate')]).toEqual([401, expect.stringMatching(/^Basic /)]);
    expect(text).not.toMatch(/users|paris/);
    expect(headers.get('content-type')).toMatch(/^text\/html/);
  }
  expect((await get('', basic(':write'))).text).toContain('this token has the write role');
  for (const authorization of ['Bearer admin', basic(':admin'), basic('anyone:admin')])
    expect((await get('?table=users', authorization)).text).toContain('paris');
  expect(await showsLink()).toBe(true);
  const headers = { authorization: basic(':admin') };
  expect((await request(address, '/status', headers)).resume().statusCode).toBe(401);
  expect((await request(address, '/rows', { ...headers, origin: 'http://other.example' })).resume().statusCode).toBe(
    403,
  );
});

it('shows keys, field names, values and parameters only as text', async () => {
  const { put, get } = await serve({ tokens, showRows: true });
  const text = `"'><i>\u202e\u001b&lt;`;
  const row = { city: text, [text]: text };
  await put([text], row);
  const list = await get('?table=users');
  expect(list.headers.get('content-security-policy')).toMatch(/^default-src 'none';(?!.*script)/);
  // A wide table scrolls in this element, instead of widening the page.
  expect(list.text).toMatch(/<div role="region"[^>]*>\s*<table>/);
  expect(list.headers.get('cache-control')).toBe('no-store');
  const encoded = encodeURIComponent(text);
  const parameters = ['key', 'from', 'index', 'match', 'after', encoded].map(
    (name) => `?table=users&${name}=${encoded}`,
  );
  for (const search of ['?table=users', rowLinks(list.text)[0]!, `?table=${encoded}`, ...parameters])
    expect((await get(search)).text).not.toMatch(/<i\b|&lt;|\u202e|"'/);
  expect(unescape(list.text)).toContain(String.raw`<td>"\"'><i>\u202e\u001b&lt;"</td>`);
});

it('names the types that JSON lacks', async () => {
  const { put, get } = await serve({ tokens, showRows: true });
  const row = { city: '5', 'a/b': 5n, log: [new Date(0)] };
  await put(['bob'], row);
  expect(unescape((await get('?table=users')).text)).toContain('<td>"5"</td><td>"5" <small>bigint</small></td>');
  const page = unescape((await get('?table=users&key=bob')).text);
  expect(page).toMatch(/"1970-01-01T00:00:00.000Z".*\/row\/log\/0: Date/s);
});

it('searches an index for a plain value, as a string or else as a number', async () => {
  const { put, get } = await serve({ tokens, showRows: true });
  const cities = { mail: 'ada@example.com', code: '75001', number: 30, zeros: '030', bracket: '[x' };
  for (const [key, city] of Object.entries(cities)) await put([key], { city });
  for (const [key, match] of Object.entries({ ...cities, bracket: '"[x"' })) {
    const { text } = await get(`?table=users&index=byCity&match=${encodeURIComponent(match)}`);
    expect(rowLinks(text)).toEqual([`?table=users&key=${key}`]);
  }
  expect((await get('?table=users&index=byCity&match=par')).text).toContain(
    'No rows. A search matches the exact value',
  );
  expect((await get('?table=users&from=zz')).text).toContain('No rows.</p>');
});

it.each([
  ['full pages', 101, 1, '?table=users&from=u'],
  ['an index', 101, 1, '?table=users&index=byCity&match=x'],
  ['pages that large rows cut short', 7, 100_000, '?table=users&from=u'],
])('pages back and forth through %s, without skipping a row', async (_, count, length, start) => {
  const { put, get } = await serve({ tokens, showRows: true });
  const keys = Array.from({ length: count }, (_, n) => `u${100 + n}`);
  for (const key of keys) await put([key], { city: 'x'.repeat(length) });
  const linkOf = (page: string, rel: string) => linksOf(page, new RegExp(`href="([^"]*)" rel="${rel}"`, 'g'))[0];
  async function walk(first: string, rel: string): Promise<string[]> {
    const link = linkOf(first, rel);
    return link === undefined ? [first] : [first, ...(await walk((await get(link)).text, rel))];
  }
  const forward = await walk((await get(start)).text, 'next');
  const backward = await walk(forward.at(-1)!, 'prev');
  const again = await walk(backward.at(-1)!, 'next');
  for (const pages of [forward, backward.toReversed(), again])
    expect([pages.length, pages.flatMap(rowLinks)]).toEqual([3, keys.map((key) => `?table=users&key=${key}`)]);
});

it('suggests an export command with the address and the transport, or from a backup if the node has no port', async () => {
  const commandOf = (page: string): string => unescape(/<code>(.*?)<\/code>/s.exec(page)![1]!);
  const { get } = await serve({ tokens, showRows: true });
  expect(commandOf((await get('?table=users')).text)).toBe('raft-client rows users --backup FILE --csv');

  const peer = `127.0.0.1:${(await freeBasePort()) + 1}`;
  const cluster = await joinCluster({
    id: 'a',
    peers: { a: peer },
    directory: temporaryDirectory(),
    stateMachine: shop,
    logger() {},
  });
  onTestFinished(() => cluster.close());
  await cluster.ready();
  const address = await listen(monitor(cluster, { tokens, showRows: true }));
  const response = await fetch(`http://${address}/rows?table=users`, { headers: { authorization: 'Bearer admin' } });
  expect(commandOf(await response.text())).toBe(`raft-client rows users --all --csv --peers ${peer} --transport tcp`);
});

describe.each([false, true])('with shared: %s', (shared) => {
  it('links to each row and each page, whatever the keys are', async () => {
    const { put, get } = await serve({ tokens, showRows: true }, shared);
    const odd = ['', ' ', '"', '"ada"', 'a&b=c+d#e', 'line\nbreak'];
    // The first page ends at the key with half a surrogate pair.
    const keys = [...odd, ...Array.from({ length: 42 }, (_, n) => `b${n}`), 'gig\ud83c', 'gig🎸', 'gig\ufffd', 'z'];
    for (const key of keys) await put([key], { city: `of ${JSON.stringify(key)}` });
    const first = (await get('?table=users&from=')).text;
    const second = (await get(linksOf(first, /href="([^"]*)" rel="next"/g)[0]!)).text;
    expect([rowLinks(first).length, rowLinks(second).length, second.includes('rel="next"')]).toEqual([50, 3, false]);
    const cities: string[] = [];
    for (const link of [...rowLinks(first), ...rowLinks(second)])
      cities.push(JSON.parse(unescape(/<pre>(.*)<\/pre>/s.exec((await get(link)).text)![1]!)).city);
    expect(cities).toEqual(
      [...keys, 'ada'].toSorted().map((key) => (key === 'ada' ? 'paris' : `of ${JSON.stringify(key)}`)),
    );
  });

  it('keeps the search on the next page, and explains a mistake', async () => {
    const { put, get } = await serve({ tokens, showRows: true }, shared);
    await put(
      Array.from({ length: 51 }, (_, n) => `u${100 + n}`),
      { city: 'oslo' },
    );
    const first = (await get('?table=users&index=byCity&match=["oslo"]')).text;
    const second = (await get(linksOf(first, /href="([^"]*)" rel="next"/g)[0]!)).text;
    expect(rowLinks(second)).toEqual(['?table=users&key=u150']);
    for (const [search, status, message] of [
      ['?table=user', 400, 'no such table'],
      ['?table=users&index=byAge', 400, 'has no index byAge'],
      ['?table=users&index=byCity&match=[oslo', 400, 'must be a JSON array'],
      ['?table=users&indx=byCity', 400, 'unknown parameter'],
      ['?table=users&key=a&from=b', 400, 'use only one of'],
      ['?table=users&after=a&before=b', 400, 'use only one of'],
      ['?key=ada', 400, 'needs a table'],
      ['?table=users&key=ad', 404, 'row not found'],
    ] as const)
      expect(await get(search)).toMatchObject({ status, text: expect.stringContaining(message) });
  });
});
