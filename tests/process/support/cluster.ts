import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Connector } from '@raft/core';
import { grpcConnector } from '@raft/transport-grpc';
import { tcpConnector } from '@raft/transport-tcp';
import { start } from './programs.js';
import type { RunningProgram } from './programs.js';

export const connectors: Readonly<Record<'tcp' | 'grpc', () => Connector>> = { tcp: tcpConnector, grpc: grpcConnector };

export interface ClusterOptions {
  readonly transport: 'tcp' | 'grpc';
  readonly storage: 'inmemory' | 'simplefile' | 'level';
  /** Holds the nodes' data. */
  readonly directory: string;
  /** The first of ten free ports. Ten more are free starting at `basePort + 100`. */
  readonly basePort: number;
  readonly size?: number;
  readonly flags?: readonly string[];
  /** The token for status requests, if the servers require one. */
  readonly token?: string;
}

/** The subset of `/status` that tests use. */
export interface Status {
  readonly id: string;
  readonly clusterUuid?: string;
  readonly role: string;
  readonly term: number;
  readonly leaderId: string | null;
  readonly commitIndex: number;
  readonly appliedIndex: number;
  readonly lastIndex: number;
  readonly snapshotIndex: number;
  readonly membership: { readonly index: number };
}

/** Server processes that a test can start, kill and restart by node ID. Node IDs are 1 to 9. */
export class ServerCluster {
  /** The founding members. Any other node starts empty, and waits to be added to the cluster. */
  readonly ids: readonly string[];
  readonly addresses: readonly string[];
  readonly peers: Readonly<Record<string, string>>;
  readonly #options: ClusterOptions;
  readonly #running = new Map<string, RunningProgram>();
  readonly #started: RunningProgram[] = [];

  constructor(options: ClusterOptions) {
    this.#options = options;
    this.ids = Array.from({ length: options.size ?? 3 }, (_, at) => String(at + 1));
    this.addresses = this.ids.map((id) => this.address(id));
    this.peers = Object.fromEntries(this.ids.map((id) => [id, this.address(id)]));
  }

  address(id: string): string {
    return `127.0.0.1:${this.#options.basePort + Number(id) - 1}`;
  }

  pid(id: string): number {
    return this.#running.get(id)?.pid ?? 0;
  }

  /** Starts a node. `root` selects the checkout to run the server from, and defaults to this one. */
  start(id: string, root?: string, ownFlags: readonly string[] = []): RunningProgram {
    const { transport, storage, directory, flags = [] } = this.#options;
    if (this.#running.has(id)) throw new Error(`node ${id} is already running`);
    const peers = this.ids.map((id, at) => `${id}=${this.addresses[at]}`).join(',');
    const membership = this.ids.includes(id) ? ['--peers', peers] : ['--join', '--listen', this.address(id)];
    const place = ['--id', id, ...membership, '--transport', transport, '--http', this.#http(id)];
    const data = storage === 'inmemory' ? [] : ['--data', join(directory, id)];
    const args = [...place, '--storage', storage, ...data, '--stop-on-stdin-end', ...flags, ...ownFlags];
    const program = start('server', args, root === undefined ? {} : { root });
    this.#running.set(id, program);
    this.#started.push(program);
    return program;
  }

  /** The `replicas_differ` log lines of all processes, including those that have exited. */
  differences(): string[] {
    return this.#started.flatMap((program) => program.output().match(/^.*replicas_differ.*/gm) ?? []);
  }

  startAll(): void {
    for (const id of this.ids) this.start(id);
  }

  /** Kills a node with SIGKILL and waits for it to exit. */
  async kill(id: string): Promise<void> {
    const program = this.#running.get(id);
    program?.kill('SIGKILL');
    await program?.ended;
    this.#running.delete(id);
  }

  /** Stops a node gracefully. */
  async stop(id: string): Promise<void> {
    const program = this.#running.get(id);
    program?.kill('SIGTERM');
    await program?.ended;
    this.#running.delete(id);
  }

  /** Kills a node and deletes its data. */
  async wipe(id: string): Promise<void> {
    await this.kill(id);
    await rm(join(this.#options.directory, id), { recursive: true, force: true });
  }

  /** Suspends a node's process until `continue` is called. */
  pause(id: string): void {
    this.#running.get(id)?.kill('SIGSTOP');
  }

  continue(id: string): void {
    this.#running.get(id)?.kill('SIGCONT');
  }

  async killAll(): Promise<void> {
    await Promise.all([...this.#running.keys()].map(async (id) => this.kill(id)));
  }

  /** Returns undefined if the node does not respond. */
  async status(id: string, timeoutMs = 60_000): Promise<Status | undefined> {
    try {
      const { token } = this.#options;
      const headers: Record<string, string> = token === undefined ? {} : { authorization: `Bearer ${token}` };
      const response = await fetch(`http://${this.#http(id)}/status`, {
        headers,
        signal: AbortSignal.timeout(timeoutMs),
      });
      return (await response.json()) as Status;
    } catch {
      return undefined;
    }
  }

  /** Waits until a majority of the founding members agrees on a leader. */
  async leader(timeoutMs = 60_000): Promise<string> {
    return this.eventually('no leader', timeoutMs, (all) => {
      const votes = (id: string): number => all.filter(({ leaderId }) => leaderId === id).length;
      return this.ids.find((id) => votes(id) * 2 > this.ids.length);
    });
  }

  /** Waits for a leader, and returns the one with the highest term. Unlike `leader`, this works after membership changes. */
  async latestLeader(timeoutMs = 60_000): Promise<string> {
    return this.eventually('no leader', timeoutMs, (all) => {
      const leaders = all.filter(({ role }) => role === 'leader').toSorted((a, b) => b.term - a.term);
      return leaders[0]?.id;
    });
  }

  /** Waits until all nodes are up and have applied the same log. */
  async converged(timeoutMs = 60_000): Promise<number> {
    return this.eventually('not all nodes caught up', timeoutMs, (all) => {
      const [first] = all;
      const same = all.every(
        ({ appliedIndex, lastIndex }) => appliedIndex === first?.lastIndex && lastIndex === appliedIndex,
      );
      return all.length === this.ids.length && same ? first?.appliedIndex : undefined;
    });
  }

  async eventually<T>(what: string, timeoutMs: number, look: (all: Status[]) => T | undefined): Promise<T> {
    const deadline = performance.now() + timeoutMs;
    for (;;) {
      // Do not wait for a paused node. The next round asks again.
      const all = await Promise.all([...this.#running.keys()].map(async (id) => this.status(id, 1000)));
      const known = all.filter((status) => status !== undefined);
      const found = look(known);
      if (found !== undefined) return found;
      if (performance.now() > deadline) {
        const logs = [...this.#running].map(([id, program]) => `--- node ${id}\n${program.output().slice(-2000)}`);
        throw new Error(`${what} within ${timeoutMs} ms: ${JSON.stringify(known)}\n${logs.join('\n')}`);
      }
      await sleep(20);
    }
  }

  #http(id: string): string {
    return `127.0.0.1:${this.#options.basePort + 99 + Number(id)}`;
  }
}
