// Starts the manual's recipes for applications, with the code, addresses and variables that the pages give. Each instance
// has its own network namespace and root directory. The only addition to the code is a write.
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { promisify } from 'node:util';
import ts from 'typescript-6';
import { expect, vi } from 'vitest';
import { parse } from 'yaml';
import { stop } from '../process/support/machines.js';
import type { Machine, Network, Variables } from '../process/support/machines.js';
import type { RunningProgram } from '../process/support/programs.js';
import { read } from '../repo/files.js';
import { blockOf } from './application.js';
import { manifestOf, page as platforms } from './kubernetes.js';
import type { Container } from './kubernetes.js';
import { blockWith, distribute, edit, expectProtected, inlineCode, recipe } from './recipes.js';

const machinesPage = 'docs/operations/deploying-an-application.md';
const three = [0, 1, 2];
const polling = { interval: 1000, timeout: 60_000 };
const secret = 'a-secret-for-the-recipes';

const write = `
console.log('written', (await cluster.kv.increment('writes', 1, { timeoutMs: 60_000 })).value);
`;

const compile = (code: string): string => ts.transpile(code, { target: ts.ScriptTarget.ESNext });

/** The web server that most recipes run, with further options for `joinCluster`. */
function webServer(...options: string[]): string {
  const code = blockWith(machinesPage, 'createServer');
  return edit(code, 'joinCluster({', `joinCluster({ ${options.map((option) => `${option},`).join(' ')}`) + write;
}

/** The option without `completeDiscovery`, which only Kubernetes gets. */
const ephemeral = (): string => inlineCode(platforms, 'ephemeral: true').split(',')[0]!;

function startApp(machine: Machine, code: string, variables: Variables, command = 'node app.js'): RunningProgram {
  machine.write('app.js', code);
  return machine.start(command, variables);
}

/** Expects that all instances write to one cluster, whose port admits nobody else. */
async function expectCluster(machines: readonly Machine[], instances: readonly RunningProgram[]): Promise<void> {
  const counts = await Promise.all(instances.map(async ({ says }) => (await says(/^written (\d+)$/m))[1]));
  expect(new Set(counts)).toEqual(new Set(['1', '2', '3']));
  await expectProtected(machines[0]!, `${machines[1]!.address}:7001`, 'tcp');
}

async function runEverywhere(
  machines: readonly Machine[],
  code: string,
  variables: Variables,
): Promise<RunningProgram[]> {
  const instances = machines.map((machine) => startApp(machine, code, variables));
  await expectCluster(machines, instances);
  return instances;
}

async function probe(from: Machine, { address }: Machine, port: number | string, path: string): Promise<void> {
  const request = `fetch('http://${address}:${port}${path}').then(({ status }) => console.log(status))`;
  expect(await from.run(`node -e "${request}"`)).toBe('200\n');
}

/** Runs a platform's command that stores a secret, and returns the secret's name and value. */
async function secretOf(machine: Machine, line: string): Promise<{ name: string; value: string }> {
  const [, name = '', value = ''] = /([\w-]+)=(\w+)$/m.exec(await machine.run(`echo ${line}`)) ?? [];
  return { name, value };
}

/** Returns a container's variables, after running the page's commands that create the Secrets. */
async function variablesOf({ env }: Container, machine: Machine): Promise<Variables> {
  const variables: Record<string, string> = {};
  for (const { name, value, valueFrom } of env) {
    if (valueFrom === undefined) variables[name] = value!;
    else {
      const { name: owner, key } = valueFrom.secretKeyRef;
      const [line = ''] = blockWith(platforms, `kubectl create secret generic ${owner} `).split('\n');
      const stored = await secretOf(machine, line);
      expect(stored.name).toBe(key);
      variables[name] = stored.value;
    }
  }
  return variables;
}

function addPods(network: Network, replicas: number): Machine[] {
  const [service, set] = [manifestOf('Service', 'app-raft'), manifestOf('StatefulSet')].map(
    ({ metadata }) => metadata.name,
  );
  return Array.from({ length: replicas }, (_, n) => network.add(service!, `${set}-${n}.${service}`));
}

for (const kind of ['StatefulSet', 'Deployment'] as const) {
  recipe(
    `the Kubernetes ${kind} starts`,
    async (network) => {
      const { replicas, template } = manifestOf(kind).spec;
      const [container] = template.spec.containers;
      const pods = addPods(network, replicas);
      const code =
        kind === 'Deployment' ? webServer(inlineCode(platforms, 'ephemeral: true, completeDiscovery')) : webServer();
      const instances = await runEverywhere(pods, code, await variablesOf(container, pods[0]!));
      const { port, path } = container.readinessProbe.httpGet;
      await probe(pods[0]!, pods[1]!, port, path);
      await stop(instances[0]!);
    },
    kind === 'StatefulSet' ? 'gate' : 'long',
  );
}

recipe('the Kubernetes archiver starts, and becomes ready', async (network) => {
  const { replicas, template } = manifestOf('StatefulSet').spec;
  const [container] = manifestOf('Deployment', 'archiver').spec.template.spec.containers;
  const [archiver, pods] = [network.add(), addPods(network, replicas)];
  const variables = await variablesOf(container, archiver);
  const tables = blockWith('docs/operations/archive.md', 'export const shop');
  for (const pod of pods) pod.write('orders.js', compile(tables));
  const code = webServer(
    inlineCode(platforms, 'clientTokens: { admin'),
    "stateMachine: (await import('./orders.js')).shop",
  );
  const shared = await variablesOf(template.spec.containers[0], archiver);
  await runEverywhere(pods, code, { ...shared, RAFT_TOKEN: variables['RAFT_TOKEN']! });

  const { args, command, readinessProbe } = container as unknown as Record<'args' | 'command', string[]> &
    Record<'readinessProbe', { exec: { command: string[] } }>;
  archiver.start(edit([...command, ...args].join(' '), '$(ACCEPT)', variables['ACCEPT']!), variables);
  await vi.waitFor(() => archiver.run(readinessProbe.exec.command.join(' '), variables), polling);
});

/** Starts the application on `a` and `b`, and `third` on `c`. */
async function onFixedMachines(network: Network, third: string): Promise<void> {
  const machines = ['a', 'b', 'c'].map((name) => network.add(name));
  await machines[0]!.run(blockWith(machinesPage, 'openssl'));
  distribute(machines[0]!, machines.slice(1));
  const command = blockWith(machinesPage, 'node app.js');
  await expectCluster(
    machines,
    machines.map((machine, at) => startApp(machine, at === 2 ? third : webServer(), {}, command)),
  );
}

recipe('fixed machines start', (network) => onFixedMachines(network, webServer()));

recipe('two machines and a small third start', (network) =>
  onFixedMachines(network, webServer(inlineCode(machinesPage, 'priority: 0'))),
);

recipe('the service of the tutorial starts with tokens, and survives the replacement of two disks', async (network) => {
  const [tutorial, security] = ['docs/library/running-a-service.md', 'docs/operations/security.md'];
  const [operator, ...machines] = [network.add(), ...three.map((at) => network.add(`host-${at + 1}`))];
  const fileOf = (name: string): string => blockOf(tutorial, name).replaceAll(/127\.0\.0\.1:702(\d)/g, 'host-$1:7001');
  let server = `${inlineCode(security, 'import { auth')}\n${fileOf('server.ts')}`;
  server = edit(server, 'service: nodeService', 'auth, service: nodeService');
  await operator.run(blockWith(security, 'for name in'));
  operator.write('v1.ts', fileOf('v1.ts'));
  operator.write('auth.ts', blockOf(security, 'auth.ts'));
  operator.write('server.ts', server);
  operator.write('client.ts', edit(fileOf('client.ts'), 'connect({', `connect({ ${inlineCode(security, 'token: ')},`));
  distribute(operator, machines);

  const membership = 'docs/operations/membership.md';
  const start = (at: number): RunningProgram => machines[at]!.start(`node server.ts ${at + 1}`);
  const wait = (): Promise<string> => operator.run(blockWith(membership, 'raft-client members wait'));
  const servers = three.map(start);
  await wait();
  assert.equal(await operator.run(inlineCode(security, 'APP_TOKEN=')), '5\n');
  await expectProtected(operator, 'host-1:7001', 'tcp');

  // Node 1 keeps its settings, and node 2 becomes a joining node.
  const listen = inlineCode(membership, 'listen: ');
  machines[1]!.write('server.ts', edit(server, /bootstrap: \{.*?\}/.exec(server)![0], listen));
  for (const at of [0, 1]) {
    await stop(servers[at]!);
    await machines[at]!.run('rm -r data');
    start(at);
    await wait();
  }
  await stop(servers[2]!);
  assert.equal(await operator.run(inlineCode(security, 'APP_TOKEN=')), '10\n');
});

recipe('pm2 starts its workers', async (network) => {
  const machine = network.add();
  const flags = ['--ignore-scripts', '--no-audit', '--no-fund', '--prefer-offline'];
  await promisify(execFile)('npm', ['install', 'pm2@7.0.4', '--prefix', machine.pathOf('/opt/pm2'), ...flags]);
  const [ready, disconnect] = ['process.send', 'process.disconnect'].map((call) => inlineCode(platforms, call));
  let code = webServer(inlineCode(platforms, 'shared: true'));
  code = edit(code, 'hasStarted = true;', `hasStarted = true; ${ready};`);
  machine.write('app.js', edit(code, 'server.closeAllConnections();', `server.closeAllConnections(); ${disconnect};`));
  const ecosystem = read('examples/deploy/ecosystem.json');
  machine.write('ecosystem.json', ecosystem);
  const pm2 = machine.start(`/opt/pm2/node_modules/.bin/${inlineCode(platforms, 'pm2 start')} --no-daemon`);
  await pm2.says(/launched \(\d+ instances/);
  const { instances } = JSON.parse(ecosystem).apps[0] as { instances: number };
  await vi.waitFor(() => machine.run(`grep 'written ${instances}' .pm2/logs/*`), polling);
});

recipe('the Docker Compose services start', async (network) => {
  const host = network.add();
  await host.run(blockWith(platforms, '>> .env'));
  const [name, value = ''] = readFileSync(host.pathOf('.env'), 'utf8').trim().split('=');
  const file = edit(read('examples/deploy/compose.yaml'), `\${${name}:?}`, value);
  const { services } = parse(file, { merge: true }) as { services: Record<string, { environment: Variables }> };
  const machines = Object.keys(services).map((service) => network.add(service));
  await expectCluster(
    machines,
    Object.values(services).map(({ environment }, at) => startApp(machines[at]!, webServer(), environment)),
  );

  const replicas = three.map(() => network.add('app'));
  const variables = { ...services['app1']!.environment, ...(parse(inlineCode(platforms, 'DISCOVER: ')) as Variables) };
  await runEverywhere(replicas, webServer(ephemeral()), variables);
});

recipe('the Fly.io Machines start on their private IPv6 network', async (network, { skip }) => {
  const toml = read('examples/deploy/fly.toml');
  const settings = Object.fromEntries(
    [...toml.matchAll(/^(\w+) = "?([^"\n]+)/gm)].map(([, key, value]) => [key, value]),
  );
  const machines = three.map(() => network.add());
  for (const [at, machine] of machines.entries()) {
    const { code } = await machine.start(`ip address add fdaa::${at + 1}/64 dev eth0 nodad`).ended;
    skip(code !== 0, 'needs IPv6');
    network.publish(`fdaa::${at + 1}`, `${settings.app}.internal`);
  }
  const [setSecret = ''] = blockWith(platforms, 'fly secrets set').split('\n');
  const { name, value } = await secretOf(machines[0]!, setSecret);
  const variables = Object.fromEntries(Object.entries<string>(settings).filter(([key]) => /^[A-Z_]+$/.test(key)));
  await runEverywhere(machines, webServer(), { ...variables, [name]: value });
  await probe(machines[0]!, machines[1]!, settings.internal_port, settings.path);
});

recipe('the ECS tasks start', async (network) => {
  const DISCOVER = inlineCode(platforms, 'SERVICE.NAMESPACE');
  const tasks = three.map(() => network.add(DISCOVER.split(':')[0]!));
  const variables = { DISCOVER, [inlineCode(platforms, 'CLUSTER_TOKEN')]: secret };
  await runEverywhere(tasks, webServer(ephemeral()), variables);
});

/** What "Production" in docs/coordination/getting-started.md prescribes. */
const production = { DISCOVER: 'app.internal:7001', CLUSTER_TOKEN: secret, DATA_DIR: '/var/lib/app' };
const addInstances = (network: Network): Machine[] => three.map(() => network.add('app.internal'));

// `pnpm test:platforms` runs Next.js itself.
recipe('the Next.js instrumentation starts', async (network) => {
  const machines = addInstances(network);
  for (const machine of machines) machine.write('cluster.mjs', blockWith(platforms, '// cluster.mjs'));
  const code = `${blockWith(platforms, '// instrumentation.js')} await register(); ${write}`;
  const [first] = await runEverywhere(machines, code, { ...production, NEXT_RUNTIME: 'nodejs' });
  await stop(first!);
});

recipe('a serverless function connects', async (network) => {
  const RAFT_TOKEN = 'a-token-for-the-function';
  const code = webServer(inlineCode(platforms, 'clientTokens: { write'));
  await runEverywhere(addInstances(network), code, { ...production, RAFT_TOKEN });
  const client = compile(blockWith(platforms, 'connectCluster(')) + write;
  await startApp(network.add(), client, { DISCOVER: production.DISCOVER, RAFT_TOKEN }).says(/^written 4$/m);
});

for (const page of ['README.md', 'docs/coordination/getting-started.md', 'docs/reference/join-cluster.md']) {
  recipe(`the example of ${page} starts in production`, async (network) => {
    const variables = { ...production, SECRET: secret };
    await runEverywhere(addInstances(network), blockWith(page, 'await joinCluster(') + write, variables);
  });
}

recipe('the example of many groups starts', async (network) => {
  const code = compile(blockWith('docs/library/many-groups.md', 'tcpTransport('));
  const instances = ['1', '2', '3'].map((id) => {
    const own = code.replaceAll(/(?<=nodeId: '|id: '|listen: 'host-)1/g, id);
    const writing = `await group.start();
      const command = (await import('@raft/kv')).encodeSet('key', 'value');
      void group.propose(command, { timeoutMs: 60_000 }).then(() => console.log(groupId));`;
    return startApp(network.add(`host-${id}`), edit(own, 'await group.start();', writing), { CLUSTER_TOKEN: secret });
  });
  for (const { says } of instances) await Promise.all([says(/^orders$/m), says(/^users$/m)]);
});
