// Starts the manual's command lines for `raft-server`, and the files in apps/server/deploy, with the addresses and paths
// that they give. Each server has its own network namespace and root directory.
import assert from 'node:assert/strict';
import { cpSync, readFileSync } from 'node:fs';
import { expect } from 'vitest';
import { parse } from 'yaml';
import { environmentOf, mountedFiles, podOf } from '../../apps/server/test/kubernetes-manifests.js';
import { stop } from '../process/support/machines.js';
import type { Machine, Network, Variables } from '../process/support/machines.js';
import { read } from '../repo/files.js';
import { blocksOf, manual } from './documents.js';
import { blockWith, distribute, edit, expectProtected, recipe } from './recipes.js';

const readme = 'apps/server/README.md';
const patient = { RAFT_TIMEOUT: '60s' };
const isServer = (line: string): boolean => /^(\.\/)?raft-server --/.test(line);
const flagOf = (line: string, name: string): string | undefined => new RegExp(`--${name} "?([^ "]+)`).exec(line)?.[1];
const linesOf = (block: string): string[] =>
  block
    .replaceAll(/\\\n\s*/g, '')
    .trim()
    .split('\n');

/** Returns a machine that has the credentials that the pages refer to. */
async function addOperator(network: Network): Promise<Machine> {
  const operator = network.add();
  await operator.run(`
    umask 077
    raft-server certs --peers 1=host-1:7001,2=host-2:7001,3=host-3:7001,4=host-4:7001 --out .
    cp node-1.pem host-1.pem && cp node-1.key host-1.key
    raft-server token --name app --role write --add-to tokens > app.token
    raft-server token --name admin --role admin --add-to tokens > admin.token`);
  operator.write('cluster.token', 'a-cluster-token-for-tests');
  return operator;
}

/** The test's CA stands in for a public one. */
const trust = { NODE_EXTRA_CA_CERTS: 'ca.pem' };

/** Adds the machines that a command line lists, and returns how to start it on each and how a client connects. */
function planServers(network: Network, operator: Machine, line: string) {
  const discover = flagOf(line, 'discover');
  const listed = flagOf(line, 'peers') ?? `${flagOf(line, 'id')}=${flagOf(line, 'listen')}`;
  const members = discover === undefined ? listed.split(',') : ['', '', ''].map((id) => `${id}=${discover}`);
  const nodes = members.map((member) => {
    const [id = '', address = ''] = member.split('=');
    const machine = address.startsWith('127.') ? operator : network.add(address.split(':')[0]!);
    if (machine !== operator) distribute(operator, [machine]);
    const own = id === flagOf(line, 'id') ? line : line.replaceAll(/(?<=--id |node-)1\b/g, id);
    return { address, machine, start: () => machine.start(own.replace(/^\.\//, ''), trust) };
  });
  const hasCa = line.includes('--tls-ca');
  const client: Variables = {
    ...patient,
    ...trust,
    RAFT_PEERS: nodes.map(({ address, machine }) => address.replace(/^raft\.internal/, machine.address)).join(),
    ...(line.includes('--auth-tokens') && { RAFT_TOKEN_FILE: 'admin.token' }),
    ...(line.includes('--tls-cert') && { RAFT_TLS: 'true' }),
    ...(hasCa && { RAFT_TLS_CA: 'ca.pem', RAFT_TLS_CERT: 'client.pem', RAFT_TLS_KEY: 'client.key' }),
  };
  return { nodes, client };
}

async function expectWrite(machine: Machine, variables: Variables): Promise<void> {
  expect(await machine.run('raft-client members wait >&2 && raft-client set key value', variables)).toBe('ok\n');
}

/** Starts the first cluster of the server's README, for the recipes that need an existing one. */
async function startFirstCluster(network: Network, operator: Machine) {
  const { nodes, client } = planServers(
    network,
    operator,
    linesOf(blockWith(readme, 'raft-server --id 1')).find(isServer)!,
  );
  const servers = nodes.map(({ start }) => start());
  await expectWrite(operator, client);
  return { nodes, client, servers };
}

// first-screen.slow.test.ts runs the README's servers.
const blocks = manual
  .filter((path) => path !== 'README.md')
  .flatMap((path) => blocksOf(path))
  .filter(({ language, text }) => language === 'sh' && linesOf(text).some(isServer));

for (const [index, { path, line: at, text }] of blocks.entries()) {
  const lines = linesOf(text);
  const line = lines.find(isServer)!;
  const isFirstOfReadme = blocks.findIndex((block) => block.path === readme) === index;

  recipe(
    `the servers of ${path}:${at} start`,
    async (network) => {
      const operator = await addOperator(network);
      if (line.includes('--join')) {
        const { client } = await startFirstCluster(network, operator);
        const [added] = planServers(network, operator, line).nodes;
        added!.start();
        await operator.run(
          `raft-client members add ${flagOf(line, 'id')}=${added!.address} --allow-unreachable`,
          client,
        );
        return expectWrite(operator, { ...client, RAFT_PEERS: added!.address });
      }

      const backup = flagOf(line, 'restore-from');
      const isCopy = text.includes('storage recover');
      const earlier = backup !== undefined || isCopy ? await startFirstCluster(network, operator) : undefined;
      if (backup !== undefined) await operator.run(`raft-client backup ${backup}`, earlier!.client);
      for (const server of earlier?.servers ?? []) await stop(server);
      if (earlier !== undefined) network.unpublish(earlier.nodes.map(({ machine }) => machine));

      const { nodes, client } = planServers(network, operator, line);
      if (isCopy) {
        const { machine } = nodes[0]!;
        cpSync(earlier!.nodes[0]!.machine.pathOf('/var/lib/raft'), machine.pathOf(flagOf(line, 'data')!), {
          recursive: true,
        });
        await machine.run(lines.slice(0, lines.indexOf(line)).join('\n'));
      }
      // A recovered node leads alone until the others are added.
      for (const { start } of isCopy ? nodes.slice(0, 1) : nodes) start();
      if (earlier !== undefined) assert.equal(await operator.run('raft-client get key', client), 'value\n');
      await expectWrite(operator, client);
      for (const command of lines.filter((each) => each.startsWith('raft-client ')))
        await operator.run(command, { ...patient, ...trust });
      if (nodes[0]!.machine !== operator) await expectProtected(operator, client['RAFT_PEERS']!, 'grpc');
    },
    isFirstOfReadme ? 'gate' : 'long',
  );
}

recipe("the configuration file of the server's README starts", async (network) => {
  const operator = await addOperator(network);
  const file = blockWith(readme, 'id: 1');
  const { peers } = parse(file) as { peers: Variables };
  for (const [id, address] of Object.entries(peers)) {
    const machine = network.add(address.split(':')[0]!);
    distribute(operator, [machine]);
    machine.write('raft.yaml', edit(file, 'id: 1', `id: ${id}`));
    machine.start('raft-server --config raft.yaml');
  }
  await expectWrite(operator, { ...patient, RAFT_PEERS: Object.values(peers).join(), RAFT_TOKEN_FILE: 'admin.token' });
});

recipe('the systemd unit starts', async (network) => {
  const unit = read('apps/server/deploy/raft-server.service');
  const operator = network.add();
  await operator.run(blockWith(readme, 'raft-server token'));
  const sources: Variables = { '/etc/raft/cluster.token': 'cluster.token', '/etc/raft/clients': 'tokens' };
  for (const [at, name] of ['a', 'b', 'c'].entries()) {
    const machine = network.add(name);
    machine.write('/etc/raft/raft.yaml', edit(read('apps/server/deploy/raft.yaml'), 'id: 1', `id: ${at + 1}`));
    for (const [, credential, path = ''] of unit.matchAll(/^LoadCredential=(.+):(.+)$/gm)) {
      const content = path in sources ? readFileSync(operator.pathOf(sources[path]!)) : '\n';
      machine.write(`/run/credentials/raft-server.service/${credential}`, content);
    }
    machine.start(/^ExecStart=(.+)$/m.exec(unit)![1]!);
  }
  await expectWrite(operator, { ...patient, RAFT_PEERS: 'a:7001', RAFT_TOKEN_FILE: 'admin.token' });
  await expectProtected(operator, 'a:7001', 'grpc');
});

const dockerfile = read('apps/server/deploy/Dockerfile');
const image: Variables = Object.fromEntries(
  /^ENV (.+)$/m
    .exec(dockerfile)![1]!
    .split(' ')
    .map((pair) => pair.split('=')),
);

recipe(
  'the Compose file starts',
  async (network) => {
    const { services } = parse(read('apps/server/deploy/compose.yaml'), { merge: true }) as {
      services: Record<string, { command: string; environment?: Variables; ports: string[] }>;
    };
    const [entrypoint] = JSON.parse(/^ENTRYPOINT (.+)$/m.exec(dockerfile)![1]!) as string[];
    for (const [name, { command, environment, ports }] of Object.entries(services)) {
      network.add(name).start(`${entrypoint} ${command}`, { ...image, ...environment });
      // These servers have no credentials, so only the host may reach them.
      for (const port of ports) assert.match(port, /^127\.0\.0\.1:/);
    }
    await expectWrite(network.add(), { ...patient, RAFT_PEERS: 'node1:7600' });
  },
  'gate',
);

// apps/server/test/kubernetes.long.test.ts follows the rest of the guide.
recipe('the Kubernetes manifests start', async (network) => {
  const operator = network.add();
  const install = linesOf(blockWith('docs/operations/platforms.md', 'raft-server certs'));
  await operator.run(install.filter((line) => !/^(cd|kubectl) /.test(line)).join('\n'));
  function addPod(file: string, name: string) {
    const pod = podOf(file);
    const machine = network.add(`${name}.raft`);
    for (const [path, source] of mountedFiles(pod, name)) machine.write(path, readFileSync(operator.pathOf(source)));
    const [container] = pod.containers;
    return { machine, container, variables: { ...image, ...environmentOf(container, name) } };
  }
  for (const name of ['raft-0', 'raft-1', 'raft-2']) {
    const { machine, container, variables } = addPod('stateful-set.yaml', name);
    machine.start(container.command!.map((word) => `'${word.replaceAll("'", "'\\''")}'`).join(' '), variables);
  }
  const admin = addPod('admin.yaml', 'raft-admin');
  await expectWrite(admin.machine, { ...admin.variables, ...patient });
  await expectProtected(operator, 'raft-0.raft:7600', 'grpc');
});
