// Runs the web server at the top of docs/operations/deploying-an-application.md, and the recipes that build on it, in real processes.
import { once } from 'node:events';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { request } from 'node:http';
import type { IncomingMessage } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import { launch } from '../process/support/programs.js';
import type { RunningProgram } from '../process/support/programs.js';
import { read } from '../repo/files.js';
import { freeBasePort } from '../support/ports.js';
import { blocksOf } from './documents.js';
import { installFromBuild } from './install.js';

interface Instance extends RunningProgram {
  readonly url: string;
}

/** Uses the cluster only after the request's body has ended, so the test decides how long a request is in flight. */
const application = `{
  console.log('request received');
  const write = () => cluster.kv.set('key', 'value', { timeoutMs: 30_000 }).then(() => 'written', String);
  request.resume().on('end', async () => response.end(await write()));
}`;

let cwd: string;

beforeAll(async () => {
  cwd = await mkdtemp(join(tmpdir(), 'raft-web-server-'));
  await installFromBuild(cwd);
});
afterAll(async () => rm(cwd, { recursive: true, force: true }));

/** Runs the first code block that contains `part`. */
function run(part: string, port: number, index: number, edits: Record<string, string> = {}): RunningProgram {
  const blocks = ['docs/operations/deploying-an-application.md', 'docs/operations/application-on-machines.md'].flatMap(
    (path) => blocksOf(path),
  );
  let code = blocks.find((block) => block.text.includes(part))?.text ?? '';
  for (const [from, to] of Object.entries({
    'joinCluster({': `joinCluster({ listen: '127.0.0.1:${port + index}',`,
    ...edits,
  })) {
    expect(code).toContain(from);
    code = code.replace(from, to);
  }
  const DISCOVER = [0, 1, 2].map((each) => `127.0.0.1:${port + each}`).join();
  const env = { DISCOVER, DATA_DIR: `data-${port + index}` };
  const program = launch(process.execPath, ['--input-type=module', '-e', code], { cwd, env });
  onTestFinished(() => program.kill('SIGKILL'));
  return program;
}

function start(port: number, index: number, edits: Record<string, string> = {}): Instance {
  const httpPort = port + 100 + index;
  const program = run('createServer', port, index, {
    'listen(3000)': `listen(${httpPort}, '127.0.0.1')`,
    "response.end('hello');": application,
    ...edits,
  });
  return { ...program, url: `http://127.0.0.1:${httpPort}` };
}

const probe = ({ url }: Instance): Promise<number | 'down'> =>
  fetch(`${url}/ready`).then(
    ({ status }) => status,
    () => 'down',
  );

/** Returns the inline code that starts with `prefix`, with which a recipe changes the server. */
function inlineCode(prefix: string): string {
  const spans = read('docs/operations/application-on-kubernetes.md').split('`');
  return spans.find((span) => span.startsWith(prefix)) ?? expect.unreachable(`no code starts with ${prefix}`);
}

async function startThree(port: number, edits?: Record<string, string>) {
  const instances = [start(port, 0, edits), start(port, 1, edits), start(port, 2, edits)] as const;
  await expect.poll(() => Promise.all(instances.map(probe))).toEqual([200, 200, 200]);
  return instances;
}

/** Stops two instances in turn, one with each signal, while each has a request in flight. */
async function stopTwo(instances: readonly Instance[]): Promise<void> {
  for (const [index, instance] of instances.slice(0, 2).entries()) {
    const inFlight = request(instance.url, { method: 'POST', agent: false });
    const responded = once(inFlight, 'response') as Promise<[IncomingMessage]>;
    inFlight.flushHeaders();
    await instance.says(/request received/);
    instance.kill(index === 0 ? 'SIGINT' : 'SIGTERM');
    await expect.poll(() => probe(instance)).toBe('down');
    inFlight.end();
    expect(await text((await responded)[0])).toBe('written');
    expect((await instance.ended).code).toBe(0);
  }
}

const write = async ({ url }: Instance): Promise<string> => (await fetch(url)).text();

it('finishes requests in flight on SIGINT and SIGTERM, and serves again when a majority runs', async () => {
  const port = await freeBasePort();
  const instances = await startThree(port);
  await stopTwo(instances);
  start(port, 0);
  expect(await write(instances[2])).toBe('written');
});

it('scales a StatefulSet down to one instance if the others are marked to leave', async () => {
  const close = inlineCode('cluster.close({ leave: existsSync').replace('/tmp/leave', 'leave');
  const instances = await startThree(await freeBasePort(), {
    'import { once }': "import { existsSync } from 'node:fs'; import { once }",
    'cluster.close()': close,
  });
  await writeFile(join(cwd, 'leave'), '');
  await stopTwo(instances);
  expect(await write(instances[2])).toBe('written');
});

it('scales a Deployment down to one instance', async () => {
  const options = inlineCode('ephemeral: true, completeDiscovery');
  const instances = await startThree(await freeBasePort(), { 'directory:': `${options}, directory:` });
  await stopTwo(instances);
  expect(await write(instances[2])).toBe('written');
});

it('survives the crash of one of two servers with the third voter', async () => {
  const port = await freeBasePort();
  const [a, b, third] = [start(port, 0), start(port, 1), run('priority: 0', port, 2)];
  await expect.poll(() => Promise.all([a, b].map(probe))).toEqual([200, 200]);
  a.kill('SIGKILL');
  await a.ended;
  expect(await write(b)).toBe('written');
  third.kill('SIGTERM');
  expect((await third.ended).code).toBe(0);
});

it('becomes ready when there is no cluster to join, as on the first rollout', async () => {
  const instance = start(await freeBasePort(), 0, { 'ready({ timeoutMs: 30_000 })': 'ready({ timeoutMs: 100 })' });
  await instance.says(/not ready after 100 ms/);
  expect(await probe(instance)).toBe(200);
});

it('is unready while it waits to join, and exits on SIGTERM meanwhile', async () => {
  const instance = start(await freeBasePort(), 0);
  await expect.poll(() => probe(instance)).toBe(503);
  instance.kill('SIGTERM');
  expect((await instance.ended).code).toBe(0);
});
