import { kindOf } from '@raft/testkit';
import type { ClusterView, NodeView } from '@raft/testkit';
import type { Turn } from '../../../../packages/core/test/sim/host.js';
import { Journal } from '../../../../packages/core/test/sim/journal.js';
import type { Member, Spectator } from '../../../../packages/core/test/sim/member.js';
import type { Flight } from '../../../../packages/core/test/sim/network.js';
import { simulate } from '../../../../packages/core/test/sim/simulation.js';
import { viewMember } from './seed-view.js';
import type { Envelope, FaultEvent, Player, Step, TurnEvent } from './step.js';

/** The numbers that begin a run of the simulator. */
export interface Seed {
  readonly seed: number;
  /** Undefined: as many as the seed says. */
  readonly nodes: number | undefined;
  /** Whether the seed is one of `pnpm simulate`, which runs whole nodes, and not of the simulator of the consensus. */
  readonly isWhole?: boolean;
  /** With whole nodes: the numbers of the faults to inject. Undefined: all. */
  readonly faults?: readonly number[] | undefined;
}

/** A run of a simulator, until a check failed or it was over. */
export interface Recording {
  readonly steps: readonly Step[];
  readonly failure: Error | undefined;
  readonly electionMs: number;
}

/** Records what the simulator of the consensus does with a seed. */
export function recordConsensus({ seed, nodes }: Seed): Recording {
  const recorder = new Recorder();
  let failure: Error | undefined;
  try {
    simulate({ seed, nodes, journal: recorder, spectator: recorder });
  } catch (error) {
    failure = error instanceof Error ? error : new Error(String(error));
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
    throw new Error('a seed decides everything in its run');
  }
}

/** Keeps a view of the cluster after each event that changes it, with the lines of the journal that belong to it. */
class Recorder extends Journal implements Spectator {
  readonly steps: Step[] = [];
  electionMs = 0;
  #cluster: Parameters<Spectator['started']>[0] | undefined;
  readonly #envelopes = new Map<Flight, Envelope>();
  /** What a node's view depends on beside its turns. */
  readonly #known = new Map<string, readonly unknown[]>();
  #sent = 0;
  /** How many lines of the journal the steps so far have. */
  #reported = 0;

  started(cluster: Parameters<Spectator['started']>[0]): void {
    this.#cluster = cluster;
    this.electionMs = cluster.profile.raft.electionTimeoutMs.max;
    this.#keep({ type: 'start' });
  }

  override note(now: number, text: string): void {
    super.note(now, text);
    if (text.startsWith('** ')) this.#keep({ type: 'fault', text: text.slice(3) });
  }

  turned({ id }: Member, { received, proposed, effects }: Turn): void {
    const envelopes = [...this.#envelopes.values()];
    const arrived = received.map(
      (message) => envelopes.find((one) => one.message === message) ?? this.#envelopeOf({ message }),
    );
    this.#keep({ type: 'turn', node: id, arrived, sent: effects.messages, commands: proposed.length });
  }

  /** What happened before a failure that came in the middle of a turn. */
  end(): void {
    if (this.#reported < this.lines.length) this.#keep({ type: 'fault', text: '' });
  }

  #keep(event: { readonly type: 'start' } | TurnEvent | FaultEvent): void {
    if (this.#cluster === undefined) return;
    const before = this.steps.at(-1)?.view;
    const view = this.#view(before, event);
    if (before !== undefined && event.type !== 'start' && !isNews(before, view, event)) return;
    const text = this.lines.slice(this.#reported).join('\n');
    this.#reported = this.lines.length;
    this.steps.push({ line: undefined, event, view, text });
  }

  #view(before: ClusterView | undefined, event: Step['event']): ClusterView {
    const { agenda, network, members } = this.#cluster as Parameters<Spectator['started']>[0];
    const messages = [...network.inFlight].map((flight) => this.#envelopeOf(flight));
    const isHere = new Set(members.flatMap(({ host }) => host.inbox));
    const handled = event.type === 'turn' ? new Set(event.arrived) : new Set<Envelope>();
    const lost: Envelope[] = [];
    for (const [flight, envelope] of this.#envelopes) {
      if (network.inFlight.has(flight) || isHere.has(envelope.message)) continue;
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
      // A cluster of one has links that lead nowhere.
      cuts: network.cutLinks.flatMap((link) => (link.endsWith('undefined') ? [] : link.replace('>', '->'))),
    };
  }

  /** Only its own turns and what the simulator does to it change a node. */
  #viewNode(member: Member, before: NodeView | undefined, event: Step['event']): NodeView {
    const { id, isUp, isPaused, hasStalledDisk, disk, host } = member;
    const key = [isUp, isPaused, hasStalledDisk, disk.isFull, host];
    const known = this.#known.get(id);
    this.#known.set(id, key);
    const isSame = known?.every((value, place) => value === key[place]) === true;
    return before !== undefined && isSame && !('node' in event && event.node === id)
      ? before
      : viewMember(member, before);
  }

  #envelopeOf(flight: Flight): Envelope {
    const { message } = flight;
    const envelope = this.#envelopes.get(flight) ?? { id: ++this.#sent, message, kind: kindOf(message) };
    this.#envelopes.set(flight, envelope);
    return envelope;
  }
}

/** Faults that leave no trace in a view, and the end of them all. */
const MARKED = /^(calm|bounce|wipe|$)/;

/** Most turns only look after a timer or learn that a write is on the disk, and some faults act later. */
function isNews(before: ClusterView, after: ClusterView, event: TurnEvent | FaultEvent): boolean {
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
