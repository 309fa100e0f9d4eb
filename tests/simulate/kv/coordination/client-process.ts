import { RaftError } from '@raft/core';
import type { Address } from '@raft/core';
import { KvClient } from '@raft/kv';
import { Process } from '../../../../packages/testkit/src/simulator/shared/process.js';
import type { Rng } from '../../../../packages/testkit/src/simulator/shared/rng.js';
import { messageOf } from '../../../../packages/testkit/src/simulator/shared/violation.js';
import type { NodeMember } from '../../../../packages/testkit/src/simulator/node/cluster/member.js';
import { LOCAL_ADDRESS, SimulatedConnector } from './connector.js';
import type { CoordinationScene } from './scene.js';

/** How much slower than the fastest node a client's clock may run. The client's safety margin must cover it. */
const CLIENT_DRIFT = 0.099;

/** The errors that faults may cause. Any other one fails the run. */
const expectedCodes: ReadonlySet<string> = new Set([
  'RAFT_OVERLOADED',
  'RAFT_TIMEOUT',
  'RAFT_UNKNOWN_OUTCOME',
  'RAFT_ABORTED',
  'RAFT_SESSION_EXPIRED',
  'RAFT_HISTORY_CHANGED',
  'RAFT_STORAGE_FULL',
  'RAFT_COMMAND_VERSION',
  'RAFT_LEASE_LOST',
  'RAFT_LEASE_NOT_FOUND',
]);

export const isExpected = (error: unknown): boolean => error instanceof RaftError && expectedCodes.has(error.code);

/** An application process with a real {@link KvClient}. It may be paused, disconnected or killed. */
export class ClientProcess {
  readonly name: string;
  readonly rng: Rng;
  readonly scene: CoordinationScene;
  readonly kv: KvClient;
  readonly connector: SimulatedConnector;
  /** Resolves when the process has ended. */
  readonly killed: Promise<void>;
  readonly #process: Process;
  /** The only node that an embedded client uses. Undefined for a remote client. */
  readonly #home: NodeMember | undefined;
  readonly #peers: readonly Address[];
  #onKilled!: () => void;
  #names = 0;

  /** `wallNow` replaces the process's wall clock, which is otherwise independent of all other clocks. */
  constructor(name: string, rng: Rng, scene: CoordinationScene, wallNow?: () => number) {
    const { clockDrift, turnDelayMs, features, load, node, voters } = scene.profile;
    this.name = name;
    this.rng = rng;
    this.scene = scene;
    this.killed = new Promise((resolve) => (this.#onKilled = resolve));
    const clockRate = (1 + clockDrift) * rng.pick([1 - CLIENT_DRIFT, 1, 1.1]);
    this.#process = new Process(scene.agenda, rng.fork(), { clockRate, turnDelayMs });
    if (wallNow !== undefined) this.#process.wallNow = wallNow;
    const home = node.forward && rng.chance(0.5) ? rng.pick(scene.members.slice(0, voters.length)) : undefined;
    this.#home = home;
    this.#peers = rng.shuffled(scene.members).map(({ address }) => address);
    this.connector = new SimulatedConnector(scene, this.#process, rng.fork(), home);
    this.kv = new KvClient({
      ...(home === undefined ? { peers: this.#peers } : { peers: { [home.id]: LOCAL_ADDRESS }, refreshMs: 0 }),
      connector: this.connector,
      owner: name,
      clock: this.#process,
      random: rng.fork().random,
      logger: (level, message) => this.note(() => `${level}: ${message}`),
      sessions: features.sessions,
      timeoutMs: Math.ceil(load.timeoutMs.max * rng.between(0.2, 0.6)),
      backoffMs: { min: node.heartbeatIntervalMs, max: node.electionTimeoutMs.max },
    });
    if (home === undefined) return;
    scene.coverage.counts.embeddedClients++;
    this.note(() => `is embedded in ${home.id}`);
  }

  /** False if every node that the client was configured with has since moved or left the cluster. */
  get reachesCluster(): boolean {
    const { voters = [], learners = [] } = this.scene.leader?.status?.membership ?? {};
    return this.scene.members
      .filter(({ id }) => voters.includes(id) || learners.includes(id))
      .some((member) => (this.#home === undefined ? this.#peers.includes(member.address) : member === this.#home));
  }

  /** Calls `act` with a random number from [0, 1) until `isOver`, pausing when all clients do. */
  async repeat(isOver: () => boolean, act: (kind: number) => Promise<unknown>): Promise<void> {
    const { gapMs, workMs, restMs } = this.scene.profile.load;
    for (;;) {
      await this.sleep(this.rng.between(0, 4 * gapMs));
      const phaseMs = this.scene.agenda.now % (workMs + restMs);
      if (phaseMs >= workMs) await this.sleep(workMs + restMs - phaseMs);
      if (isOver()) return;
      await this.tolerate(act(this.rng.random()));
    }
  }

  /** Schedules a fault that starts within a quarter of `spanMs`, and lasts up to twice `spanMs`. */
  planFault(spanMs: number): void {
    const { agenda, coverage } = this.scene;
    const kind = this.rng.pick(['clientsPaused', 'clientsDisconnected', 'clientsKilled'] as const);
    const lastsMs = this.rng.between(spanMs / 10, 2 * spanMs);
    agenda.after(this.rng.spread(spanMs / 100, spanMs / 4), () => {
      if (!this.#process.isRunning || this.connector.isCut) return;
      coverage.counts[kind]++;
      this.note(() => `suffers a fault: ${kind}`);
      if (kind === 'clientsKilled') return this.kill();
      if (kind === 'clientsDisconnected') return this.disconnectFor(lastsMs);
      this.#process.pause();
      agenda.after(lastsMs, () => this.#process.resume());
    });
  }

  disconnectFor(ms: number): void {
    if (this.connector.isCut) return;
    this.connector.isCut = true;
    this.scene.agenda.after(ms, () => (this.connector.isCut = false));
  }

  /** Ends the process without any cleanup, which abandons its leases and watches. */
  kill(): void {
    this.#process.kill();
    this.connector.disconnect();
    this.#onKilled();
  }

  async tolerate(call: Promise<unknown>): Promise<void> {
    try {
      await call;
    } catch (error) {
      if (!isExpected(error)) throw error;
      this.note(() => `gets an error: ${messageOf(error)}`);
    }
  }

  sleep(ms: number): Promise<void> {
    return new Promise((resolve) => void this.#process.setTimer(this.#process.now() + ms, resolve));
  }

  /** Returns the client's name and a number that increases with each call. It identifies a write in the log. */
  unique(): string {
    return `${this.name}.${++this.#names}`;
  }

  note(text: () => string): void {
    this.scene.note(() => `   ${this.name} ${text()}`);
  }
}
