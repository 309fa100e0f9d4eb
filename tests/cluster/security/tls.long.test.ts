import { readFile, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { connect } from 'node:tls';
import { KvClient } from '@raft/kv';
import { openTlsFiles } from '@raft/cli/internal';
import { grpcConnector } from '@raft/transport-grpc';
import { tcpConnector } from '@raft/transport-tcp';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { makeCertificates } from '../../../apps/server/src/certs/make.js';
import { readFlags } from '../../../apps/server/src/flags/flags.js';
import { startServer } from '../../../apps/server/src/node/compose.js';
import type { RunningServer } from '../../../apps/server/src/node/compose.js';
import { program, readOptions } from '../../../apps/server/src/node/options.js';
import { temporaryDirectory } from '../../support/cleanup.js';
import { freeBasePort } from '../../support/ports.js';
import { skipStalls } from '../../support/stall-free-clock.js';
import { until } from '../../support/until.js';

skipStalls();

type Kind = 'tcp' | 'grpc';
const ids = ['1', '2', '3'];

/** A three-node in-process cluster with certificate files. */
class Cluster {
  readonly kind: Kind;
  readonly addresses: readonly string[];
  readonly log: string[] = [];
  readonly #directory: string;
  readonly #running = new Map<string, RunningServer>();

  constructor(kind: Kind, directory: string, basePort: number) {
    this.kind = kind;
    this.#directory = directory;
    this.addresses = ids.map((_, at) => `127.0.0.1:${basePort + at}`);
  }

  file(name: string): string {
    return join(this.#directory, 'certs', name);
  }

  async makeCertificates(): Promise<void> {
    const nodes = new Map(ids.map((id) => [id, '127.0.0.1']));
    await makeCertificates({ directory: this.file(''), nodes, clients: ['client'], days: 30 });
  }

  /** Returns the TLS flags for a node or client. */
  tls(name: string): string[] {
    return [
      '--tls-ca',
      this.file('ca.pem'),
      '--tls-cert',
      this.file(`${name}.pem`),
      '--tls-key',
      this.file(`${name}.key`),
    ];
  }

  /** Starts a node, or restarts it with different flags. */
  async start(id: string, flags: readonly string[]): Promise<void> {
    await this.#running.get(id)?.handOver();
    await this.#running.get(id)?.close();
    const peers = this.addresses.map((address, at) => `${at + 1}=${address}`).join(',');
    const own = ['--id', id, '--peers', peers, '--transport', this.kind];
    const storage = ['--storage', 'simplefile', '--data', join(this.#directory, id)];
    const quickly = ['--heartbeat-interval', '30', '--election-timeout', '300-600'];
    const given = await readFlags(program, [...own, ...storage, ...quickly, ...flags], {}, '0');
    if (typeof given === 'string') throw new Error(`unexpected help or version output: ${given}`);
    const logger = (level: string, message: string): void => void this.log.push(`${id} ${level} ${message}`);
    const server = await startServer({ ...readOptions(given), version: '0', logger, onFatal: () => {} });
    this.#running.set(id, server);
  }

  async ready(): Promise<void> {
    const statuses = [...this.#running.values()];
    await until(() => statuses.every((server) => server.status().leaderId !== undefined), 'a leader');
  }

  async close(): Promise<void> {
    await Promise.all([...this.#running.values()].map(async (server) => server.close()));
  }
}

interface Load {
  /** Resolves once some writes that started after this call have completed. */
  progress(): Promise<void>;
  /** Resolves with the errors of all writes. */
  stop(): Promise<readonly string[]>;
}

/** Writes continuously until `stop` is called. */
function load(client: KvClient): Load {
  const errors: string[] = [];
  const callers = 4;
  let isStopped = false;
  let writes = 0;
  const ended = Array.from({ length: callers }, async (_, caller) => {
    for (; !isStopped; writes++) {
      await client.set(`key-${caller}`, String(writes)).catch((error: unknown) => void errors.push(String(error)));
      await sleep(1);
    }
  });
  return {
    async progress() {
      // Each caller may already have one write in flight.
      const enough = writes + 2 * callers;
      await until(() => writes >= enough, 'writes are done');
    },
    async stop() {
      isStopped = true;
      await Promise.all(ended);
      client.close();
      return errors;
    },
  };
}

describe.each(['tcp', 'grpc'] as const)('a cluster over %s', (kind) => {
  let directory: string;
  let cluster: Cluster;

  beforeEach(async () => {
    directory = temporaryDirectory();
    cluster = new Cluster(kind, directory, await freeBasePort());
    await cluster.makeCertificates();
  });
  afterEach(async () => {
    await cluster.close();
  });

  async function client(isSecure: boolean): Promise<KvClient> {
    const named = (name: string): { name: string; path: string } => ({ name, path: cluster.file(name) });
    const files = { ca: named('ca.pem'), cert: named('client.pem'), key: named('client.key') };
    const options = isSecure ? { tls: await openTlsFiles(files) } : {};
    const connector = kind === 'tcp' ? tcpConnector(options) : grpcConnector(options);
    return new KvClient({ peers: cluster.addresses, connector, timeoutMs: 20_000 });
  }

  test('migrates to TLS one node at a time without a failed request', async () => {
    await Promise.all(ids.map(async (id) => cluster.start(id, [])));
    const plain = load(await client(false));
    for (const id of ids) {
      await cluster.start(id, [...cluster.tls(`node-${id}`), '--tls-optional']);
      await cluster.ready();
      await plain.progress();
    }
    const secure = load(await client(true));
    await secure.progress();
    const before = await plain.stop();
    cluster.log.length = 0;
    for (const id of ids) {
      await cluster.start(id, cluster.tls(`node-${id}`));
      await cluster.ready();
      await secure.progress();
    }
    expect([...before, ...(await secure.stop())]).toEqual([]);
    // All plaintext connections were gone before the last step.
    expect(cluster.log.filter((line) => line.includes('accepted a connection without TLS'))).toEqual([]);

    const late = await client(false);
    await expect(late.set('key', 'value', { timeoutMs: 300 })).rejects.toThrow(/timed out after 300 ms/);
    // The client may time out before a server has read its first bytes.
    const refusal = /warn refused a connection .*: it is not using TLS/;
    await until(() => cluster.log.some((line) => refusal.test(line)), String(refusal));
    late.close();
  });

  test('rotates certificates under load without a failed request', async () => {
    await Promise.all(ids.map(async (id) => cluster.start(id, cluster.tls(`node-${id}`))));
    const writers = load(await client(true));
    await cluster.ready();
    const old = await readFile(cluster.file('node-1.pem'), 'utf8');
    await Promise.all(ids.flatMap((id) => ['pem', 'key'].map(async (end) => rm(cluster.file(`node-${id}.${end}`)))));
    await cluster.makeCertificates();
    const isRead = (id: string): boolean =>
      cluster.log.some((line) => line.startsWith(`${id} info reloaded TLS certificates`));
    await until(() => ids.every(isRead), 'the new certificates are read');
    const present = await presented(cluster.addresses[0] ?? '');
    await writers.progress();
    expect(await writers.stop()).toEqual([]);
    expect(present).toBe(await readFile(cluster.file('node-1.pem'), 'utf8'));
    expect(present).not.toBe(old);
    expect(cluster.log.filter((line) => line.includes('lost the connection'))).toEqual([]);
  });

  /** Returns the certificate that a server presents to a new connection, as PEM. */
  async function presented(address: string): Promise<string> {
    const [host, port] = address.split(':');
    const [ca, cert, key] = await Promise.all(
      ['ca.pem', 'client.pem', 'client.key'].map(async (name) => readFile(cluster.file(name))),
    );
    const socket = connect({ host, port: Number(port), ca, cert, key, ALPNProtocols: ['h2'] });
    await new Promise((resolve, reject) => socket.once('secureConnect', resolve).once('error', reject));
    const text = socket.getPeerX509Certificate()?.toString() ?? '';
    socket.destroy();
    return text;
  }
});
