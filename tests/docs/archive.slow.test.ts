// Follows docs/operations/archive.md on three processes that require a token. Only the ports and the time of the incident differ from the page.
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { archiveStatus, type ChangeEvent, type TableRow } from '@raft/archive';
import { connect } from '@raft/service';
import { tcpConnector } from '@raft/transport-tcp';
import { expect, onTestFinished, test } from 'vitest';
import { temporaryDirectory } from '../support/cleanup.js';
import { freeBasePort } from '../support/ports.js';
import { blockOf, createApplication } from './application.js';
import { blocksOf } from './documents.js';

const page = 'docs/operations/archive.md';
const ids = ['1', '2', '3'];
const token = 'the-admin-token-of-this-test';
const patiently = { timeout: 60_000, interval: 100 };

/** A search index in one file, which is replaced together with its cursor. */
const searchIndex = `
import * as fs from 'node:fs';
let saved = fs.existsSync('search.json') ? JSON.parse(fs.readFileSync('search.json', 'utf8')) : { rows: {} };
globalThis.search = {
  cursor: async () => saved.cursor,
  clear: async () => void (saved = { rows: {} }, console.log('cleared')),
  async save(changes, cursor) {
    for (const { key, after } of changes) saved.rows[key] = after;
    saved.cursor = cursor;
    fs.writeFileSync('search.new', JSON.stringify(saved));
    fs.renameSync('search.new', 'search.json');
  },
};
`;

const parseLines = <Line = ChangeEvent>(text: string): Line[] =>
  text.match(/.+/g)?.map((line) => JSON.parse(line)) ?? [];
const rowsIn = (text: string) => Object.fromEntries(parseLines<TableRow>(text).map(({ key, row }) => [key, row]));

async function startShop() {
  const base = await freeBasePort();
  const withPorts = (text: string): string => text.replaceAll(/:702(\d)/g, (_, id) => `:${base + Number(id)}`);
  const peers = Object.fromEntries(ids.map((id) => [id, withPorts(`127.0.0.1:702${id}`)]));
  const server = blockOf('docs/library/running-a-service.md', 'server.ts').replace(
    'service: nodeService,',
    `service: (node) => nodeService(node, { tokens: (token) => (token === '${token}' ? { name: 'admin', role: 'admin' } : undefined) }),`,
  );
  expect(server).toContain(token);
  const [exported = '', ...lines] = blocksOf(page).flatMap(({ file, language, text }) =>
    language === 'sh' && !file ? (text.match(/\S.*/g) ?? []) : [],
  );
  const variables = [...withPorts(exported).matchAll(/(\w+)=(\S+)/g)].map(([, name, value]) => [name, value]);
  const serverOf = (file: string): string =>
    withPorts(server.replace("{ wallets } from './v1.ts'", `{ shop as wallets } from './${file}'`));
  const files = Object.fromEntries(blocksOf(page).flatMap(({ file, text }) => (file ? [[file, withPorts(text)]] : [])));
  const application = createApplication(
    {
      ...files,
      'admin.token': `${token}\n`,
      'search.ts': searchIndex + files['search.ts'],
      'bug.ts': files['orders.ts']!.replace(
        'order.isShipped = true',
        '[order.isShipped, order.cents] = [true, order.cents / 2]',
      ),
      'good.ts': serverOf('orders.ts'),
      'bad.ts': serverOf('bug.ts'),
    },
    temporaryDirectory(),
    Object.fromEntries(variables),
  );
  const { cwd, start } = application;
  const servers = ids.map((id) => start(`node good.ts ${id}`));
  await Promise.all(servers.map((each) => each.says(/leader/)));
  const { shop } = await import(join(cwd, 'orders.ts'));
  const client = connect({ peers, connector: tcpConnector(), stateMachine: shop, token, timeoutMs: 60_000 });
  onTestFinished(() => client.close());

  async function stop(at: number): Promise<void> {
    servers[at]!.kill('SIGINT');
    await servers[at]!.ended;
  }
  const unused = new Set(lines);
  let point = '';
  return {
    ...application,
    unused,
    propose: (...call: unknown[]) => client.propose(call as never),
    /** Returns the command line that matches. */
    line(pattern: RegExp): string {
      const line = lines.find((each) => pattern.test(each)) ?? expect.unreachable(`no command matches ${pattern}`);
      unused.delete(line);
      return withPorts(line).replace(/2027-\S+Z/, point);
    },
    setPoint(time: Date): void {
      point = time.toISOString();
      const file = join(cwd, 'repair.ts');
      writeFileSync(file, readFileSync(file, 'utf8').replace(/2027-\S+Z/, point));
    },
    async deploy(file: string): Promise<void> {
      for (const [at, id] of ids.entries()) {
        await stop(at);
        servers[at] = start(`node ${file} ${id}`);
        await servers[at].says(/leader/);
      }
    },
    async restore(): Promise<void> {
      await Promise.all(ids.map((_, at) => stop(at)));
      await application.type('mv data data.bad');
      await Promise.any(ids.map((id) => start(`node good.ts ${id} before.backup`).says(/backup_restored/)));
    },
    /** Resolves with a time after all earlier writes, once the archive has passed it. */
    async archived(): Promise<Date> {
      const time = Date.now() + 1;
      await expect
        .poll(async () => +(await archiveStatus(join(cwd, 'archive'))).completeUntil, patiently)
        .toBeGreaterThan(time);
      return new Date(time);
    },
  };
}

test('the archive page repairs, feeds, restores and erases rows as written', { timeout: 300_000 }, async () => {
  const { archived, cwd, deploy, line, propose, restore, setPoint, start, type, unused } = await startShop();
  const rows = async () => rowsIn(await type('raft-client rows orders --limit 10000 --token-file admin.token'));
  const indexed = () => JSON.parse(readFileSync(join(cwd, 'search.json'), 'utf8')).rows;
  const archiver = start(line(/archive run.*7d/));
  await archiver.says(/saved/);
  const search = start('node search.ts');
  await Promise.all(Array.from({ length: 50 }, (_, n) => propose('place', `o-${n}`, 400 + 4 * n)));
  const before = await rows();
  setPoint(await archived());
  expect(await type('raft-client rows --token-file admin.token')).toContain('orders');
  await type('raft-client rows orders --all --csv --token-file admin.token > orders.csv');
  expect(readFileSync(join(cwd, 'orders.csv'), 'utf8')).toContain('"o-17",468,false');

  // Orders ship throughout both deploys, so either release may run a call.
  const expected = structuredClone(before);
  const load = new AbortController();
  const shipping = (async () => {
    for (let n = 100; !load.signal.aborted; n++) {
      await propose('place', `o-${n}`, 2 * n);
      await propose('ship', `o-${n}`);
      expected[`o-${n}`] = { cents: 2 * n, isShipped: true };
    }
  })();
  await deploy('bad.ts');
  for (const id of ['o-17', 'o-17', 'o-18']) await propose('ship', id);
  await deploy('good.ts');
  load.abort();
  await shipping;
  await propose('place', 'o-18', 1);
  Object.assign(expected, { 'o-17': { cents: 468, isShipped: true }, 'o-18': { cents: 1, isShipped: false } });

  await archived();
  await type(line(/archive status/));
  expect(parseLines(await type(line(/--since/)))[0]?.call).toEqual(['place', 'o-100', 200]);
  const history = parseLines(await type(line(/changes.*o-17/))).flatMap(({ changes }) => changes);
  expect(history.map(({ after }) => after?.['cents'])).toEqual([468, 234, 117]);
  expect((await type('node repair.ts')).match(/.* skipped/g)).toEqual(['o-18 skipped']);
  expect(await rows()).toEqual(expected);
  await expect.poll(indexed, patiently).toEqual(expected);

  expect(rowsIn(await type(line(/rows.*--at/)))).toEqual(before);
  await type(line(/to-backup/));
  start('node copy.ts');
  await expect.poll(async () => rowsIn(await type(line(/--peers/))), patiently).toEqual({ 'o-17': before['o-17'] });
  expect(await rows()).toEqual(expected);

  await restore();
  expect(await archiver.ended).toMatchObject({ code: 1, stderr: expect.stringContaining('archive accept') });
  expect(rowsIn(await type(line(/rows orders o-17 --token/)))).toEqual({ 'o-17': before['o-17'] });
  await type(line(/archive accept/));
  await expect.poll(indexed, patiently).toEqual(before);
  expect(search.output()).toBe('');

  search.kill('SIGKILL');
  await search.ended;
  const hasOldRow = (): boolean =>
    readdirSync(join(cwd, 'archive')).some((name) => readFileSync(join(cwd, 'archive', name)).includes('orders/o-100'));
  expect(hasOldRow()).toBe(true);
  await propose('ship', 'o-1');
  await type(line(/--keep 0/));
  expect(hasOldRow()).toBe(false);
  await start('node search.ts').says(/cleared/);
  await expect.poll(indexed, patiently).toEqual(await rows());
  expect([...unused]).toEqual([]);
});

test('an archiver that starts after the rollback shows the bad calls', { timeout: 300_000 }, async () => {
  const { deploy, line, propose, setPoint, start, type } = await startShop();
  setPoint(new Date());
  await propose('place', 'o-17', 500);
  await deploy('bad.ts');
  await propose('ship', 'o-17');
  await deploy('good.ts');
  await start(line(/archive run.*7d/)).says(/saved/);
  expect(parseLines(await type(line(/--since/))).find(({ call }) => call?.[0] === 'ship')).toMatchObject({
    changes: [],
    partial: [{ key: 'o-17', before: { cents: 500 }, after: { cents: 250 } }],
  });
  // The script reads only `changes`, so it must not report success.
  expect(await start('node repair.ts').ended).toMatchObject({
    code: 1,
    stderr: expect.stringContaining('incomplete'),
  });
});
