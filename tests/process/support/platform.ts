import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { randomInt } from 'node:crypto';
import dns from 'node:dns';
import { once } from 'node:events';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { connectCluster } from '@raft/embedded';
import type { JoinOptions } from '@raft/embedded';
import type { KvClient } from '@raft/kv';
import { expect, onTestFailed, onTestFinished, vi } from 'vitest';
import type { TestContext } from 'vitest';
import { root } from '../../repo/files.js';
import { startDnsServer } from '../../support/dns-server.js';
import type { DnsServer } from '../../support/dns-server.js';
import { until } from '../../support/until.js';
import { slowMachineEvents } from './slow-machine.js';

/** A line that deployed-app.mjs prints. */
export type AppEvent = { readonly at: number; readonly host: string } & (
  | { readonly type: 'log'; readonly level: string; readonly message: string; readonly event?: string }
  | { readonly type: 'status'; readonly id: string; readonly voters: string[]; readonly outgoing: string[] }
  | { readonly type: 'ready'; readonly id: string }
  | { readonly type: 'run'; readonly second: number }
  | { readonly type: 'recorded'; readonly second: number }
  | { readonly type: 'incremented'; readonly value: number }
  | { readonly type: 'wrote'; readonly ms: number }
);
type EventOf<Type> = Extract<AppEvent, { type: Type }>;

export interface Instance {
  readonly host: string;
  /** The node id, once the instance is ready. */
  id?: string;
  status?: EventOf<'status'>;
  /** Resolves when the process has exited, which after SIGTERM must be with code 0. */
  stop(signal?: 'SIGTERM' | 'SIGKILL'): Promise<void>;
}

export const port = 22_042;
export const discover: string = `app.test:${port}`;
const token = 'a-client-token-for-tests';

/** Runs processes as a container platform does: each has its own IP address, and one DNS name lists those that exist. */
export class Platform {
  readonly instances: Instance[] = [];
  readonly #events: AppEvent[] = [];
  readonly #dns: DnsServer;
  readonly #subnet = `127.${randomInt(1, 255)}.${randomInt(256)}`;
  readonly #kills: (() => void)[] = [];
  #hosts = 0;

  private constructor(server: DnsServer) {
    this.#dns = server;
  }

  static async create({ skip, task }: TestContext): Promise<Platform> {
    if (process.platform !== 'linux') skip('needs all of 127.0.0.0/8');
    const server = await startDnsServer();
    const platform = new Platform(server);
    const usualServers = dns.getServers();
    dns.setServers([server.address]);
    onTestFinished(() => {
      for (const kill of platform.#kills) kill();
      dns.setServers(usualServers);
      server.close();
    });
    onTestFailed(() => {
      const file = join(root, 'reports', `${task.name.replaceAll(/\W+/g, '-')}.log`);
      const lines = platform.events('log').toSorted((a, b) => a.at - b.at);
      mkdirSync(join(root, 'reports'), { recursive: true });
      writeFileSync(file, lines.map(({ at, host, level, message }) => `${at} ${host} ${level} ${message}\n`).join(''));
      console.error(`the instances' log is in ${file}`);
    });
    return platform;
  }

  newHost(): string {
    return `${this.#subnet}.${++this.#hosts}`;
  }

  events<Type extends AppEvent['type']>(type: Type): EventOf<Type>[] {
    return this.#events.filter((event): event is EventOf<Type> => event.type === type);
  }

  /** The errors and warnings since `from`, except those that say only that the test's machine is busy. */
  problems(from: number): EventOf<'log'>[] {
    return this.events('log').filter(
      ({ at, level, event }) =>
        at >= from && (level === 'error' || (level === 'warn' && !slowMachineEvents.has(event))),
    );
  }

  /** The duration of the slowest write that has completed since `from`. */
  longestPauseMs(from: number): number {
    return Math.round(Math.max(...this.events('wrote').map(({ at, ms }) => (at >= from ? ms : 0))));
  }

  /** Adds a line to the log. */
  note(message: string): void {
    this.#events.push({ type: 'log', at: Date.now(), host: 'test', level: 'info', message });
  }

  /** Resolves when the instance is ready. */
  async start(given: JoinOptions, host: string = this.newHost()): Promise<Instance> {
    const secrets = { clusterToken: 'a-cluster-token-for-tests', clientTokens: { write: token } };
    const options = { ...given, ...secrets, listen: `${host}:${port}` };
    const args = [
      join(import.meta.dirname, 'deployed-app.mjs'),
      JSON.stringify({ nameServer: this.#dns.address, options }),
    ];
    const child = spawn(process.execPath, args, { stdio: ['pipe', 'pipe', 'inherit'] });
    this.#kills.push(() => child.kill('SIGKILL'));
    const exit = once(child, 'close');
    const instance: Instance = {
      host,
      stop: async (signal = 'SIGTERM') => {
        this.note(`${signal} to ${host}`);
        child.kill(signal);
        expect(await exit).toEqual(signal === 'SIGTERM' ? [0, null] : [null, signal]);
        this.instances.splice(this.instances.indexOf(instance), 1);
        this.#publish();
      },
    };
    createInterface(child.stdout).on('line', (line) => {
      const event = { ...JSON.parse(line), host } as AppEvent;
      if (event.type === 'ready') instance.id = event.id;
      if (event.type === 'status') instance.status = event;
      else this.#events.push(event);
    });
    this.instances.push(instance);
    this.#publish();
    await until(() => instance.id !== undefined, `${host} is ready`);
    return instance;
  }

  /** Waits until every instance sees three running voters, or as many as there can be, and has written since. */
  async settle(): Promise<void> {
    const ids = this.instances.map(({ id }) => id);
    const isSettled = ({ status }: Instance): boolean =>
      // A joint configuration still needs a majority of the old voters.
      status?.outgoing.length === 0 &&
      status.voters.every((id) => ids.includes(id)) &&
      (ids.length < 3 || status.voters.length === 3);
    await until(() => this.instances.every(isSettled), 'the voters have settled');
    const since = Date.now();
    const hasWritten = ({ host }: Instance): boolean =>
      this.events('wrote').some((each) => each.host === host && each.at > since);
    await until(() => this.instances.every(hasWritten), 'every instance has written');
  }

  /** Waits until the job of every second so far has run. A killed instance may hold one up until its lock expires. */
  async jobsHaveRun(): Promise<void> {
    // An instance that has just started begins with the next second.
    const now = Math.ceil(Date.now() / 1000);
    const missed = (): number[] => {
      const seconds = new Set(this.events('run').map(({ second }) => second));
      const first = Math.min(now, ...seconds);
      return Array.from({ length: now - first + 1 }, (_, index) => first + index).filter((each) => !seconds.has(each));
    };
    await vi.waitFor(() => assert.deepEqual(missed(), [], `missed the jobs of ${missed().join(', ')}`));
  }

  /** A client in the test's process, which finds the cluster through DNS. */
  async connect(): Promise<KvClient> {
    const { kv } = await connectCluster({ discover, token, timeoutMs: 60_000, logger() {} });
    onTestFinished(() => kv.close());
    return kv;
  }

  #publish(): void {
    this.#dns.names.set(
      'app.test',
      this.instances.map(({ host }) => host),
    );
  }
}

export async function readCounter(kv: KvClient): Promise<number> {
  return Number(new TextDecoder().decode((await kv.get('counter'))?.value));
}

/** Checks that no two instances wrote the same value, and that at most `unacknowledged` writes went unreported. */
export function expectNoLostIncrement(platform: Platform, unacknowledged: number = 0): void {
  const values = platform.events('incremented').map(({ value }) => value);
  expect(values.length).toBeGreaterThan(0);
  expect(values.filter((value, index) => values.indexOf(value) !== index)).toEqual([]);
  expect(Math.max(...values) - values.length).toBeLessThanOrEqual(unacknowledged);
}

/** Checks that no job ran twice, unless its first run was interrupted on one of the `killed` hosts. */
export function expectNoDuplicateRun(platform: Platform, killed: readonly string[] = []): void {
  const recorded = new Set(platform.events('recorded').map(({ host, second }) => `${host} ${second}`));
  const runs = platform
    .events('run')
    .filter(({ host, second }) => !killed.includes(host) || recorded.has(`${host} ${second}`));
  const seconds = runs.map(({ second }) => second);
  expect(seconds.length).toBeGreaterThan(0);
  expect(seconds.filter((second, index) => seconds.indexOf(second) !== index)).toEqual([]);
}
