import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import type { CallOptions, NodeStatus, ProposeOptions } from '@raft/core';
import { CallError, startChild } from '../../../scripts/child.mjs';
import type { Child } from '../../../scripts/child.mjs';

const program = fileURLToPath(new URL('counter-node.mjs', import.meta.url));
const built = fileURLToPath(new URL('../../../packages/core/dist/index.js', import.meta.url));

export interface CounterOptions {
  readonly directory: string;
  readonly basePort: number;
  readonly snapshotThresholdEntries: number;
}

/** Three processes that replicate a counter. Each call is sent to one of them. */
export class CounterCluster {
  readonly ids: readonly string[] = ['1', '2', '3'];
  readonly #options: CounterOptions;
  readonly #members = new Map<string, Child>();

  constructor(options: CounterOptions) {
    if (!existsSync(built)) throw new Error(`${built} does not exist; run "pnpm build", then run the tests again`);
    this.#options = options;
  }

  get running(): string[] {
    return [...this.#members.keys()];
  }

  async start(id: string): Promise<void> {
    const { directory, basePort, snapshotThresholdEntries } = this.#options;
    const peers = Object.fromEntries(this.ids.map((each, at) => [each, `127.0.0.1:${basePort + at}`]));
    const options = { id, peers, directory: join(directory, id), snapshotThresholdEntries };
    const member = startChild(program, [JSON.stringify(options)]);
    member.child.on('exit', () => this.#members.get(id) === member && this.#members.delete(id));
    await member.ready();
    this.#members.set(id, member);
  }

  async kill(id: string): Promise<void> {
    await this.#members.get(id)?.kill();
  }

  async killAll(): Promise<void> {
    await Promise.all(this.running.map((id) => this.kill(id)));
  }

  register(id: string, options: CallOptions): Promise<number> {
    return this.#call(id, 'register', { options }) as Promise<number>;
  }

  propose(id: string, command: string, options: ProposeOptions): Promise<string> {
    return this.#call(id, 'propose', { command, options }) as Promise<string>;
  }

  /** Returns all applied commands in order, using a linearizable read. */
  commands(id: string, options: CallOptions): Promise<string[]> {
    return this.#call(id, 'commands', { options }) as Promise<string[]>;
  }

  status(id: string): Promise<NodeStatus> {
    return this.#call(id, 'status') as Promise<NodeStatus>;
  }

  /** Waits until a node is the leader. */
  async leader(timeoutMs = 60_000): Promise<string> {
    const deadline = performance.now() + timeoutMs;
    for (;;) {
      for (const id of this.running) {
        const role = await this.status(id).then(
          (status) => status.role,
          () => 'unknown',
        );
        if (role === 'leader') return id;
      }
      if (performance.now() > deadline) throw new Error(`no leader within ${timeoutMs} ms`);
      await sleep(20);
    }
  }

  #call(to: string, name: string, argument?: object): Promise<unknown> {
    const member = this.#members.get(to);
    if (member === undefined) return Promise.reject(new CallError('LOST', `process ${to} is not running`));
    return member.call(name, argument);
  }
}
