import type { Raft } from '../../consensus/raft.js';
import type { Transport } from '../../transport.js';

// A process may host thousands of groups. If they all started elections together, at startup or after losing a peer,
// the elections would outlast their timeouts and none would succeed. Groups that share a transport therefore queue for
// a limited number of slots before they wake up.

/** Maximum concurrent elections per process. */
const MAX_CAMPAIGNS = 64;
/** Maximum groups per process that woke for an election and are not yet quiescent again. */
const MAX_AWAKE = 256;
/** Maximum quiescent groups that concurrently probe for lost members or the leader. Separate from election slots. */
const MAX_PROBES = 24;
/** How often a group may renew its slot. Readmitting a member takes fewer configuration entries than this. */
const MAX_RENEWALS = 8;

/** A pool of wake-up slots and the groups queued for them. */
class SlotPool {
  campaigns = 0;
  awake = 0;
  readonly #maxCampaigns: number;
  readonly #maxAwake: number;
  /** Groups with a waiting caller, which have priority. */
  readonly #urgent = new Set<WakeThrottle>();
  readonly #waiting = new Set<WakeThrottle>();

  constructor(maxCampaigns: number, maxAwake: number) {
    this.#maxCampaigns = maxCampaigns;
    this.#maxAwake = maxAwake;
  }

  wait(group: WakeThrottle): void {
    this.#waiting.add(group);
    this.assign();
  }

  prioritize(group: WakeThrottle): void {
    if (this.#waiting.delete(group)) this.#urgent.add(group);
  }

  withdraw(group: WakeThrottle): void {
    this.#urgent.delete(group);
    this.#waiting.delete(group);
  }

  assign(): void {
    while (this.campaigns < this.#maxCampaigns && this.awake < this.#maxAwake) {
      const [group] = this.#urgent.size > 0 ? this.#urgent : this.#waiting;
      if (group === undefined) return;
      this.withdraw(group);
      this.campaigns++;
      this.awake++;
      group.granted();
    }
  }
}

interface ProcessPools {
  readonly elections: SlotPool;
  readonly probes: SlotPool;
  /** How many stopping leaders have named a successor in the period that ends at `until`. */
  successors: { count: number; readonly until: number };
}

const poolsByTransport = new WeakMap<Transport, ProcessPools>();

function poolsOf(transport: Transport): ProcessPools {
  return poolsByTransport.getOrInsertComputed(transport, () => ({
    elections: new SlotPool(MAX_CAMPAIGNS, MAX_AWAKE),
    probes: new SlotPool(MAX_PROBES, MAX_PROBES),
    successors: { count: 0, until: Number.NEGATIVE_INFINITY },
  }));
}

type State = 'idle' | 'waiting' | 'granted' | 'campaigning' | 'awake';

/**
 * Holds a group (`Raft.hold`) until it gets a wake-up slot. The group then campaigns or probes until there is a leader,
 * and counts as awake until it is quiescent again. It releases the slot after an election timeout at the latest, unless
 * its configuration keeps changing.
 */
export class WakeThrottle {
  readonly #process: ProcessPools;
  #pool: SlotPool;
  readonly #maxMs: number;
  readonly #scheduleStep: () => void;
  #state: State = 'idle';
  #until = Number.POSITIVE_INFINITY;
  #configurationIndex = 0;
  #renewals = 0;

  constructor(transport: Transport, maxMs: number, scheduleStep: () => void) {
    this.#process = poolsOf(transport);
    this.#pool = this.#process.elections;
    this.#maxMs = maxMs;
    this.#scheduleStep = scheduleStep;
  }

  /** When `step` must next be called, in milliseconds. */
  get deadline(): number {
    return this.#until;
  }

  /** Called once per step, after the inputs and before the tick. `isUrgent` is true if a caller is waiting. */
  step(raft: Raft, now: number, isUrgent: boolean): void {
    const isDue = now >= raft.wakesAt;
    const isLed = raft.role === 'leader' ? !raft.isQuiescent : raft.leaderId !== undefined;
    if (this.#state === 'campaigning' && isLed) this.#setState('awake');
    this.#renewSlot(raft, now);
    // Release the slot before campaigning again, so that the retry queues behind other groups.
    if (isDue || now >= this.#until) this.#releaseSlot();
    if (this.#state === 'awake' && raft.isQuiescent) this.#setState('idle');
    if (!isDue) {
      if (this.#state === 'waiting' || this.#state === 'granted') this.#setState('idle');
    } else {
      if (this.#state === 'idle') {
        this.#pool = raft.wouldCampaign ? this.#process.elections : this.#process.probes;
        this.#setState('waiting');
      }
      if (this.#state === 'granted') this.#setState('campaigning', now + this.#maxMs);
    }
    if (isUrgent && this.#state === 'waiting') this.#pool.prioritize(this);
    raft.hold(this.#state === 'waiting');
  }

  /**
   * Whether a stopping leader may name a successor, which campaigns without waiting for a slot. If a process stops
   * thousands of leaders, only the first `MAX_CAMPAIGNS` per maximum election timeout do. The other groups queue for
   * their elections as after a crash.
   */
  admitSuccessor(now: number): boolean {
    if (now >= this.#process.successors.until) this.#process.successors = { count: 0, until: now + this.#maxMs };
    return this.#process.successors.count++ < MAX_CAMPAIGNS;
  }

  granted(): void {
    this.#state = 'granted';
    this.#scheduleStep();
  }

  stop(): void {
    this.#setState('idle');
  }

  /**
   * Readmitting a member takes several commits, which together can outlast the slot in a busy process. Waking another
   * group at that point would slow them down further, until the leaders miss their heartbeats.
   */
  #renewSlot({ configurationIndex }: Raft, now: number): void {
    if (this.#state !== 'awake') this.#renewals = 0;
    else if (configurationIndex !== this.#configurationIndex && this.#renewals++ < MAX_RENEWALS)
      this.#until = now + this.#maxMs;
    this.#configurationIndex = configurationIndex;
  }

  #releaseSlot(): void {
    if (this.#state === 'campaigning' || this.#state === 'awake') this.#setState('idle');
  }

  /**
   * Changes state and updates the slot counts. A campaigning group counts toward both `campaigns` and `awake`; an awake
   * group counts only toward `awake`.
   */
  #setState(state: Exclude<State, 'granted'>, until: number = this.#until): void {
    const before = this.#state;
    this.#state = state;
    this.#until = state === 'idle' ? Number.POSITIVE_INFINITY : until;
    const pool = this.#pool;
    if (before === 'waiting') pool.withdraw(this);
    if (state === 'waiting') return pool.wait(this);
    if (state === 'campaigning' || before === 'waiting' || before === 'idle') return;
    if (before !== 'awake') pool.campaigns--;
    if (state === 'idle') pool.awake--;
    pool.assign();
  }
}
