import { readFileSync } from 'node:fs';
import { defineTables, startNode, table } from '@raft/core';
import { monitor } from '@raft/monitor';
import { nodeService } from '@raft/service';
import { fileStorage } from '@raft/storage-file';
import { tcpTransport } from '@raft/transport-tcp';
import { expect, it, onTestFinished } from 'vitest';
import { listen } from '../../../packages/monitor/test/support.js';
import { temporaryDirectory } from '../../../tests/support/cleanup.js';
import { freeBasePort } from '../../../tests/support/ports.js';
import { accessibilityViolations, openBrowser } from './browser.js';

const secret = 'secret-order';
const tables = { orders: table<{ payBy: number }>(), order_items: table<object>(), customers: table<object>() };
const first = defineTables({
  version: 1,
  replicate: 'commands',
  tables,
  commands: {
    place(db, id: string, payBy: number) {
      db.orders.set(id, { payBy });
      for (let item = 0; item < 400; item++) db.order_items.set(`${id}/${item}`, {});
    },
    cancel: (db, id: string) => void db.orders.delete(id),
  },
  queries: {},
  alarms: { orders: { at: (order) => order.payBy, run: () => JSON.parse('a bug') } },
});

/** Its migration rejects every order. */
function second(automatic: boolean) {
  const orders = (): never => {
    throw new Error(secret);
  };
  return defineTables({
    version: 2,
    previous: first,
    automatic,
    tables,
    commands: {},
    queries: {},
    alarms: undefined,
    migrate: { orders },
  });
}

it('shows versions, row counts, failing alarms, and a deploy that is held, waits or fails', async () => {
  const [directory, basePort] = [temporaryDirectory(), await freeBasePort()];
  const bootstrap = Object.fromEntries([1, 2, 3].map((id) => [id, `127.0.0.1:${basePort + id}`]));
  async function start(id: string, definition: () => object) {
    const node = await startNode({
      id,
      clusterId: 'shop',
      bootstrap,
      transport: tcpTransport,
      storage: fileStorage({ directory: `${directory}/${id}` }),
      stateMachine: definition() as ReturnType<typeof first>,
      service: nodeService,
      logger() {},
    });
    onTestFinished(() => node.stop());
    return node;
  }
  const nodes = await Promise.all(['1', '2', '3'].map((id) => start(id, first)));
  let handler = monitor(nodes[0]!);
  async function deploy(at: number, definition: () => object): Promise<void> {
    await nodes[at]!.barrier({ timeoutMs: 30_000 });
    await nodes[at]!.stop();
    nodes[at] = await start(String(at + 1), definition);
    await nodes[at].barrier({ timeoutMs: 30_000 });
    if (at === 0) handler = monitor(nodes[0]!);
  }
  const propose = (...command: Parameters<(typeof nodes)[0]['propose']>[0]) =>
    nodes[0]!.propose(command, { timeoutMs: 30_000 });
  // Only the built package has the page.
  const html = readFileSync(new URL('../../../packages/monitor/dist/page.html.gz', import.meta.url));
  const address = await listen((request, response) => {
    if (request.url !== '/') handler(request, response);
    else response.writeHead(200, { 'content-type': 'text/html', 'content-encoding': 'gzip' }).end(html);
  });
  const browser = await openBrowser();
  onTestFinished(() => browser.close());
  const { page } = browser;
  const health = page.locator('.health');
  const shows = (text: string) => health.getByText(text).waitFor();
  const facts = async () =>
    (await page.locator('.application dl > div').allInnerTexts()).map((text) => text.replace('\n', ': '));

  await page.goto(`http://${address}/`);
  await shows('All 3 nodes are healthy.');
  await expect.poll(facts).toEqual(['active version: 1', 'orders: 0', 'order_items: 0', 'customers: 0']);

  await page.setExtraHTTPHeaders({ 'x-forwarded-for': '192.0.2.7' });
  await page.reload();
  await page.getByText('because this monitor has no tokens').waitFor();
  await shows('All 3 nodes are healthy.');
  expect(await facts()).toEqual(['active version: 1']);
  await page.setExtraHTTPHeaders({});
  await page.reload();

  const orders = [1, 2, 3].map((number) => `${secret}-${number}`);
  for (const id of orders) await propose('place', id, 1);
  await shows('3 alarms are failing.');
  expect(await health.innerText()).not.toContain('healthy');
  const costs = page.getByRole('table', { name: 'Costliest commands and queries' });
  await costs.getByRole('row', { name: /^place command 3 [\d.]+\s[µm]?s [\d.]+\s[µm]?s$/ }).waitFor();
  for (const path of ['healthz', 'readyz']) expect((await fetch(`http://${address}/${path}`)).status).toBe(200);

  for (const at of [0, 1]) await deploy(at, second(false));
  await shows('The switch to version 2 is waiting for node 3.');
  await shows('The switch to version 2 is held by automatic: false.');
  await expect
    .poll(facts)
    .toEqual([
      'active version: 1',
      'pending version: 2',
      'failing alarms: 3',
      'orders: 3',
      'order_items: 1,200',
      'customers: 0',
    ]);
  expect(await accessibilityViolations(page)).toEqual([]);
  await page.getByRole('button', { name: /中文/ }).click();
  await shows('3 个定时器（alarm）执行失败。');
  await shows('正在等待节点 3，之后才能切换到版本 2。');
  await page
    .getByRole('table', { name: '耗时最多的命令和查询' })
    .getByRole('row', { name: /^\$alarm 命令 \d/ })
    .waitFor();
  await page.setViewportSize({ width: 390, height: 844 });
  await expect.poll(() => page.evaluate('document.documentElement.scrollWidth')).toBeLessThanOrEqual(390);
  await page.getByRole('button', { name: /English/ }).click();

  // A member that starts without the hold would stop at a failed rehearsal, so the bad row arrives afterward.
  for (const id of orders) await propose('cancel', id);
  await deploy(1, second(true));
  await propose('place', secret, 1e15);
  await deploy(2, second(false));
  await shows('The migration to version 2 failed its rehearsal.');
  for await (const event of (await fetch(`http://${address}/events`)).body!.pipeThrough(new TextDecoderStream())) {
    expect(event).not.toContain(secret);
    if (event.includes('"hasFailed":true')) break;
  }

  await propose('cancel', secret);
  await shows('All 3 nodes are healthy.');
  await expect
    .poll(facts)
    .toEqual(['active version: 2', 'replicates: rows', 'orders: 0', 'order_items: 1,600', 'customers: 0']);
  await page.getByRole('button', { name: /中文/ }).click();
  await expect.poll(facts).toContain('复制内容: 行变更');
}, 120_000);
