// Follows docs/library/tasks.md and its example as they are written, apart from their ports.
import { once } from 'node:events';
import { mkdirSync, symlinkSync } from 'node:fs';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { expect, onTestFinished, test } from 'vitest';
import { read } from '../repo/files.js';
import { temporaryDirectory } from '../support/cleanup.js';
import { freeBasePort } from '../support/ports.js';
import { blockOf, createApplication } from './application.js';
import { blocksOf, sectionOf } from './documents.js';

const page = 'docs/library/tasks.md';

test('orders are charged through a flaky service and a killed worker, and an operator retries a dead task', async () => {
  const base = await freeBasePort();
  const withPorts = (code: string): string =>
    code.replaceAll(/:70([23]\d)/g, (_, port) => `:${base + (port === '30' ? 4 : port - 20)}`);
  /** The idempotency keys of the requests for each amount. The first request fails, hangs or is declined. */
  const keys: Record<string, unknown[]> = { 1: [], 2: [], 3: [] };
  async function respond(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const cents = await text(request);
    const isFirst = keys[cents]!.push(request.headers['idempotency-key']) === 1;
    if (!isFirst || cents !== '2') response.writeHead(isFirst ? (cents === '1' ? 503 : 402) : 200).end(`r-${cents}`);
  }
  const provider = createServer((request, response) => void respond(request, response)).listen(base + 4, '127.0.0.1');
  onTestFinished(() => void provider.close().closeAllConnections());
  await once(provider, 'listening');

  const server = blockOf('docs/library/running-a-service.md', 'server.ts');
  const { start, type } = createApplication(
    {
      ...Object.fromEntries(blocksOf(page).flatMap(({ file, text: code }) => (file ? [[file, withPorts(code)]] : []))),
      'server.ts': withPorts(server.replace("{ wallets } from './v1.ts'", "{ shop as wallets } from './shop.ts'")),
      // Only the lease differs, so that the test need not wait 15 s.
      'doomed.ts': withPorts(blockOf(page, 'worker.ts')).replace('  },\n});', '  },\n}, { leaseMs: 2000 });'),
      'print.ts': `import { taskMetrics } from './metrics.ts';\nconsole.log(taskMetrics({ a: { dead: 2 } }).join());`,
    },
    undefined,
    { RAFT_PEERS: withPorts('127.0.0.1:7021'), RAFT_TRANSPORT: 'tcp', RAFT_TIMEOUT: '1m' },
  );
  await Promise.all(['1', '2', '3'].map((id) => start(`node server.ts ${id}`).says(/leader/)));
  const lines = blocksOf(page)
    .find(({ language }) => language === 'sh')!
    .text.replaceAll('npx ', '');
  const [order = '', stats = '', rows = '', retry = ''] = lines.trim().split('\n');
  const place = (cents: number) => type(order.replace('o-1 1999', `o-${cents} ${cents}`));
  const untilState = (id: string, state: string) =>
    expect.poll(() => type(`raft-client query state ${id}`), { interval: 300 }).toContain(state);

  await place(2);
  const doomed = start('node doomed.ts');
  await expect.poll(() => keys[2]).toHaveLength(1);
  doomed.kill('SIGKILL');
  const worker = start('node worker.ts');
  await Promise.all([1, 3].map(place));
  await untilState('o-3', 'failed: card declined');
  for (const cents of [1, 2]) await untilState(`o-${cents}`, `paid, r-${cents}`);

  expect(await type(stats)).toBe('{ charge: { dead: 1 } }\n');
  expect(await type(rows)).toContain(keys[3]![0]);
  expect(await type(retry)).toBe('{ changed: 1, remaining: 0 }\n');
  await untilState('o-3', 'paid, r-3');
  expect(Object.values(keys).map((each) => new Set(each).size)).toEqual([1, 1, 1]);
  worker.kill('SIGTERM');
  expect((await worker.ended).code).toBe(0);
  expect(await type('node print.ts')).toBe('task_oldest_due_seconds{kind="a"} 0,tasks{kind="a",state="dead"} 2\n');
});

test('a backup that is restored into staging keeps its tasks, and runs none', async () => {
  const [restore] = blocksOf('', sectionOf('docs/operations/backups.md', '## Restore into staging'));
  const folder = temporaryDirectory();
  const backup = join(folder, 'monday.backup');
  /** Appends code to the example, which ends it. */
  function instance(name: string, ending: string) {
    mkdirSync(join(folder, name));
    symlinkSync(backup, join(folder, name, 'monday.backup'));
    const files = Object.fromEntries(
      ['main', 'providers', 'shop'].map((file) => [`${file}.ts`, read(`examples/tasks/${file}.ts`)]),
    );
    const main = `${files['main.ts']!.replace('{ app, close }', '{ app, close, kv }')}${ending}\nawait stop();`;
    return createApplication({ ...files, 'main.ts': main }, join(folder, name));
  }
  const save = `await (await import('@raft/embedded')).saveBackup(kv, ${JSON.stringify(backup)});`;
  await instance('source', save).type('node main.ts ada');

  const staging = instance('staging', "console.log('worker:', worker);");
  expect(await staging.type(restore!.text)).toMatch(/^tasks: \{"charge":\{"ready":1,.*\nworker: undefined\n$/);
  const optedIn = instance(
    'opted-in',
    "await new Promise((end) => app.subscribe(['taskStats'], (all) => all.charge || all.email || end()));",
  );
  expect(await optedIn.type(restore!.text.replace('=false', '=true'))).toContain('to ada: your receipt is');
});
