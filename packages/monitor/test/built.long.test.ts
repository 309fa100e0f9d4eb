// These tests run the built packages in a child process, because a worker thread cannot load the sources.
import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { expect, it } from 'vitest';
import { temporaryDirectory } from '../../../tests/support/cleanup.js';

async function run(source: string): Promise<string> {
  const directory = temporaryDirectory();
  const args = ['--input-type=module', '-e', `const directory = ${JSON.stringify(directory)};${source}`];
  const { stdout } = await promisify(execFile)(process.execPath, args, { cwd: import.meta.dirname, timeout: 60_000 });
  return stdout;
}

it.each([false, true])('serves a cluster in a thread, with shared: %s', async (shared) => {
  const output = await run(`
    import { once } from 'node:events';
    import { createServer } from 'node:http';
    import { joinCluster } from '@raft/embedded';
    import { monitor } from '@raft/monitor';
    const cluster = await joinCluster({ directory, thread: true, shared: ${shared}, logger() {} });
    await cluster.ready();
    const server = createServer(monitor(cluster)).listen(0, '127.0.0.1');
    await once(server, 'listening');
    const get = (path) => fetch('http://127.0.0.1:' + server.address().port + path);
    for (const path of ['/', '/status', '/metrics', '/healthz', '/readyz']) console.log(path, (await get(path)).status);
    let closing;
    for await (const _event of (await get('/events')).body) closing ??= cluster.close();
    await closing;
    console.log('closed', (await get('/healthz')).status);
    server.close().closeAllConnections();`);
  expect(output).toBe('/ 200\n/status 200\n/metrics 200\n/healthz 200\n/readyz 200\nclosed 503\n');
});

it.each([{}, { shared: true }, { thread: true }, { thread: true, shared: true }])(
  'reports rows and a failing alarm, and stays healthy and ready, with %j',
  async (mode) => {
    const output = await run(`
    import { once } from 'node:events';
    import { writeFileSync } from 'node:fs';
    import { createServer } from 'node:http';
    import { setTimeout as sleep } from 'node:timers/promises';
    import { pathToFileURL } from 'node:url';
    import { joinCluster } from '@raft/embedded';
    import { monitor } from '@raft/monitor';
    const url = pathToFileURL(directory + '/shop.mjs');
    writeFileSync(url, \`
      import { defineTables, table } from '\${import.meta.resolve('@raft/core')}';
      export default defineTables({
        version: 7,
        tables: { orders: table() },
        commands: { place: (db) => void db.orders.set('a', {}) },
        queries: {},
        alarms: { orders: { at: () => 1, run: () => JSON.parse('a bug') } },
      });\`);
    const mode = ${JSON.stringify(mode)};
    const stateMachine = mode.thread ? url : (await import(url)).default;
    const join = () => joinCluster({ ...mode, directory: directory + '/data', stateMachine, logger() {} });
    const host = await join();
    const cluster = mode.shared ? await join() : host;
    await cluster.app.propose(['place'], { timeoutMs: 30_000 });
    const server = createServer(monitor(cluster)).listen(0, '127.0.0.1');
    await once(server, 'listening');
    const get = (path) => fetch('http://127.0.0.1:' + server.address().port + path);
    const metrics = async () => (await get('/metrics')).text();
    while (!(await metrics()).includes('raft_failing_alarms 1')) await sleep(50);
    const codes = [(await get('/healthz')).status, (await get('/readyz')).status];
    const series = (await metrics()).match(/^raft_(table|definition_active)_.*/gm);
    const { tables } = await (await get('/status')).json();
    let text = '';
    for await (const chunk of (await get('/events')).body) if ((text += Buffer.from(chunk)).includes('\\n\\n')) break;
    const { app } = JSON.parse(text.split('\\n\\n')[0].slice('data: '.length));
    console.log(JSON.stringify({ codes, series, tables, app }));
    server.close().closeAllConnections();
    await Promise.all([cluster.close(), host.close()]);`);
    const tables = [{ name: 'orders', rows: 1 }];
    expect(JSON.parse(output)).toMatchObject({
      codes: [200, 200],
      series: ['raft_definition_active_version 7', 'raft_table_rows{table="orders"} 1'],
      tables,
      app: { active: 7, failingAlarms: 1, tables },
    });
  },
);

// With `shared` or `thread`, a member loads the inspector at startup, because an upgrade may replace its files later.
it('is not loaded by an application that does not call it', async () => {
  const hook = `export function resolve(specifier, context, next) {
    if (specifier.startsWith('@raft/monitor')) throw new Error('loaded ' + specifier);
    return next(specifier, context);
  }`;
  const output = await run(`
    import { register } from 'node:module';
    register(${JSON.stringify(`data:text/javascript,${encodeURIComponent(hook)}`)});
    const { joinCluster } = await import('@raft/embedded');
    const cluster = await joinCluster({ directory, logger() {} });
    console.log(await cluster.kv.withLock('report', () => 'sent'));
    await cluster.close();`);
  expect(output).toBe('sent\n');
});
