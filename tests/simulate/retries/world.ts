import { Network } from '../../../packages/testkit/src/simulator/node/cluster/network.js';
import type { FaultScene } from '../../../packages/testkit/src/simulator/shared/faults.js';
import type { Range, Rng } from '../../../packages/testkit/src/simulator/shared/rng.js';
import type { Trace } from '../../../packages/testkit/src/simulator/shared/trace.js';
import { BaseWorld } from '../base-world.js';
import { Callers } from './callers.js';
import type { RetriesProfile } from './draw.js';
import { Journal } from './journal.js';
import { LogRecord } from './log.js';
import { Member } from './member.js';
import type { Instance } from './member.js';

/** The members, network and callers of one run. */
export class World extends BaseWorld implements FaultScene<Member> {
  readonly journal: Journal = new Journal();
  readonly log: LogRecord = new LogRecord();
  readonly profile: RetriesProfile;
  readonly electionTimeoutMs: Range;
  readonly network: Network;
  readonly members: readonly Member[];
  readonly callers: Callers;
  /** The version of the definition that a new process has. */
  version = 1;
  /** Whether the faults have ended. */
  isCalm = false;

  constructor(profile: RetriesProfile, rng: Rng, trace: Trace) {
    super(trace);
    this.profile = profile;
    this.electionTimeoutMs = profile.node.electionTimeoutMs;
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
}
