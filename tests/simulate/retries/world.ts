import { Network } from '../../../packages/testkit/src/simulator/node/cluster/network.js';
import { Coverage } from '../../../packages/testkit/src/simulator/node/coverage.js';
import { EventQueue } from '../../../packages/testkit/src/simulator/shared/event-queue.js';
import type { FaultScene } from '../../../packages/testkit/src/simulator/shared/faults.js';
import type { Range, Rng } from '../../../packages/testkit/src/simulator/shared/rng.js';
import type { Trace } from '../../../packages/testkit/src/simulator/shared/trace.js';
import { must } from '../../../packages/testkit/src/simulator/shared/violation.js';
import { Callers } from './callers.js';
import type { RetriesProfile } from './draw.js';
import { Journal } from './journal.js';
import { LogRecord } from './log.js';
import { Member } from './member.js';
import type { Instance } from './member.js';

const POLL_MS = 50;
const MAX_WAIT_MS = 60_000;

/** The members, network and callers of one run, with its clock, log and counters. */
export class World implements FaultScene<Member> {
  readonly agenda: EventQueue = new EventQueue();
  readonly coverage: Coverage = new Coverage([]);
  readonly journal: Journal = new Journal();
  readonly log: LogRecord = new LogRecord();
  readonly profile: RetriesProfile;
  readonly electionTimeoutMs: Range;
  readonly trace: Trace;
  readonly network: Network;
  readonly members: readonly Member[];
  readonly callers: Callers;
  /** The version of the definition that a new process has. */
  version = 1;
  /** Whether the faults have ended. */
  isCalm = false;
  violation: Error | undefined;

  constructor(profile: RetriesProfile, rng: Rng, trace: Trace) {
    this.profile = profile;
    this.electionTimeoutMs = profile.node.electionTimeoutMs;
    this.trace = trace;
    this.members = profile.ids.map((id) => new Member(id, this, rng.fork()));
    this.callers = new Callers(this, rng.fork());
    this.network = new Network(profile.network, this.agenda, rng.fork(), this.coverage.counts, {
      sending: (from, messages) => {
        const { instance } = this.members.find(({ id }) => id === from)!;
        for (const message of messages) this.log.sending(instance!, message);
      },
      delivering() {},
      losing() {},
    });
  }

  get leader(): Member | undefined {
    const leaders = this.members.filter(({ instance }) => instance?.node.status().role === 'leader');
    return leaders.toSorted((a, b) => b.instance!.node.status().term - a.instance!.node.status().term)[0];
  }

  /** The highest version of the definition that a running member has switched to. */
  get activeVersion(): number {
    return Math.max(...this.members.map(({ instance }) => instance?.node.status().stateMachineVersion?.active ?? 0));
  }

  started(instance: Instance): void {
    this.callers.start(instance);
  }

  stopped(instance: Instance): void {
    this.count('cleanStops');
    if (this.callers.isWaitingOn(instance)) this.violated(`${instance.node.id} has stopped with a pending call`);
  }

  count(name: string): void {
    const counts: Record<string, number> = this.coverage.counts;
    counts[name] = (counts[name] ?? 0) + 1;
  }

  note(text: () => string): void {
    this.trace.note(this.agenda.now, text);
  }

  violated(error: unknown): void {
    this.violation ??= error instanceof Error ? error : new Error(String(error));
  }

  after(delayMs: number, task: () => void): void {
    this.agenda.after(delayMs, task);
  }

  sleep(ms: number): Promise<void> {
    return new Promise((resolve) => this.after(ms, resolve));
  }

  /** Polls until `obstacle` returns undefined, and fails the run with the last obstacle if that takes too long. */
  async waitFor(obstacle: () => string | undefined): Promise<void> {
    const deadline = this.agenda.now + MAX_WAIT_MS;
    for (let reason = obstacle(); reason !== undefined; reason = obstacle()) {
      must(this.agenda.now < deadline, () => `${MAX_WAIT_MS} ms after the faults, ${reason}`);
      await this.sleep(POLL_MS);
    }
  }
}
