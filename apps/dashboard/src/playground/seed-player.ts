import type { ClusterView, NodeView } from '@raft/testkit';
import { kindOf, simulateCore, viewNode } from '@raft/testkit/internal';
import type { Flight, SimulatedMember, Spectator, Turn } from '@raft/testkit/internal';
import type { Envelope, FaultEvent, Player, Step, TurnEvent } from './step.js';

/** The parameters of a simulator run. */
export interface Seed {
  readonly seed: number;
  /** The number of nodes. If undefined, it is derived from the seed. */
  readonly nodes: number | undefined;
  /** Whether the seed runs whole nodes instead of bare Raft cores. */
  readonly isWhole?: boolean;
  /** The indexes of the faults to inject. If undefined, all are injected. */
  readonly faults?: readonly number[] | undefined;
}

/** The steps of a simulator run, up to its end or its first failed check. */
export interface Recording {
  readonly steps: readonly Step[];
  readonly failure: Error | undefined;
  readonly electionMs: number;
}

/** Runs the core simulator with a seed and records the result. */
export function recordConsensus({ seed, nodes, faults }: Seed): Recording {
  const recorder = new Recorder();
  let failure: Error | undefined;
  try {
    ({ failure } = simulateCore({ seed, nodes, onlyFaults: faults, log: recorder.log, spectator: recorder }));
  } catch (error) {
    // The URL specifies an invalid seed or fault.
    failure = error as Error;
  }
  recorder.end();
  return { steps: recorder.steps, failure, electionMs: recorder.electionMs };
}

/** Plays a recording. */
export class SeedPlayer implements Player {
  readonly electionMs: number;
  readonly #steps: readonly Step[];
  readonly #failure: Error | undefined;
  #next = 0;

  constructor({ steps, failure, electionMs }: Recording) {
    this.#steps = steps;
    this.#failure = failure;
    this.electionMs = electionMs;
  }

  get isFree(): boolean {
    return this.#next > this.#steps.length;
  }

  next(): Step | undefined {
    const step = this.#steps[this.#next++];
    if (step === undefined && this.#failure !== undefined) throw this.#failure;
    return step;
  }

  intervene(): never {
    throw new Error('a simulator run is determined by its seed and cannot be changed');
  }
}

/** Records a view of the cluster after each event that changes it, along with the event's log lines. */
class Recorder implements Spectator {
  readonly steps: Step[] = [];
  electionMs = 0;
  #cluster: Parameters<Spectator['started']>[0] | undefined;
  readonly #envelopes = new Map<Flight, Envelope>();
  /** For each node, the values that can change its view without the node taking a step. */
  readonly #known = new Map<string, readonly unknown[]>();
  #sent = 0;
  readonly #flights = new Set<Flight>();
  /** The lines logged since the last recorded step. */
  readonly #lines: string[] = [];

  started(cluster: Parameters<Spectator['started']>[0]): void {
    this.#cluster = cluster;
    cluster.network.flights = this.#flights;
    this.electionMs = cluster.profile.raft.electionTimeoutMs.max;
    this.#keep({ type: 'start' });
  }

  readonly log = (line: string): void => {
    this.#lines.push(line);
    const text = / {2}\*\* (?:fault \d+: )?(.*)/.exec(line)?.[1];
    if (text !== undefined) this.#keep({ type: 'fault', text });
  };

  turned({ id }: SimulatedMember, { received, proposed, effects }: Turn): void {
    const envelopes = [...this.#envelopes.values()];
    const arrived = received.map(
      (message) => envelopes.find((one) => one.message === message) ?? this.#envelopeOf({ messages: [message] }),
    );
    this.#keep({ type: 'turn', node: id, arrived, sent: effects.messages, commands: proposed.length });
  }

  /** Records the remaining log lines, which are left over if a check fails in the middle of a step. */
  end(): void {
    if (this.#lines.length > 0) this.#keep({ type: 'fault', text: '' });
  }

  #keep(event: { readonly type: 'start' } | TurnEvent | FaultEvent): void {
    if (this.#cluster === undefined) return;
    const before = this.steps.at(-1)?.view;
    const view = this.#view(before, event);
    if (before !== undefined && event.type !== 'start' && !isNoteworthy(before, view, event)) return;
    this.steps.push({ line: undefined, event, view, text: this.#lines.splice(0).join('\n') });
  }

  #view(before: ClusterView | undefined, event: Step['event']): ClusterView {
    const { agenda, network, members } = this.#cluster as Parameters<Spectator['started']>[0];
    const messages = [...this.#flights].map((flight) => this.#envelopeOf(flight));
    const isHere = new Set(members.flatMap(({ host }) => host.inbox));
    const handled = event.type === 'turn' ? new Set(event.arrived) : new Set<Envelope>();
    const lost: Envelope[] = [];
    for (const [flight, envelope] of this.#envelopes) {
      if (this.#flights.has(flight) || isHere.has(envelope.message)) continue;
      this.#envelopes.delete(flight);
      if (!handled.has(envelope)) lost.push(envelope);
    }
    const left = new Set(messages.map(({ message }) => message));
    for (const message of event.type === 'turn' ? event.sent : [])
      if (!left.has(message)) lost.push({ id: ++this.#sent, message, kind: kindOf(message) });
    return {
      now: agenda.now,
      nodes: members.map((member, place) => this.#viewNode(member, before?.nodes[place], event)),
      messages,
      lost,
      parked: [],
      reads: [],
      refusal: undefined,
      cuts: network.cuts,
    };
  }

  /** Reuses the previous view of a node unless the node took a step or the simulator changed its state. */
  #viewNode(member: SimulatedMember, before: NodeView | undefined, event: Step['event']): NodeView {
    const { id, isUp, hasStalledDisk, disk, host } = member;
    const isPaused = !member.isRunning;
    const key = [isUp, isPaused, hasStalledDisk, disk.isFull, host];
    const known = this.#known.get(id);
    this.#known.set(id, key);
    const isSame = known?.every((value, place) => value === key[place]) === true;
    if (before !== undefined && isSame && !('node' in event && event.node === id)) return before;
    const deadline = member.deadlineAt;
    return viewNode({ id, disk, host: isUp ? host : undefined, isPaused, isStalled: hasStalledDisk, deadline }, before);
  }

  #envelopeOf(flight: Flight): Envelope {
    // The core simulator does not batch, so each flight carries exactly one message.
    const message = flight.messages[0] as Envelope['message'];
    return this.#envelopes.getOrInsertComputed(flight, () => ({ id: ++this.#sent, message, kind: kindOf(message) }));
  }
}

/** Matches the events that are recorded even though they do not change the view, including the end of all faults. */
const MARKED = /^(all faults have ended|bounce|wipe|$)/;

/**
 * Returns whether an event is worth recording. Most steps only check a timer or handle a completed disk write, and some
 * faults have no immediate effect.
 */
function isNoteworthy(before: ClusterView, after: ClusterView, event: TurnEvent | FaultEvent): boolean {
  return (
    (event.type === 'turn' ? event.arrived.length > 0 : MARKED.test(event.text)) ||
    String(before.cuts) !== String(after.cuts) ||
    after.lost.length > 0 ||
    after.messages.some(({ id }) => !before.messages.some((one) => one.id === id)) ||
    after.nodes.some((node, place) => isChanged(before.nodes[place] as NodeView, node))
  );
}

const isChanged = (a: NodeView, b: NodeView): boolean =>
  (['state', 'role', 'term', 'votedFor', 'leaderId', 'commitIndex', 'log', 'compactedTo', 'disk'] as const).some(
    (name) => a[name] !== b[name],
  );
