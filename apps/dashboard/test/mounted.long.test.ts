import { joinCluster } from '@raft/embedded';
import { expect, it, onTestFinished } from 'vitest';
// Only the built package has the page.
import { monitor } from '../../../packages/monitor/dist/index.js';
import { listen } from '../../../packages/monitor/test/support.js';
import { freeBasePort } from '../../../tests/support/ports.js';
import { chromiumPath, openBrowser } from './browser.js';

it.skipIf(chromiumPath === undefined)('works under a mount path, and shows a label as text', async () => {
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
  const address = await listen((request, response) => {
    const mount = /^\/admin\/raft\/?/;
    if (mount.test(request.url!)) handler(Object.assign(request, { url: request.url!.replace(mount, '/') }), response);
    else response.writeHead(404).end();
  });
  const browser = await openBrowser();
  onTestFinished(() => browser.close());
  for (const path of ['/admin/raft', '/admin/raft/', '/admin/raft?from=menu']) {
    const stream = browser.page.waitForRequest(/events$/);
    await browser.page.goto(`http://${address}${path}`);
    expect((await stream).url()).toBe(`http://${address}/admin/raft/events`);
    expect(await browser.page.locator('.strip-line > b').textContent()).toBe(owner + cluster.node.id);
  }
});
