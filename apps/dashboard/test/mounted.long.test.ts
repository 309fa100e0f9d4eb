import { readFileSync } from 'node:fs';
import { joinCluster } from '@raft/embedded';
import { monitor } from '@raft/monitor';
import { expect, it, onTestFinished } from 'vitest';
import { listen } from '../../../packages/monitor/test/support.js';
import { freeBasePort } from '../../../tests/support/ports.js';
import { openBrowser } from './browser.js';

it('works under a mount path, and shows a label as text', async () => {
  const own = `127.0.0.1:${await freeBasePort()}`;
  const owner = '<i>web-1</i>';
  const cluster = await joinCluster({
    discover: [own],
    listen: own,
    bootstrapExpect: 1,
    ephemeral: true,
    owner,
    logger() {},
  });
  onTestFinished(() => cluster.close());
  await cluster.ready();
  const handler = monitor(cluster);
  // Only the built package has the page.
  const page = readFileSync(new URL('../../../packages/monitor/dist/page.html.gz', import.meta.url));
  const address = await listen((request, response) => {
    const url = request.url!.replace(/^\/admin\/raft\/?/, '/');
    if (url === request.url) response.writeHead(404).end();
    else if (url === '/events') handler(Object.assign(request, { url }), response);
    else response.writeHead(200, { 'content-type': 'text/html', 'content-encoding': 'gzip' }).end(page);
  });
  const browser = await openBrowser();
  onTestFinished(() => browser.close());
  for (const path of ['/admin/raft', '/admin/raft/', '/admin/raft?from=menu']) {
    const stream = browser.page.waitForRequest(/events$/);
    await browser.page.goto(`http://${address}${path}`);
    expect((await stream).url()).toBe(`http://${address}/admin/raft/events`);
    expect(await browser.page.locator('.strip-line > b').textContent()).toBe(owner + cluster.node.id);
    await browser.page.getByRole('button', { name: `Node ${owner} leader` }).waitFor();
    expect(await browser.page.locator('.strips').innerText()).not.toMatch(/(,\d{3}){3}/);
  }

  // The panel of a feature appears with its first use.
  expect(await browser.page.locator('.store, .application').count()).toBe(0);
  await cluster.kv.set('key', 'value');
  await browser.page.locator('.usage').waitFor();
  expect(await browser.page.locator('.store h2').allInnerTexts()).toEqual(['Members']);
  await cluster.kv.lock('lock');
  await expect.poll(() => browser.page.locator('.store h2').allInnerTexts()).toEqual(['Locks', 'Members']);
});
