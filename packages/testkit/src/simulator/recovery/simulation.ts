import { systemClock } from '@raft/core';
import type { NodeId } from '@raft/core';
import { NodeDisk } from '../node/cluster/disk.js';
import { SituationCounter } from '../shared/coverage.js';
import { EventQueue } from '../shared/event-queue.js';
import { checkOptions } from '../shared/options.js';
import type { RunOptions, RunResult } from '../shared/options.js';
import { Process } from '../shared/process.js';
import { Rng } from '../shared/rng.js';
import { Trace } from '../shared/trace.js';
import { boundsOf } from './bounds.js';
import type { Bounds } from './bounds.js';
import { SteadyClient } from './client.js';
import { faultTable } from './faults.js';
import type { FaultScene } from './faults.js';
import { Leadership } from './leadership.js';
import { MemberProcess } from './member.js';
import { TcpNetwork } from './network.js';
import { drawRecoveryProfile, faultNames } from './profile.js';
import type { RecoveryProfile } from './profile.js';
import type { PeerTransport } from './transport.js';

/** How often the checks look for calls that have not ended. */
const CHECK_MS = 100;
const EPOCH_MS = 1.9e12;
const diskProfile = { syncMs: { min: 0.1, max: 2 }, readMs: { min: 0.1, max: 1 } };

export const recoveryCoverage = (): SituationCounter => new SituationCounter(faultNames, []);

/**
 * Checks that a cluster serves every client again soon after each fault, while the load continues. The node level
 * cannot show that: its tiny limits and lossy links would excuse any delay. Throws a RangeError for invalid options.
 */
export async function simulateRecovery(options: RunOptions): Promise<RunResult> {
  checkOptions(options, drawRecoveryProfile);
  return new RecoverySimulation(options).run();
}

const turn = (): Promise<void> => new Promise((resolve) => systemClock().defer(resolve));

class RecoverySimulation implements FaultScene {
  readonly agenda = new EventQueue();
  readonly leadership: Leadership = new Leadership(this);
  readonly members: MemberProcess[];
  readonly bounds: Bounds;
  readonly network: TcpNetwork;
  readonly profile: RecoveryProfile;
  readonly trace: Trace;
  readonly #options: RunOptions;
  readonly #rng: Rng;
  readonly #coverage = recoveryCoverage();
  readonly #allClients: SteadyClient[] = [];
  #violation: unknown;

  constructor(options: RunOptions) {
    const rng = new Rng(options.seed);
    this.#options = options;
    this.#rng = rng;
    this.trace = new Trace({ log: options.log ?? false });
    this.profile = drawRecoveryProfile(rng, options.nodes);
    this.bounds = boundsOf(this.profile);
    this.note(
      () => `profile ${JSON.stringify({ ...this.profile, faults: this.profile.faults.length, ...this.bounds })}`,
    );
    this.network = new TcpNetwork(this.agenda, rng.fork(), this.profile.roundTripMs);
    this.members = this.profile.ids.map(
      (id) => new MemberProcess(id, new NodeDisk(diskProfile, this.agenda, rng.fork()), rng.fork(), this),
    );
  }

  get clients(): SteadyClient[] {
    return this.#allClients.filter(({ process }) => process.isAlive);
  }

  async run(): Promise<RunResult> {
    let failure: Error | undefined;
    try {
      await this.#play();
    } catch (error) {
      failure = error instanceof Error ? error : new Error(String(error));
      this.note(() => `FAILED: ${failure?.message}`);
    }
    const checks = this.#allClients.map(({ progress }) => progress);
    return {
      seed: this.#options.seed,
      hash: this.trace.hash,
      failure,
      counts: this.#coverage.counts,
      virtualMs: this.agenda.now,
      steps: this.agenda.steps,
      operations: checks.reduce((sum, { succeeded }) => sum + succeeded, 0),
      recoveryMs: Math.max(0, ...checks.map(({ longestRecoveryMs }) => longestRecoveryMs)),
      plannedFaults: this.profile.faults.length,
      log: this.trace.lines ?? [],
    };
  }

  async #play(): Promise<void> {
    this.leadership.disrupt(0);
    while (this.leadership.leader === undefined) await this.runFor(CHECK_MS);
    for (const member of [...this.members, undefined]) this.#startClient(member);
    await this.runFor(this.bounds.recoveryMs);
    for (const [number, { name, atMs, lastsMs, seed }] of this.profile.faults.entries()) {
      if (this.#options.onlyFaults?.includes(number) === false) continue;
      await this.runFor(atMs);
      this.note(() => `** fault ${number}: ${name}`);
      this.#coverage.counts[name]!++;
      await faultTable[name](this, new Rng(seed), lastsMs);
      this.note(() => `** end of fault ${number}: ${name}`);
      await this.demandProgress();
    }
    // Without this, the longer bounds of locks and cron might not expire after the last fault.
    await this.demandProgress(1000 + 3 * this.bounds.callMs);
  }

  async demandProgress(forMs = 2 * this.bounds.callMs): Promise<void> {
    const isProven = ({ progress }: SteadyClient): boolean =>
      progress.isCutOff || this.agenda.now > progress.dueFrom + forMs;
    while (!this.clients.every(isProven)) await this.runFor(CHECK_MS);
  }

  async runFor(ms: number): Promise<void> {
    const { agenda } = this;
    for (const end = agenda.now + ms; agenda.now < end;) {
      const until = Math.min(end, agenda.now + CHECK_MS);
      // Promises settle between events, so that their effects have the time of the event that caused them.
      for (await turn(); agenda.isDue(until) && this.#violation === undefined; await turn()) agenda.runNext();
      if (this.#violation !== undefined) throw this.#violation as Error;
      agenda.now = until;
      this.leadership.check();
      for (const { progress } of this.clients) progress.check();
    }
  }

  createProcess(): Process {
    const process = new Process(this.agenda, this.#rng.fork(), { clockRate: 1, turnDelayMs: { min: 0, max: 0.1 } });
    const offsetMs = EPOCH_MS + this.#rng.between(0, 1000);
    process.wallNow = () => offsetMs + this.agenda.now;
    return process;
  }

  restart(old: MemberProcess): void {
    const member = new MemberProcess(old.name, old.disk, this.#rng.fork(), this);
    this.members[this.members.indexOf(old)] = member;
    this.#startClient(member);
  }

  #startClient(home: MemberProcess | undefined): void {
    const name = `${home === undefined ? 'remote' : `${home.name}'s`} client ${this.#allClients.length + 1}`;
    const client = new SteadyClient(name, home, this.#rng.fork(), this);
    this.#allClients.push(client);
    client.progress.excuse(this.bounds.recoveryMs);
    client.start();
  }

  transportOf(id: NodeId): PeerTransport {
    return this.members.find(({ name }) => name === id)!.transport;
  }

  note(text: () => string): void {
    this.trace.note(this.agenda.now, text);
  }

  violated(error: unknown): void {
    this.#violation ??= error;
  }
}
