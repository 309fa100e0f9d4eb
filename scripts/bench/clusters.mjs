// Clusters of server processes on this machine, on loopback and with directories of their own: of this repository, and of etcd.
import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';
import { freePorts } from './ports.mjs';

const here = join(import.meta.dirname, '../..');
const client = join(here, 'apps/client/dist/main.js');
const server = join(here, 'apps/server/dist/main.js');
const startTimeoutMs = 30_000;

export const noSnapshots = ['--snapshot-threshold', '0', '--snapshot-threshold-bytes', '0'];

/**
 * The servers of `root`, a checkout that is built; the load always comes from the client of this one. With `tls` everything is encrypted, and
 * each side proves who it is. `flags` go to each server.
 */
export async function startRaft({ root = here, directory, transport, storage, tls = false, nodes = 3, flags = [] }) {
  const ports = await freePorts(nodes);
  const peers = ports.map((port, at) => `${at + 1}=127.0.0.1:${port}`).join(',');
  const certificates = join(directory, 'certs');
  if (tls) await promisify(execFile)(process.execPath, [server, 'certs', '--peers', peers, '--out', certificates]);
  const filesOf = (name) => {
    const file = (end) => join(certificates, end);
    return tls ? ['--tls-ca', file('ca.pem'), '--tls-cert', file(`${name}.pem`), '--tls-key', file(`${name}.key`)] : [];
  };
  const startServer = (_, at) => {
    const data = storage === 'inmemory' ? [] : ['--data', join(directory, String(at + 1))];
    const place = ['--id', String(at + 1), '--peers', peers, '--transport', transport, '--storage', storage, ...data];
    const program = join(root, 'apps/server/dist/main.js');
    const given = [...place, ...filesOf(`node-${at + 1}`), ...flags];
    return start(process.execPath, [program, ...given, '--log-level', 'error', '--stop-on-stdin-end']);
  };
  const servers = ports.map(startServer);
  const common = ['--transport', transport, '--output', 'json', ...filesOf('client')];
  const ask = async (...args) => node(client, ...args, '--peers', peers, ...common);
  // Whichever server is asked first answers reads, and a follower needs another round trip for them.
  const leader = async () => (await ask('status')).nodes.find(({ role }) => role === 'leader').address;
  const write = async () => ask('set', 'bench/00000000', 'first', '--timeout', String(startTimeoutMs));
  await write();
  const cluster = running(servers, async ({ callers, seconds, warmUp, operation }) => {
    const load = ['--clients', callers, '--duration', seconds, '--warm-up', warmUp].map(String);
    const reads = ['--reads', operation === 'reads' ? '1' : '0'];
    const report = await node(client, 'bench', ...load, ...reads, '--peers', await leader(), ...common);
    const { writesPerSecond: perSecond, p50Ms, p99Ms, errors, cpuMs } = report;
    return { ...(operation === 'reads' ? report.reads : { perSecond, p50Ms, p99Ms }), errors, cpuMs };
  });
  return {
    ...cluster,
    transport,
    /** Runs `raft-client` with these arguments. */
    ask,
    /** Resolves with the address of the leader. */
    leader,
    addresses: ports.map((port) => `127.0.0.1:${port}`),
    /** Kills all servers and starts them again; resolves when the cluster has done a write. */
    async restart() {
      await cluster.stop();
      servers.splice(0, nodes, ...ports.map(startServer));
      await write();
    },
  };
}

/** Resolves as `use` does, once the cluster and its directory are gone. It has tcp and simplefile unless `kind` says otherwise. */
export async function withRaft(kind, use) {
  const cluster = await startRaft({ transport: 'tcp', storage: 'simplefile', ...kind });
  try {
    return await use(cluster);
  } finally {
    await cluster.stop();
    rmSync(kind.directory, { recursive: true, force: true });
  }
}

/** As Debian installs it, with the settings that it comes with. */
export async function startEtcd({ directory }) {
  const ports = await freePorts(6);
  const [clientPorts, peerPorts] = [ports.slice(0, 3), ports.slice(3)];
  const url = (port) => `http://127.0.0.1:${port}`;
  const cluster = peerPorts.map((port, at) => `node${at + 1}=${url(port)}`).join(',');
  const servers = peerPorts.map((port, at) => {
    const own = url(clientPorts[at]);
    return start('etcd', [
      ...['--name', `node${at + 1}`, '--data-dir', join(directory, String(at + 1)), '--initial-cluster', cluster],
      ...['--listen-client-urls', own, '--advertise-client-urls', own],
      ...[
        '--listen-peer-urls',
        url(port),
        '--initial-advertise-peer-urls',
        url(port),
        '--logger',
        'zap',
        '--log-level',
        'error',
      ],
    ]);
  });
  const leader = await leaderOf(clientPorts);
  return running(servers, async ({ callers, seconds, warmUp, operation }) => {
    const program = join(import.meta.dirname, 'etcd-load.mjs');
    const rpc = operation === 'reads' ? 'range' : 'put';
    return node(program, `127.0.0.1:${leader}`, String(callers), String(seconds), String(warmUp), rpc);
  });
}

/** Three processes without a consensus: the most that this machine and Node.js allow. */
export async function startBare({ directory }) {
  const program = join(import.meta.dirname, 'bare.mjs');
  const ports = (await freePorts(3)).map(String);
  mkdirSync(directory, { recursive: true });
  const servers = ports.map((port, at) =>
    start(process.execPath, [program, 'serve', join(directory, port), ...(at === 0 ? ports : [port])], 'pipe'),
  );
  const signal = AbortSignal.timeout(startTimeoutMs);
  await Promise.all(servers.map(({ child }) => once(child.stdout, 'data', { signal })));
  return running(servers, ({ callers, seconds, warmUp, operation }) =>
    node(program, 'load', ...[ports[0], callers, seconds, warmUp, operation].map(String)),
  );
}

/** The port of the leader, which answers soonest: our client finds it too. */
async function leaderOf(ports) {
  const deadline = performance.now() + startTimeoutMs;
  while (performance.now() < deadline) {
    for (const port of ports) {
      const answer = await fetch(`http://127.0.0.1:${port}/v3/maintenance/status`, { method: 'POST', body: '{}' })
        .then(async (response) => response.json())
        .catch(() => undefined);
      if (answer?.leader !== undefined && answer.leader === answer.header.member_id) return port;
    }
    await sleep(100);
  }
  throw new Error(`etcd has no leader after ${startTimeoutMs / 1000} s`);
}

function start(program, args, output = 'ignore') {
  const child = spawn(program, args, { stdio: ['pipe', output, 'inherit'] });
  const ended = once(child, 'close');
  return { child, ended };
}

/** `measure` also says how much CPU time the servers and the load, with its start, took for an operation. */
function running(servers, load) {
  const cpuMs = () => servers.reduce((sum, { child }) => sum + cpuMsOf(child.pid), 0);
  return {
    cpuMs,
    pids: () => servers.map(({ child }) => child.pid),
    async measure(how) {
      const before = cpuMs();
      const { cpuMs: loadMs, ...result } = await load(how);
      if (result.errors > 0) throw new Error(`${result.errors} ${how.operation} of ${how.callers} callers failed`);
      // The warm-up takes its part too.
      const operations = result.perSecond * (how.seconds + how.warmUp);
      return { ...result, cpuUs: (1000 * (cpuMs() - before)) / operations, loadCpuUs: (1000 * loadMs) / operations };
    },
    async stop() {
      for (const { child } of servers) child.kill('SIGKILL');
      await Promise.all(servers.map(({ ended }) => ended));
    },
  };
}

/** CPU time of a process, or of its children that have ended; not a number where there is no /proc. */
export function cpuMsOf(pid, { children = false } = {}) {
  try {
    const [user, system] = readFileSync(`/proc/${pid}/stat`, 'utf8')
      .split(') ')[1]
      .split(' ')
      .slice(children ? 13 : 11);
    return 10 * (Number(user) + Number(system));
  } catch {
    return Number.NaN;
  }
}

/** Resolves with the JSON that a program prints, and its CPU time. */
async function node(...args) {
  const before = cpuMsOf('self', { children: true });
  // `raft-client bench` reports, and fails, also when nothing was done in time.
  const { stdout } = await promisify(execFile)(process.execPath, args).catch((error) => {
    if (error.stdout?.startsWith('{')) return error;
    throw error;
  });
  return { ...JSON.parse(stdout), cpuMs: cpuMsOf('self', { children: true }) - before };
}
