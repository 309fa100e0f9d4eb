import type { NodeId, Role } from '@raft/core';
import { EventQueue } from '../../../../packages/testkit/src/simulator/shared/event-queue.js';
import type { Rng } from '../../../../packages/testkit/src/simulator/shared/rng.js';
import { digest } from '../../../../packages/testkit/src/simulator/shared/trace.js';
import type { Trace } from '../../../../packages/testkit/src/simulator/shared/trace.js';
import { must, Violation } from '../../../../packages/testkit/src/simulator/shared/violation.js';
import type { OperatorProfile } from '../profile.js';
import { Network } from './network.js';
import { Server } from './server.js';

const POLL_MS = 100;
/** The time for an election, including the detection of a leader that has lost power. */
export const RECOVERY_MS = 30_000;

/** The servers and the network of one run, with its clock, log and counters. */
export class World {
  readonly agenda: EventQueue = new EventQueue();
  readonly counts: Record<string, number> = {};
  readonly profile: OperatorProfile;
  readonly network: Network;
  /** The members, and the nodes that are about to join or have just been removed. */
  readonly servers: Map<NodeId, Server> = new Map();
  /** Removed servers, which are down and still have their data. */
  readonly retired: Server[] = [];
  /** How often a node has gained or lost leadership. */
  leadershipEvents = 0;
  violation: Error | undefined;
  readonly #rng: Rng;
  readonly #trace: Trace;
  /** The servers that consider themselves leader, in the order of their elections. */
  #leaders: Server[] = [];
  #ids = 0;

  constructor(profile: OperatorProfile, rng: Rng, trace: Trace) {
    this.profile = profile;
    this.network = new Network(this.agenda, rng.fork(), profile);
    this.#rng = rng;
    this.#trace = trace;
  }

  get leader(): Server | undefined {
    return this.#leaders.findLast(({ isUp }) => isUp);
  }

  /** Sets up a joining node with an empty disk, without starting it. */
  createServer(id: NodeId = String(++this.#ids)): Server {
    const server = new Server(id, this, this.#rng.fork());
    this.servers.set(id, server);
    return server;
  }

  async retire(server: Server): Promise<void> {
    await server.stop();
    if (this.servers.delete(server.id)) this.retired.push(server);
  }

  roleChanged(server: Server, role: Role): void {
    if (this.#leaders.includes(server) === (role === 'leader')) return;
    this.leadershipEvents++;
    this.#leaders = role === 'leader' ? [...this.#leaders, server] : this.#leaders.filter((one) => one !== server);
  }

  count(name: string): void {
    this.counts[name] = (this.counts[name] ?? 0) + 1;
  }

  note(text: string): void {
    this.#trace.fact(this.agenda.now * 1000, digest(text));
    this.#trace.note(this.agenda.now, () => text);
  }

  violated(error: unknown): void {
    this.violation ??= error instanceof Error ? error : new Error(String(error));
  }

  /** Like `must`, for callbacks in which the product would catch the error. */
  check(condition: boolean, message: string): void {
    if (!condition) this.violated(new Violation(message));
  }

  sleep(ms: number): Promise<void> {
    return new Promise((resolve) => this.agenda.after(ms, resolve));
  }

  /** Polls until `obstacle` returns undefined, and fails the run with the last obstacle if that takes too long. */
  async waitFor(what: string, timeoutMs: number, obstacle: () => string | undefined): Promise<void> {
    const deadline = this.agenda.now + timeoutMs;
    for (let reason = obstacle(); reason !== undefined; reason = obstacle()) {
      must(this.agenda.now < deadline, () => `waited ${timeoutMs} ms for ${what}: ${reason}`);
      await this.sleep(POLL_MS);
    }
  }

  async waitForLeader(): Promise<Server> {
    await this.waitFor('an election', RECOVERY_MS, () => (this.leader ? undefined : 'there is no leader'));
    return this.leader!;
  }

  /** Returns one line per server, for the log of a failed run. */
  describe(): string[] {
    return [...this.servers.values()].map(({ id, address, status }) => {
      if (status === undefined) return `${id} at ${address} is down`;
      const { role, term, appliedIndex, commitIndex, lastIndex, awaitsReadmission, membership } = status;
      const state = { term, appliedIndex, commitIndex, lastIndex, awaitsReadmission, membership };
      return `${id} at ${address} is a ${role}: ${JSON.stringify(state)}`;
    });
  }
}
