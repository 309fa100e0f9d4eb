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
