// node apps/dashboard/scripts/live-picture.mjs
// Writes docs/images/dashboard.svg, a screenshot of the built dashboard. It runs three instances on ports 7461-7463 of the
// loopback interface, with real jobs and locks.
import { once } from 'node:events';
import { createServer } from 'node:http';
import { setTimeout as sleep } from 'node:timers/promises';
import { joinCluster } from '@raft/embedded';
import { monitor } from '@raft/monitor';
import { writePicture } from './svg.mjs';

const discover = [7461, 7462, 7463].map((port) => `127.0.0.1:${port}`);
const instances = await Promise.all(
  discover.map((listen, at) =>
    joinCluster({ discover, listen, ephemeral: true, clusterId: 'shop', owner: `web-${at + 1}` }),
  ),
);
const [first, second, third] = instances;
const server = createServer(monitor(first, { showNames: true })).listen(0, '127.0.0.1');
try {
  await Promise.all([once(server, 'listening'), ...instances.map((instance) => instance.ready())]);
  await Promise.all(Array.from({ length: 1280 }, (_, id) => first.kv.set(`session/${id}`, 'x'.repeat(500))));
  const locks = [await second.kv.lock('import/catalog'), await third.kv.lock('checkout/1042')];

  let syncs = 0;
  const sync = async () => {
    await sleep(120);
    if (++syncs > 4) throw new Error('warehouse API responded with 503 Service Unavailable');
  };
  second.cron('sync-inventory', '*/3 * * * * *', sync, { retries: 0, onError() {} });
  third.cron('send-emails', '*/5 * * * * *', () => sleep(40));
  await first.cron('daily-report', '0 6 * * *', () => sleep(800)).runNow();

  const url = `http://127.0.0.1:${server.address().port}/`;
  const ready = '.app:has(.health.attention) .jobs .failed + .failed';
  await writePicture({ url, file: 'dashboard.svg', width: 1160, ready, end: '.raft' });
  await Promise.all(locks.map((lock) => lock.release()));
} finally {
  server.close();
  await Promise.all(instances.map((instance) => instance.close()));
}
