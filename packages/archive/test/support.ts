import { cpSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type Logger, silent, startNode, type StartNodeOptions, systemClock } from '@raft/core';
import { type ClusterClient, connect, nodeService } from '@raft/service';
import type { RowLogClient } from '@raft/service/internal';
import { fileStorage } from '@raft/storage-file';
import { type MemoryNetwork, memoryNetwork } from '@raft/transport-memory';
import { expect, onTestFinished, vi } from 'vitest';
import { memoryDirectory } from '../../../tests/support/memory-directory.js';
import { until } from '../../../tests/support/until.js';
import {
  archive,
  type ArchiveOptions,
  type ChangeEvent,
  type ChangesOptions,
  readChanges,
  readRows,
  type RowsOptions,
  type RowsSource,
} from '../src/index.js';
import { shop } from './shop.js';

export const invalid = { code: 'RAFT_INVALID_ARGUMENT' };
export const gone = { code: 'RAFT_HISTORY_GONE' };
export const changed = { code: 'RAFT_HISTORY_CHANGED' };
export const DAY_MS = 86_400_000;
const patient = { timeoutMs: 60_000 };

export type Client = ClusterClient & RowLogClient;
type Node = Awaited<ReturnType<typeof startShop>>;
type NodeOptions = Omit<Partial<StartNodeOptions<never, never, never, never>>, 'stateMachine' | 'service'> & {
  /** Any version of the shop. */
  readonly stateMachine?: () => unknown;
  readonly service?: typeof nodeService;
};
type Call = Parameters<Node['propose']>[0];

const startShop = (options: object) =>
  startNode({
    stateMachine: shop,
    service: nodeService,
    ...(options as Pick<Required<NodeOptions>, 'id' | 'storage' | 'transport'>),
  });

/** A cluster of the shop, a client, and a directory for its archive. Everything is closed when the test ends. */
export class World {
  readonly root: string = memoryDirectory();
  readonly directory: string = join(this.root, 'archive');
  readonly network: MemoryNetwork = memoryNetwork();
  readonly nodes = new Map<string, Node>();
  /** The `event` of each line that an archiver has logged. */
  readonly logged: unknown[] = [];
  /** How far the cluster's clock is ahead. It does not depend on `Date.now`, which is the archiver's clock. */
  aheadMs = 0;
  /** By node, in addition to `aheadMs`. */
  readonly aheadMsOf = new Map<string, number>();
  /** Stops the cluster's clock at this time. */
  frozenAt: number | undefined;
  client!: Client;
  readonly #ids: readonly string[];
  readonly #options: NodeOptions;
  readonly #epoch = Date.now() - performance.now();
  readonly #logger: Logger = (_level, _message, fields) => void this.logged.push(fields?.['event']);

  private constructor(size: number, options: NodeOptions) {
    this.#ids = Array.from({ length: size }, (_, at) => String(at + 1));
    this.#options = options;
    onTestFinished(() => this.stop());
  }

  static async start(options: NodeOptions = {}, size = 1): Promise<World> {
    const world = new World(size, options);
    await world.start();
    world.client = world.connect();
    return world;
  }

  get node(): Node {
    return [...this.nodes.values()].find((node) => node.status().role === 'leader') ?? expect.unreachable('no leader');
  }

  connect(options: { readonly token?: string; readonly timeoutMs?: number } = {}): Client {
    const connector = this.network.connector();
    const client = connect({ peers: this.#ids, connector, stateMachine: shop, ...patient, ...options });
    onTestFinished(() => client.close());
    return client as typeof client & RowLogClient;
  }

  async start(options: NodeOptions = {}): Promise<void> {
    const bootstrap = Object.fromEntries(this.#ids.map((id) => [id, id]));
    const { transport } = this.network;
    // A sole voter cannot lose an election, and its start takes a few timeouts.
    const timing = this.#ids.length === 1 && { heartbeatIntervalMs: 5, electionTimeoutMs: { min: 10, max: 11 } };
    for (const id of this.#ids) {
      const clock = { ...systemClock(), wallNow: () => this.#wallNow() + (this.aheadMsOf.get(id) ?? 0) };
      const storage = fileStorage({ directory: join(this.root, 'data', id) });
      this.nodes.set(
        id,
        await startShop({
          id,
          bootstrap,
          logger: silent,
          ...timing,
          clock,
          storage,
          transport,
          ...this.#options,
          ...options,
        }),
      );
    }
    await vi.waitFor(() => this.node, { interval: 2 });
  }

  async stop(): Promise<void> {
    await Promise.all([...this.nodes.values()].map((node) => node.stop()));
    this.nodes.clear();
  }

  async restart(options: NodeOptions = {}): Promise<void> {
    await this.stop();
    await this.start(options);
  }

  /** Restarts with a definition, and waits until the cluster has switched to its version. */
  async deploy(stateMachine: () => unknown, version: number, options: NodeOptions = {}): Promise<void> {
    await this.restart({ stateMachine, ...options });
    await until(() => this.node.status().stateMachineVersion?.active === version, `version ${version}`);
  }

  /** Replaces the cluster with a new one. */
  async replace(options: NodeOptions = {}): Promise<void> {
    await this.stop();
    rmSync(join(this.root, 'data'), { recursive: true });
    await this.start(options);
    this.client = this.connect();
  }

  /** Restarts the cluster. The result restarts it again, from a copy of the disks as they are now. */
  async copyDisks(): Promise<() => Promise<void>> {
    const [data, copy] = [join(this.root, 'data'), join(this.root, 'copy')];
    await this.stop();
    cpSync(data, copy, { recursive: true });
    await this.start();
    return async () => {
      await this.stop();
      rmSync(data, { recursive: true });
      cpSync(copy, data, { recursive: true });
      await this.start();
    };
  }

  /** Resolves with the call's log index. It uses no session, whose entries would shift the indexes that tests compare. */
  async call(...call: Call): Promise<number> {
    await this.node.propose(call, { ...patient, retry: false });
    return this.node.status().appliedIndex;
  }

  /** Returns a time after all earlier calls and before all later ones. */
  moment(): Date {
    this.aheadMs += 10;
    const moment = new Date(this.#wallNow());
    this.aheadMs += 10;
    return moment;
  }

  sync(options: ArchiveOptions = {}, client: ClusterClient = this.client): Promise<void> {
    return archive(client, this.directory, { once: true, logger: this.#logger, ...options });
  }

  /** Catches up, and takes a backup. */
  backUp(options: ArchiveOptions = {}): Promise<void> {
    return this.sync({ backupEveryMs: 0, ...options });
  }

  /** Starts an archiver that keeps running. */
  run(
    options: ArchiveOptions = {},
    client: ClusterClient = this.client,
  ): { stop(): Promise<void>; done: Promise<void> } {
    const stopped = new AbortController();
    const done = this.sync({ once: false, signal: stopped.signal, ...options }, client);
    const ended = done.catch(() => 'the test checks `done`');
    onTestFinished(async () => void (stopped.abort(), await ended));
    return { done, stop: () => (stopped.abort(), done) };
  }

  /** Runs an archiver without `once`, for a test that expects a final error. It resolves if the archiver retries or takes a backup. */
  runBriefly(client: ClusterClient = this.client): Promise<void> {
    const stopped = new AbortController();
    return this.sync({ once: false, signal: stopped.signal, logger: () => stopped.abort() }, client);
  }

  untilLogged(event: string, count = 1): Promise<void> {
    const check = (): void => expect(this.logged.filter((each) => each === event).length).toBeGreaterThanOrEqual(count);
    return vi.waitFor(check, { interval: 5 });
  }

  events(options: ChangesOptions = {}): Promise<ChangeEvent[]> {
    return collect(readChanges(this.directory, options));
  }

  /** The feed, as the result of {@link describeEvent}. */
  async feed(options: ChangesOptions = {}): Promise<string[]> {
    return (await this.events(options)).map(describeEvent);
  }

  prices(options: RowsOptions = {}): Promise<Record<string, unknown>> {
    return pricesOf(this.directory, options);
  }

  /** The paths of the archive's files of one kind, oldest first. */
  files(kind: 'log' | 'backup'): string[] {
    const names = readdirSync(this.directory).filter((name) => name.endsWith(`.${kind}`));
    return names.sort().map((name) => join(this.directory, name));
  }

  /** The archive's files that contain `text`. */
  filesWith(text: string): string[] {
    const entries = readdirSync(this.directory, { withFileTypes: true }).filter((entry) => entry.isFile());
    return entries.map(({ name }) => join(this.directory, name)).filter((path) => readFileSync(path).includes(text));
  }

  #wallNow(): number {
    return this.frozenAt ?? Math.floor(this.#epoch + performance.now() + this.aheadMs);
  }
}

/** A cluster with the order `a` at price 1, and its archive. */
export async function archivedWorld(options: NodeOptions = {}, size = 1): Promise<World> {
  const world = await World.start(options, size);
  await world.call('put', 'a', 1);
  await world.sync();
  return world;
}

/** Sets the archiver's clock ahead, until the test ends. */
export function skewLocalClock(): (aheadMs: number) => void {
  const now = Date.now;
  const spy = vi.spyOn(Date, 'now');
  onTestFinished(() => spy.mockRestore());
  return (aheadMs) => void spy.mockImplementation(() => now() + aheadMs);
}

export async function collect<Item>(items: AsyncIterable<Item>): Promise<Item[]> {
  const all: Item[] = [];
  for await (const item of items) all.push(item);
  return all;
}

export async function pricesOf(source: RowsSource, options: RowsOptions = {}): Promise<Record<string, unknown>> {
  return Object.fromEntries((await collect(readRows(source, options))).map(({ key, row }) => [key, row['price']]));
}

/** For example, `call a:1>2 b:->3` has changed the price of `a` from 1 to 2, and has created `b`. */
export function describeEvent({ cause, changes }: ChangeEvent): string {
  const priceOf = (row: Record<string, unknown> | undefined): string => JSON.stringify(row?.['price']) ?? '-';
  return [cause, ...changes.map(({ after, before, key }) => `${key}:${priceOf(before)}>${priceOf(after)}`)].join(' ');
}

/** Collects the events of a following consumer, until the test ends. */
export function follow(directory: string, options: ChangesOptions = {}): string[] {
  const [seen, stopped] = [[] as string[], new AbortController()];
  const done = (async () => {
    for await (const event of readChanges(directory, { ...options, follow: true, signal: stopped.signal }))
      seen.push(describeEvent(event));
  })().catch((error: unknown) => void seen.push(String(error)));
  onTestFinished(() => (stopped.abort(), done));
  return seen;
}

/** A client with some of the archiver's requests replaced. */
export function intercept(client: Client, requests: Partial<Pick<Client, 'backup' | 'readRowLog'>>): ClusterClient {
  const [backup, members, readRowLog] = [
    client.backup.bind(client),
    client.members.bind(client),
    client.readRowLog.bind(client),
  ];
  return { backup, members, readRowLog, ...requests } as Client;
}

/** Flips a bit in the first occurrence of `text`, or in the middle of the file. */
export function flipBit(path: string, text?: string): void {
  const bytes = readFileSync(path);
  const at = text === undefined ? bytes.length >> 1 : bytes.indexOf(text);
  expect(at).toBeGreaterThan(0);
  bytes[at]! ^= 1;
  writeFileSync(path, bytes);
}
