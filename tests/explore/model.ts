import { Budget } from './bounds.js';
import type { BoundName } from './bounds.js';
import { clockStep, crash, eventsOf, fullDisk, heartbeat, leaseRead, lostDisk, read, timeout } from './events.js';
import type { Event } from './events.js';
import type { History, Properties } from './properties.js';
import { settle } from './recovery.js';
import type { Scenario } from './scenarios.js';
import { Server } from './server.js';
import type { Setup } from './server.js';
import { Transitions } from './transitions.js';
import type { Pending, ServerState } from './transitions.js';
import { cached, copy } from './values.js';

/**
 * A state of the cluster. Operations enter `queue`, and the search decides the fate of each in that order: it completes,
 * is lost, or moves to `delayed`. Once the queue is empty, any delayed operation may complete, or any event may happen.
 * With unlimited delays, operations skip the queue, so every order is tried.
 */
export interface State {
  readonly servers: readonly ServerState[];
  readonly queue: readonly Pending[];
  /** Sorted by ID. A message that never leaves this list is lost. */
  readonly delayed: readonly Pending[];
  /** A bit for the position of each server that receives no messages until the queue is empty. */
  readonly unreachable: number;
  readonly history: History;
  readonly budget: Budget;
}

export interface Step {
  /** The position of the server. */
  readonly target: number;
  readonly event: Event;
  /** The operation that this step takes out of the network or the disk. */
  readonly pending?: Pending;
  readonly fault?: 'lost' | 'delayed' | 'duplicated';
  readonly unreachable?: number;
}

const faultBounds = { lost: 'losses', delayed: 'delays', duplicated: 'duplicates' } as const;
const boundOf = ({ event, fault }: Step): BoundName | undefined => (fault ? faultBounds[fault] : event.bound);
const merged = (a: readonly Pending[], b: readonly Pending[]): Pending[] => [...a, ...b].sort((x, y) => x.id - y.id);

/** The states of a scenario and the steps between them. */
export class Model {
  readonly properties: Properties;
  readonly initial: State;
  readonly #scenario: Scenario;
  readonly #events: readonly Event[];
  readonly #transitions: Transitions;
  readonly #isUnordered: boolean;
  /** With unlimited losses, a run can stop anywhere. Partitions and faults in mid-queue then reach no further states. */
  readonly #limitsLosses: boolean;
  readonly #eventSteps = new Map<number, readonly Step[]>();
  readonly #fates = new Map<Pending, readonly Step[]>();
  readonly #arrivals = new Map<Pending, readonly Step[]>();

  constructor(setup: Setup, properties: Properties) {
    const { bounds } = setup.scenario;
    this.properties = properties;
    this.#transitions = new Transitions(properties);
    this.#isUnordered = bounds.delays === Infinity;
    this.#limitsLosses = bounds.losses !== Infinity && !this.#isUnordered;
    this.#events = eventsOf(setup.scenario);
    this.#scenario = setup.scenario;
    const servers = initialServers(setup).map((server) => this.#transitions.stateOf(server));
    const views = servers.map(({ view }) => view);
    const history = views.reduce((before, view) => properties.checkCluster(before, view, views), properties.empty);
    this.initial = { servers, queue: [], delayed: [], unreachable: 0, history, budget: Budget.of(bounds) };
  }

  /** The steps to try. `apply` decides whether each is possible. */
  stepsFrom({ delayed, history, queue }: State): readonly Step[] {
    if (queue[0] !== undefined) return this.#fatesOf(queue[0]);
    const steps = this.#eventStepsAt(history.committed.length);
    return delayed.length === 0 ? steps : steps.concat(...delayed.map((pending) => this.#arrivalsOf(pending)));
  }

  /** Returns undefined if the step is impossible or exceeds a bound. Throws a `Violation` if it breaks a property. */
  apply(state: State, step: Step): State | undefined {
    const { event, fault, pending, target } = step;
    const budget = state.budget.spend(boundOf(step));
    if (budget === undefined) return undefined;
    let { delayed, queue } = state;
    if (pending !== undefined) {
      if (queue.length > 0) queue = queue.slice(1);
      else delayed = delayed.toSpliced(delayed.indexOf(pending), 1);
      if (fault === 'delayed' || fault === 'duplicated') delayed = merged(delayed, [pending]);
    }
    const unreachable = state.queue.length > 0 ? state.unreachable : (step.unreachable ?? 0);
    const next = { servers: state.servers, queue, delayed, unreachable, history: state.history, budget };
    if (fault === 'lost' || fault === 'delayed') return next;
    if (event !== clockStep) return this.#run(next, target, event);
    return next.servers.reduce<State | undefined>((last, _, each) => last && this.#run(last, each, event), next);
  }

  #run(
    { budget, delayed, history, queue, servers, unreachable }: State,
    target: number,
    event: Event,
  ): State | undefined {
    const before = servers[target]!;
    const outcome = this.#transitions.outcomeOf(before, event);
    if (outcome === null) return undefined;
    const { next, started } = outcome;
    if (event.cancels !== undefined) {
      const canceled: unknown[] = event.cancels === 'all' ? ['write', 'install'] : ['write'];
      const remains = (pending: Pending): boolean => pending.target !== target || !canceled.includes(pending.operation);
      [queue, delayed] = [queue.filter(remains), delayed.filter(remains)];
    }
    if (started.length > 0 && this.#isUnordered) delayed = merged(delayed, started);
    else if (started.length > 0)
      queue = [...queue, ...started.filter((pending) => !(unreachable & (1 << pending.target)))];
    servers = servers.with(target, next);
    if (next.view !== before.view)
      history = this.properties.checkCluster(
        history,
        next.view,
        servers.map(({ view }) => view),
      );
    return { servers, queue, delayed, unreachable, history, budget };
  }

  #fatesOf(pending: Pending): readonly Step[] {
    return cached(this.#fates, pending, () => {
      const { batchedCompletion, completion: event, operation, target } = pending;
      const step = { target, event, pending };
      // Losses come first, so that the first run to reach a state has few deliveries that do not matter.
      const isMessage = typeof operation !== 'string';
      const steps: Step[] = isMessage
        ? [{ ...step, fault: 'lost' }, step, { ...step, fault: 'duplicated' }]
        : [step, { target, event: fullDisk }];
      steps.push({ ...step, fault: 'delayed' }, { ...step, event: batchedCompletion });
      if (!isMessage || this.#limitsLosses) steps.push({ target, event: crash }, { target, event: lostDisk });
      return this.#allowed(steps);
    });
  }

  #arrivalsOf(pending: Pending): readonly Step[] {
    const completes = (step: Step): boolean =>
      step.pending === pending && step.fault !== 'lost' && step.fault !== 'delayed';
    return cached(this.#arrivals, pending, () => this.#withPartitions(this.#fatesOf(pending).filter(completes)));
  }

  /** Repeats each step for every set of other servers that could be unreachable, starting with all of them. */
  #withPartitions(steps: readonly Step[]): readonly Step[] {
    if (!this.#limitsLosses) return steps;
    const sets = Array.from({ length: 2 ** this.initial.servers.length }, (_, set) => set).toReversed();
    return steps.flatMap((step) => {
      // A restart sends nothing.
      if (step.event.cancels === 'all') return step;
      return sets.filter((set) => !(set & (1 << step.target))).map((unreachable) => ({ ...step, unreachable }));
    });
  }

  #eventStepsAt(committedIndex: number): readonly Step[] {
    return cached(this.#eventSteps, committedIndex, () => {
      const events = [...this.#events, read(committedIndex)];
      const steps = events.flatMap((event) => this.initial.servers.map((_, target) => ({ target, event })));
      return this.#allowed([...this.#withPartitions(steps), { target: 0, event: clockStep }]);
    });
  }

  #allowed(steps: readonly Step[]): Step[] {
    return steps.filter((step) => {
      const bound = boundOf(step);
      const nodes = bound && this.#scenario.only?.[bound];
      return this.initial.budget.spend(bound) !== undefined && (nodes?.includes(step.target + 1) ?? true);
    });
  }
}

/** Unless the scenario starts with empty disks, node 1 leads and every member has committed the same entries. */
function initialServers(setup: Setup): Server[] {
  const { joiners = [], learners = [], startsEmpty, voters } = setup.scenario;
  const servers = [...voters, ...learners, ...joiners].map((id) => new Server(id, setup));
  for (const server of setup.scenario.founding === 'written' ? servers : []) {
    if (server.state.founding !== undefined) timeout.run(server);
    settle(servers);
  }
  if (startsEmpty === true) return servers;
  const { clockSteps, leaseReads } = setup.scenario.bounds;
  const startsWithLease = clockSteps !== undefined && leaseReads === undefined;
  for (const event of [timeout, timeout, ...(startsWithLease ? [leaseRead] : []), heartbeat, heartbeat]) {
    event.run(servers[0]!);
    settle(servers);
  }
  if (joiners.length > 0) {
    servers[0]!.raft.changeMembership({ add: joiners }, 0);
    settle(servers);
  }
  if (setup.scenario.bounds.reverts !== undefined) for (const server of servers) server.diskCopy = copy(server.disk);
  return servers;
}
