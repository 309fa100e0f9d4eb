// Runs the web server at the top of docs/operations/deploying-an-application.md, and the recipes that build on it, in real processes.
import { once } from 'node:events';
import { renameSync, writeFileSync } from 'node:fs';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { request } from 'node:http';
import type { IncomingMessage } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import { launch } from '../process/support/programs.js';
import type { RunningProgram } from '../process/support/programs.js';
import { read } from '../repo/files.js';
import { freeBasePort } from '../support/ports.js';
import { blocksOf } from './documents.js';
import { installFromBuild } from './install.js';
import { dataVolumeOf, manifestOf, page, valueOf } from './kubernetes.js';

interface Instance extends RunningProgram {
  readonly url: string;
}

/** Uses the cluster only after the request's body has ended, so the test decides how long a request is in flight. */
const application = `{
  console.log('request received');
  const write = () => cluster.kv.set('key', 'value', { timeoutMs: 30_000 }).then(() => 'written', String);
  request.resume().on('end', async () => response.end(await write()));
}`;

const serverPage = 'docs/operations/deploying-an-application.md';
let cwd: string;

beforeAll(async () => {
  cwd = await mkdtemp(join(tmpdir(), 'raft-web-server-'));
  await installFromBuild(cwd);
});
afterAll(async () => rm(cwd, { recursive: true, force: true }));

type Strings = Record<string, string>;

function run(port: number, index: number, edits: Strings, variables: Strings): RunningProgram {
  let code = blocksOf(serverPage)[0]!.text;
  for (const [from, to] of Object.entries({
    'joinCluster({': `joinCluster({ listen: '127.0.0.1:${port + index}',`,
    ...edits,
  })) {
    expect(code).toContain(from);
    code = code.replace(from, to);
  }
  const DISCOVER = [0, 1, 2].map((each) => `127.0.0.1:${port + each}`).join();
  const env = { DISCOVER, DATA_DIR: `data-${port + index}`, ...variables };
  const program = launch(process.execPath, ['--input-type=module', '-e', code], { cwd, env });
  onTestFinished(() => program.kill('SIGKILL'));
  return program;
}

function start(port: number, index: number, edits: Strings = {}, variables: Strings = {}): Instance {
  const httpPort = port + 100 + index;
  const allEdits = {
    'listen(3000)': `listen(${httpPort}, '127.0.0.1')`,
    "response.end('hello');": application,
    ...edits,
  };
  const program = run(port, index, allEdits, variables);
  return { ...program, url: `http://127.0.0.1:${httpPort}` };
}

const probe = ({ url }: Instance): Promise<number | 'down'> =>
  fetch(`${url}/ready`).then(
    ({ status }) => status,
    () => 'down',
  );

/** Returns the inline code that starts with `prefix`, with which a recipe changes the server. */
function inlineCode(prefix: string, path = page): string {
  const spans = read(path).split('`');
  return spans.find((span) => span.startsWith(prefix)) ?? expect.unreachable(`no code starts with ${prefix}`);
}

async function startThree(port: number, edits?: Strings) {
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

async function waitUntilReady(instance: Instance): Promise<void> {
  await expect.poll(() => probe(instance)).toBe(200);
}

async function terminate(instance: Instance): Promise<void> {
  instance.kill('SIGTERM');
  expect((await instance.ended).code).toBe(0);
}

/** Plays the part of Kubernetes for deployment.yaml. Its waits take a fifth of the time that the manifest sets. */
class Pods {
  /** The pods that receive requests: ready, and not terminating. */
  readonly serving = new Map<number, Instance>();
  readonly #spec = manifestOf('Deployment').spec;
  readonly #container = this.#spec.template.spec.containers[0];
  readonly #listed = new Set<number>();
  readonly #port: number;
  #created = 0;
  #started = 0;

  constructor(port: number) {
    this.#port = port;
  }

  async create(count: number = this.#spec.replicas): Promise<void> {
    const pods = Array.from({ length: count }, () => this.#created++);
    for (const pod of pods) this.#listed.add(pod);
    this.#publish();
    await Promise.all(pods.map((pod) => this.#startContainer(pod)));
  }

  /** Replaces every pod, as many at a time as the strategy allows. */
  async rollOut(): Promise<void> {
    const { maxSurge, maxUnavailable } = this.#spec.strategy.rollingUpdate;
    const old = [...this.serving.keys()];
    const deletions: Promise<void>[] = [];
    while (old.length > 0) {
      const batch = old.splice(0, maxSurge + maxUnavailable);
      deletions.push(...batch.slice(0, maxUnavailable).map((pod) => this.#delete(pod)));
      await this.create(batch.length);
      await sleep(this.#spec.minReadySeconds * 200);
      // Kubernetes continues while these pods are terminating.
      deletions.push(...batch.slice(maxUnavailable).map((pod) => this.#delete(pod)));
    }
    await Promise.all(deletions);
  }

  async crashAndRestart(): Promise<void> {
    const crashed = [...this.serving];
    for (const [, instance] of crashed) instance.kill('SIGKILL');
    await Promise.all(crashed.map(([, instance]) => instance.ended));
    await Promise.all(crashed.map(([pod]) => this.#startContainer(pod)));
  }

  async #startContainer(pod: number): Promise<void> {
    const variables = Object.fromEntries(
      this.#container.env.map(({ name, value = 'a-secret'.repeat(8) }) => [name, value]),
    );
    // A restarted container keeps only its volumes.
    const disk = dataVolumeOf(this.#container) ?? `container-${this.#started++}`;
    variables['DATA_DIR'] = join(`pod-${this.#port + pod}`, disk, variables['DATA_DIR']!);
    const edits = {
      'import { once }': "import { readFile } from 'node:fs/promises'; import { once }",
      "process.env['DISCOVER']": "async () => JSON.parse(await readFile(process.env['DISCOVER'], 'utf8'))",
      'directory:': `${inlineCode('ephemeral: true, completeDiscovery')}, directory:`,
      "response.end('hello');": `cluster.kv.json('').update('count', (count = 0) => count + 1, { timeoutMs: 30_000 })
        .then(() => cluster.kv.json('').get('count')).then(({ value }) => response.end(String(value)), (error) => response.end(String(error)));`,
    };
    const instance = start(this.#port, pod, edits, variables);
    await waitUntilReady(instance);
    this.serving.set(pod, instance);
  }

  async #delete(pod: number): Promise<void> {
    const instance = this.serving.get(pod)!;
    this.serving.delete(pod);
    await sleep(this.#container.lifecycle.preStop.sleep.seconds * 200);
    await terminate(instance);
    await rm(join(cwd, `pod-${this.#port + pod}`), { recursive: true });
    this.#listed.delete(pod);
    this.#publish();
  }

  /** A file with the name in `DISCOVER` stands in for the DNS records of the Service. */
  #publish(): void {
    const addresses = [...this.#listed].map((pod) => `127.0.0.1:${this.#port + pod}`);
    writeFileSync(join(cwd, 'records'), JSON.stringify(addresses));
    renameSync(join(cwd, 'records'), join(cwd, valueOf(this.#container, 'DISCOVER')!));
  }
}

it('keeps serving and loses no write in a rollout of the Deployment, or when all its containers crash', async () => {
  const pods = new Pods(await freeBasePort());
  let count = 0;
  async function increment(): Promise<void> {
    const serving = [...pods.serving.values()];
    expect(serving).not.toEqual([]);
    expect(await write(serving[count % serving.length]!)).toBe(String(++count));
  }
  async function incrementDuring(task: Promise<void>): Promise<void> {
    const hasEnded = task.then(() => true);
    do await increment();
    while (!(await Promise.race([hasEnded, sleep(50, false)])));
  }

  await pods.create();
  await increment();
  await incrementDuring(pods.rollOut());
  await pods.crashAndRestart();
  await increment();
});

it('survives the crash of one of two servers with the third voter', async () => {
  const port = await freeBasePort();
  const priority = { 'directory:': `${inlineCode('priority: 0', serverPage)}, directory:` };
  const [a, b, third] = [start(port, 0), start(port, 1), start(port, 2, priority)];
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
