import { TimeoutError } from '@raft/core';
import { KvClient } from '@raft/kv';
import { connect } from '@raft/service';
import type { Client, ClientOptions } from '@raft/service';
import { describeOpenFile, openTlsFiles } from '@raft/cli/internal';
import { maxBatchEntries } from '../backup/batches.js';
import type { GivenOptions } from '../flags/options.js';
import type { Request } from '../flags/request.js';
import { tokenReloader } from '../flags/token.js';
import { Attempts } from './attempts.js';
import { findCluster, localCandidates, withCertificates } from './local-clusters.js';
import { connectorFor } from './transports.js';
import type { Cluster } from './transports.js';

export type AppClient = Client<Uint8Array, Uint8Array | undefined, Uint8Array, Uint8Array | undefined>;

export interface Connection {
  readonly client: KvClient;
  /** Returns the client of the application's state machine. */
  readonly app: () => AppClient;
  readonly cluster: Cluster;
  readonly attempts: Attempts;
}

export interface ConnectOptions {
  readonly request: Request;
  readonly sessions: boolean;
  readonly given: GivenOptions;
  readonly token: string | undefined;
  /** The working directory, in which `raft-cluster` may have left its state. */
  readonly directory: string;
  /** Prints a human-readable notice. */
  note(text: string): void;
}

/** Caches one cluster connection and reuses it for commands with the same connection options. */
export class Connections {
  #current: (Connection & { readonly key: string; stopReloading(): void }) | undefined;
  #app: AppClient | undefined;

  async open(options: ConnectOptions): Promise<Connection> {
    const { request, sessions, given, token, note } = options;
    // A benchmark may have as many calls in flight as it has callers.
    const maxInFlight = request.command === 'bench' ? request.clients : maxBatchEntries;
    const key = JSON.stringify({ ...given, output: undefined, encoding: undefined, sessions, maxInFlight });
    if (this.#current?.key === key) return this.#current;
    await this.close();
    const cluster = await clusterFor(options);
    const attempts = new Attempts(cluster, await connectorFor(cluster));
    const common: ClientOptions = {
      peers: cluster.addresses,
      // The client calls `reloadToken` when a server rejects the token.
      connector: Object.assign(attempts, { reloadToken: tokenReloader(given.tokenFile, note) }),
      token,
      // Pass only an explicit timeout, because the client extends only its default timeout.
      timeoutMs: given.isTimeoutGiven ? given.timeoutMs : undefined,
      logger: (_level, text) => note(text),
    };
    const client = new KvClient({
      ...common,
      // The servers check their own limits.
      maxKeyBytes: 2 ** 16,
      maxValueBytes: 2 ** 21,
      maxInFlight,
      sessions,
    });
    const app = (): AppClient => (this.#app ??= connect({ ...common, stateMachine: {} }));
    // A watch may outlive its certificate.
    const stopReloading = cluster.tls?.watch((level, text) => void (level !== 'info' && note(text))) ?? (() => {});
    this.#current = { key, client, app, cluster, attempts, stopReloading };
    return this.#current;
  }

  /** Aborts in-flight calls immediately. The next command opens a new connection. */
  abort(): void {
    this.#current?.client.close();
    this.#app?.close();
    this.#forget();
  }

  async close(): Promise<void> {
    const clients = [this.#current?.client, this.#app];
    this.#forget();
    await Promise.all(clients.map(async (client) => client?.[Symbol.asyncDispose]()));
  }

  #forget(): void {
    this.#app = undefined;
    this.#current?.stopReloading();
    this.#current = undefined;
  }
}

async function clusterFor({ request, given, directory, note }: ConnectOptions): Promise<Cluster> {
  const openFile = given.tokenFile && describeOpenFile(given.tokenFile);
  if (openFile !== undefined) note(openFile);
  const { addresses, transport, timeoutMs, certificates } = given;
  const tls = certificates && (await openTlsFiles(certificates));
  for (const risk of tls?.describeRisks() ?? []) note(risk);
  if (addresses !== undefined) return { addresses, transport: transport ?? 'grpc', tls };
  const candidates = await withCertificates(localCandidates(directory), tls);
  // `status` shows the current state and does not wait for a cluster to start.
  if (request.command !== 'status') return findCluster({ candidates, transport, timeoutMs, note });
  const found = await findCluster({ candidates, transport, timeoutMs: 0, note }).catch((error: unknown) => {
    if (error instanceof TimeoutError) return undefined;
    throw error;
  });
  const [first = { addresses: [], transport: 'grpc' as const, tls }] = candidates;
  return found ?? { addresses: first.addresses, transport: transport ?? first.transport, tls: first.tls };
}
