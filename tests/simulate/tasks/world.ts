import { Network } from '../../../packages/testkit/src/simulator/node/cluster/network.js';
import type { FaultScene } from '../../../packages/testkit/src/simulator/shared/faults.js';
import type { Range, Rng } from '../../../packages/testkit/src/simulator/shared/rng.js';
import { digest } from '../../../packages/testkit/src/simulator/shared/trace.js';
import type { Trace } from '../../../packages/testkit/src/simulator/shared/trace.js';
import { BaseWorld } from '../base-world.js';
import { Network as ClientNetwork } from '../deployment/platform/network.js';
import type { Event, Recorder } from './application.js';
import type { TasksProfile } from './draw.js';
import { Member, RemoteClient } from './hosts.js';
import type { Host } from './hosts.js';
import type { Run } from './worker.js';

const EPOCH_MS = 1_800_000_000_000;
const nothing = (): void => {};

/** An event, with the command's time `now` and the virtual time `at`. */
export type Recorded = Event & { readonly previous: number; readonly now: number; readonly at: number };

/** The hosts and networks of one run, and everything that the checks need to know about its past. */
export class World extends BaseWorld implements FaultScene<Member>, Recorder {
  readonly profile: TasksProfile;
  readonly electionTimeoutMs: Range;
  readonly network: Network;
  readonly clientNetwork: ClientNetwork;
  readonly members: readonly Member[];
  readonly clients: readonly RemoteClient[];
  /** Every start of a handler. */
  readonly runs: Run[] = [];
  /** The histories that calls have returned, which are therefore committed. */
  readonly acknowledged: { readonly head: number; readonly at: number }[] = [];
  /** The events of all leaders form a tree. A history is a path from its root, and has the number of its last event. */
  readonly #events: Recorded[] = [];
  /** The release that a new process has. */
  release: number;
  /** How far the wall clocks of all members have been stepped back. */
  behindMs = 0;
  /** Whether the faults have ended. */
  isCalm = false;
  backupAt = Infinity;
  restoredAt = Infinity;
  /** The number of calls that workers have made. */
  calls = 0;

  constructor(profile: TasksProfile, rng: Rng, trace: Trace) {
    super(trace);
    this.profile = profile;
    this.release = profile.releases[0]!;
    this.electionTimeoutMs = profile.node.electionTimeoutMs;
    const watcher = { sending: nothing, delivering: nothing, losing: nothing };
    this.network = new Network(profile.network, this.agenda, rng.fork(), this.coverage.counts, watcher);
    this.clientNetwork = new ClientNetwork(this.agenda, rng.fork(), 2 * profile.network.delayMs.max);
    this.members = profile.ids.map((id, at) => new Member(id, this, rng.fork(), at < profile.localWorkers));
    this.clients = Array.from(
      { length: profile.remoteWorkers },
      (_, at) => new RemoteClient(`c${at + 1}`, this, rng.fork(), true),
    );
  }

  get hosts(): Host[] {
    return [...this.members, ...this.clients];
  }

  get leader(): Member | undefined {
    const leaders = this.members.filter(({ node }) => node?.status().role === 'leader');
    return leaders.toSorted((a, b) => b.node!.status().term - a.node!.status().term)[0];
  }

  wallNow(): number {
    return Math.floor(EPOCH_MS + this.agenda.now - this.behindMs);
  }

  record(previous: number, event: Event, now: number): number {
    const at = this.agenda.now;
    this.trace.fact(at * 1000, digest(event.type));
    const head = this.#events.push({ ...event, previous, now, at });
    this.note(
      () => `   event ${head} after ${previous}, at ${now - EPOCH_MS}: ${JSON.stringify(event).slice(0, 1500)}`,
    );
    return head;
  }

  event(number: number): Recorded {
    return this.#events[number - 1]!;
  }

  /** The numbers of the events that lead to `head`, oldest first. */
  history(head: number): number[] {
    const numbers: number[] = [];
    for (let number = head; number !== 0; number = this.event(number).previous) numbers.push(number);
    return numbers.toReversed();
  }
}
