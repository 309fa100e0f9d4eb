// What a member whose name hangs in getaddrinfo costs the other two, beside a cluster whose dead member has a numeric address.
//   node scripts/bench-names.mjs [--transport tcp,grpc] [--seconds 600]
// All clusters run all the time and write in short turns, with pauses. Fails when a term changes, a write fails, or the median turn reaches less
// than nine tenths of the other cluster's. Needs a build, Linux, unshare and ip: the silent name server exists only in namespaces of this script.
import { spawn, spawnSync } from 'node:child_process';
import { createSocket } from 'node:dgram';
import { lookup } from 'node:dns/promises';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';

const { values: flags } = parseArgs({
  options: { transport: { type: 'string', default: 'tcp,grpc' }, seconds: { type: 'string', default: '600' } },
});
const transports = [...new Set(flags.transport.split(','))];
const root = join(import.meta.dirname, '..');
const callers = 4;
const turnMs = 100;
const pauseMs = 300;
/** The names in the hosts file. */
const hosts = new Set(['localhost', 'healthy.test']);
/** Holds the temporary directory once the script runs in its namespaces. */
const variable = 'BENCH_NAMES_DIRECTORY';

if (!(Number(flags.seconds) > 0)) fail(`--seconds is ${flags.seconds}: give a number above 0`);
if (!transports.every((name) => ['tcp', 'grpc'].includes(name))) {
  fail(`--transport is ${flags.transport}: give tcp, grpc or tcp,grpc`);
}
process.exitCode = process.env[variable] === undefined ? runInNamespaces() : await measure();

function fail(message) {
  console.error(message);
  process.exit(2);
}

function runInNamespaces() {
  const unshare = ['--net', '--mount', ...(process.getuid?.() === 0 ? [] : ['--map-root-user'])];
  if (spawnSync('unshare', [...unshare, 'ip', 'link']).status !== 0) {
    fail('no namespaces can be made: run this as root on Linux, with unshare and ip installed');
  }
  const files = {
    'resolv.conf': 'nameserver 127.0.0.1\noptions timeout:10 attempts:2\n',
    'nsswitch.conf': 'hosts: files dns\n',
    hosts: '',
  };
  const cwd = mkdtempSync(join(tmpdir(), 'raft-names-'));
  for (const [name, text] of Object.entries(files)) writeFileSync(join(cwd, name), text);
  const mounts = Object.keys(files).map((name) => `mount --bind ${name} /etc/${name}`);
  const script = ['ip link set lo up', ...mounts, 'exec "$@"'].join(' && ');
  // Ctrl-C ends the child, and this process stays to remove the directory.
  process.on('SIGINT', () => {});
  const env = { ...process.env, [variable]: cwd };
  const { status } = spawnSync('unshare', [...unshare, 'sh', '-c', script, 'sh', ...process.argv], {
    cwd,
    env,
    stdio: 'inherit',
  });
  rmSync(cwd, { recursive: true, maxRetries: 5 });
  return status ?? 1;
}

async function measure() {
  const queries = [];
  const nameServer = createSocket('udp4', (query) => queries.push(query));
  await once(nameServer.bind(53, '127.0.0.1').unref(), 'listening');
  const probe = await Promise.race([lookup('probe.test').catch(() => {}), sleep(2000, 'hangs')]);
  if (probe !== 'hangs') fail('look-ups do not hang: run this where no cache such as nscd answers them');

  const pairs = await Promise.all(
    transports.map(async (transport, at) => {
      const [named, numeric] = await Promise.all([
        startCluster(transport, `dead-${transport}.test`, 7000 + 20 * at),
        startCluster(transport, '127.0.0.1', 7010 + 20 * at),
      ]);
      return { transport, named, numeric };
    }),
  );
  for (const cluster of pairs.flatMap(({ named, numeric }) => [named, numeric]))
    cluster.firstTerm = await cluster.term();
  console.error(`the clusters run after ${Math.round(process.uptime())} s; measuring for ${flags.seconds} s`);
  const end = performance.now() + Number(flags.seconds) * 1000;
  for (let round = 0; performance.now() < end; round++) {
    for (const { named, numeric } of pairs) {
      for (const cluster of round % 2 === 0 ? [named, numeric] : [numeric, named]) await takeTurn(cluster);
    }
  }
  const rows = [];
  for (const { transport, named, numeric } of pairs) {
    rows.push({
      transport,
      turns: named.rates.length,
      queries: queries.filter((query) => query.includes(`dead-${transport}`)).length,
      'new terms, name': (await named.term()) - named.firstTerm,
      'new terms, number': (await numeric.term()) - numeric.firstTerm,
      'failed writes': named.failures + numeric.failures,
      'writes/s, name': Math.round(median(named.rates)),
      'writes/s, number': Math.round(median(numeric.rates)),
      ratio: Number(median(named.rates.map((rate, at) => rate / numeric.rates[at])).toFixed(2)),
    });
    named.stop();
    numeric.stop();
  }
  console.table(rows);
  const isCalm = (row) =>
    row.queries > 0 && row['new terms, name'] === 0 && row['failed writes'] === 0 && row.ratio >= 0.9;
  return rows.every(isCalm) ? 0 : 1;
}

/** Leaves two of three members running. They need the threads of look-ups too: for each other's name, and for their disks. */
async function startCluster(transport, deadHost, basePort) {
  const ports = [basePort + 1, basePort + 2, basePort + 3];
  const addresses = ports.map((port) => `127.0.0.1:${port}`);
  const peers = `1=healthy.test:${ports[0]},2=healthy.test:${ports[1]},3=${deadHost}:${ports[2]}`;
  const start = (address, at) => {
    const args = [
      ...['--id', String(at + 1), '--peers', peers, '--transport', transport, '--listen', address],
      ...['--storage', 'simplefile', '--data', join(process.env[variable], String(ports[at]))],
      ...['--log-level', 'error', '--stop-on-stdin-end'],
    ];
    return spawn(process.execPath, [join(root, 'apps/server/dist/main.js'), ...args], {
      stdio: ['pipe', 'ignore', 'inherit'],
    });
  };
  const { KvClient } = await import(join(root, 'packages/kv/dist/index.js'));
  const connectors = await import(join(root, `packages/transport-${transport}/dist/index.js`));
  const healthy = addresses.slice(0, 2);
  const client = new KvClient({ peers: healthy, connector: connectors[`${transport}Connector`]() });

  // A cluster begins only with all its members. The two then restart, so that they know no earlier address of the third.
  hosts.add(deadHost);
  writeHosts();
  const founders = addresses.map(start);
  const ended = founders.map(async (child) => once(child, 'exit'));
  await client.set('three', 'x', { timeoutMs: 60_000 });
  // A write without the third shows that both others have taken part.
  founders[2].kill('SIGKILL');
  await client.set('two', 'x', { timeoutMs: 60_000 });
  for (const child of founders) child.kill('SIGKILL');
  await Promise.all(ended);
  hosts.delete(deadHost);
  writeHosts();
  const children = healthy.map(start);
  await client.set('restarted', 'x', { timeoutMs: 60_000 });

  const term = async () => {
    const statuses = await Promise.all(healthy.map(async (address) => client.status(address)));
    return Math.max(...statuses.map((status) => status.term));
  };
  return {
    client,
    rates: [],
    failures: 0,
    firstTerm: 0,
    term,
    stop() {
      client.close();
      for (const child of children) child.kill('SIGKILL');
    },
  };
}

/** Overwrites the file at the same length, so that no server finds it empty meanwhile. */
function writeHosts() {
  const line = `127.0.0.1 ${[...hosts].join(' ')}`.padEnd(100);
  writeFileSync(join(process.env[variable], 'hosts'), `${line}\n`, { flag: 'r+' });
}

async function takeTurn(cluster) {
  const start = performance.now();
  let writes = 0;
  const write = async (_, caller) => {
    while (performance.now() < start + turnMs) {
      await cluster.client.set(`key ${caller}`, 'x').then(
        () => writes++,
        () => cluster.failures++,
      );
    }
  };
  await Promise.all(Array.from({ length: callers }, write));
  cluster.rates.push((writes * 1000) / (performance.now() - start));
  await sleep(pauseMs);
}

function median(values) {
  return values.toSorted((a, b) => a - b)[Math.floor(values.length / 2)];
}
