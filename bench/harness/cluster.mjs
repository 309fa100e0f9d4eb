// Clusters on loopback: `raft-server` or etcd.
import { spawnSync } from 'node:child_process';
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { UsageError } from './flags.mjs';
import { clientProgram, cpuMs, freeAddresses, kill, root, runNode, start, startWorker, waitFor } from './processes.mjs';

/**
 * Closed-loop load with 256-byte values: each caller waits for its response before it sends the next request.
 * @typedef {object} Load
 * @property {number} callers
 * @property {number} seconds
 * @property {number} warmUp
 * @property {number} [calls] Continue after `seconds` until this many calls have been made.
 * @property {string} [operation] `writes` (the default), `reads`, or `fill`, which writes each key once.
 * @property {number} [keys] Default 10,000.
 * @property {boolean} [separateClients] Each caller has its own client and connection.
 */

/**
 * @typedef {{ perSecond: number, p50Ms: number, p99Ms: number, clientCpuMs?: number }} LoadResult
 * @typedef {{ leader: string, load: Load }} LoadRequest
 */

/**
 * @typedef {object} ClusterOptions
 * @property {string} directory Holds the data and certificates. It is removed when the cluster stops.
 * @property {string} transport
 * @property {string} [storage]
 * @property {string} [checkout] The built checkout whose servers and client library run.
 * @property {boolean} [tls] Use mutual TLS.
 * @property {boolean} [etcd] Also serve etcd's API.
 */

/** @typedef {{ role: string, leaderId?: string }} Status */

const size = 3;

/**
 * Starts three servers and resolves when all of them know the leader.
 * @param {ClusterOptions} options
 */
export async function startCluster(options) {
  const { directory, transport, storage = 'inmemory', checkout = root } = options;
  const free = await freeAddresses(3 * size);
  const [addresses, httpAddresses, etcdAddresses] = [0, size, 2 * size].map((at) => free.slice(at, at + size));
  const peers = addresses.map((address, index) => `${index + 1}=${address}`).join(',');

  const certificates = join(directory, 'certs');
  if (options.tls) await runNode([serverProgram(root), 'certs', '--peers', peers, '--out', certificates]);
  /** @param {string} name */
  const tlsFiles = (name) => ['ca.pem', `${name}.pem`, `${name}.key`].map((file) => join(certificates, file));
  /** @param {string} name */
  const tlsFlags = (name) => {
    if (!options.tls) return [];
    const [ca, cert, key] = tlsFiles(name);
    return ['--tls-ca', ca, '--tls-cert', cert, '--tls-key', key];
  };

  const processes = httpAddresses.map((http, index) => {
    const id = String(index + 1);
    const args = toArguments({ id, peers, http, transport, storage, 'log-level': 'error' });
    if (storage !== 'inmemory') args.push('--data', join(directory, id));
    if (options.etcd) args.push('--etcd-listen', etcdAddresses[index]);
    args.push('--stop-on-stdin-end', ...tlsFlags(`node-${id}`));
    return start(process.execPath, [serverProgram(checkout), ...args]);
  });

  /** @type {(http: string) => Promise<Status | undefined>} */
  const statusAt = (http) => fetchJson(`http://${http}/status`);
  const statuses = () => Promise.all(httpAddresses.map(statusAt));
  const leader = () =>
    waitFor('a leader', async () => {
      if (processes.some(({ exitCode }) => exitCode !== null)) throw new Error('a server exited; see its log above');
      const all = await statuses();
      return all.every((status) => status?.leaderId) && addresses[all.findIndex((status) => status?.role === 'leader')];
    });

  /**
   * Runs `raft-client` and returns its JSON output. The client connects to the leader, because a follower would need an
   * extra round trip for each read.
   * @param {(string | number)[]} args
   */
  async function client(args) {
    const common = toArguments({ peers: await leader(), transport, output: 'json' });
    return JSON.parse(await runNode([clientProgram, ...args, ...common, ...tlsFlags('client')]));
  }

  const library = loadGenerator('kv-load', {
    transport,
    checkout,
    tlsFiles: options.tls ? tlsFiles('client') : undefined,
  });
  const etcd = loadGenerator('etcd-load', {});

  await leader();
  return {
    addresses,
    httpAddresses,
    processes,
    leader,
    client,
    /**
     * Runs a load through the client library of the servers' checkout. Rejects if a request fails.
     * @type {(load: Load) => Promise<LoadResult>}
     */
    libraryLoad: async (load) => library.run(await leader(), load),
    /** @param {Load} load */
    etcdLoad: async (load) => etcd.run(`http://${etcdAddresses[addresses.indexOf(await leader())]}`, load),
    async stop() {
      await Promise.all([library.stop(), etcd.stop()]);
      await kill(processes);
      rmSync(directory, { recursive: true, force: true });
    },
  };
}

/** Call this before measuring anything, so that a missing etcd does not waste a run. */
export function requireEtcd(neededBy = '--etcd') {
  if (spawnSync('etcd', ['--version']).error !== undefined)
    throw new UsageError(`${neededBy} requires etcd on the PATH (Debian package etcd-server)`);
}

/**
 * Starts three members of the `etcd` on the PATH, with its default settings.
 * @param {string} directory
 */
export async function startEtcd(directory) {
  const urls = (await freeAddresses(2 * size)).map((address) => `http://${address}`);
  const [clientUrls, peerUrls] = [urls.slice(0, size), urls.slice(size)];
  const processes = peerUrls.map((peerUrl, index) => {
    const flags = {
      name: `node${index}`,
      'data-dir': join(directory, String(index)),
      'initial-cluster': peerUrls.map((url, member) => `node${member}=${url}`).join(','),
      'listen-client-urls': clientUrls[index],
      'advertise-client-urls': clientUrls[index],
      'listen-peer-urls': peerUrl,
      'initial-advertise-peer-urls': peerUrl,
      logger: 'zap',
      'log-level': 'error',
    };
    return start('etcd', toArguments(flags));
  });
  const leader = () =>
    waitFor('an etcd leader', async () => {
      for (const url of clientUrls) {
        /** @type {{ leader?: string, header: { member_id: string } } | undefined} */
        const status = await fetchJson(`${url}/v3/maintenance/status`, { method: 'POST', body: '{}' });
        if (status?.leader !== undefined && status.leader === status.header.member_id) return url;
      }
      return undefined;
    });
  const leaderUrl = await leader();
  const generator = loadGenerator('etcd-load', {});
  return {
    processes,
    clientUrls,
    leader,
    leaderUrl,
    /** @param {Load} load */
    load: (load) => generator.run(leaderUrl, load),
    async stop() {
      await generator.stop();
      await kill(processes);
      rmSync(directory, { recursive: true, force: true });
    },
  };
}

/**
 * A client process that starts with the first load and runs the later ones too, so that it stays warm.
 * @param {string} worker
 * @param {object} options
 */
function loadGenerator(worker, options) {
  /** @type {Awaited<ReturnType<typeof startWorker<{ load: (request: LoadRequest) => LoadResult }>>> | undefined} */
  let started;
  return {
    /** @type {(leader: string, load: Load) => Promise<LoadResult>} */
    async run(leader, load) {
      const { child, call } = (started ??= await startWorker(worker, options));
      const before = cpuMs(child);
      return { ...(await call('load', { leader, load })), clientCpuMs: cpuMs(child) - before };
    },
    stop: () => kill(started ? [started.child] : []),
  };
}

/** @param {string} checkout */
const serverProgram = (checkout) => join(checkout, 'apps/server/dist/main.js');

/** @param {Record<string, string | number>} flags */
const toArguments = (flags) => Object.entries(flags).flatMap(([name, value]) => [`--${name}`, String(value)]);

/**
 * Resolves to undefined if the server does not respond, which is expected while it starts.
 * @param {string} url
 * @param {RequestInit} [request]
 */
async function fetchJson(url, request) {
  const response = await fetch(url, { ...request, signal: AbortSignal.timeout(10_000) }).catch(() => undefined);
  return response?.ok ? JSON.parse(await response.text()) : undefined;
}
