import type { ClusterView, PlayedStep } from '@raft/testkit';

export type Envelope = ClusterView['messages'][number];

/** What a node did in one turn of its event loop, and what it had to do it about. */
export interface TurnEvent {
  readonly type: 'turn';
  readonly node: string;
  readonly arrived: readonly Envelope[];
  /** Also those that get lost at once. */
  readonly sent: readonly Envelope['message'][];
  /** Commands of clients that have entered its log. */
  readonly commands: number;
}

/** Something that the simulator did to the cluster, as its journal says it. */
export interface FaultEvent {
  readonly type: 'fault';
  readonly text: string;
}

/** An event, and the cluster after it. */
export interface Step extends Omit<PlayedStep, 'event'> {
  /** A `change` is an event among whole nodes, of which only the view and the text are known. */
  readonly event: PlayedStep['event'] | TurnEvent | FaultEvent | { readonly type: 'change' };
}

/** Where the events of a track come from. */
export interface Player {
  /** The next event; undefined if nothing will happen by itself. Throws an Error when a check fails. */
  next(): Step | undefined;
  /** Plays one line of a script. Throws an Error if that is impossible. */
  intervene(line: string): Step;
  /** The longest that a follower waits for a leader before it campaigns. */
  readonly electionMs: number;
  /** Whether all that was planned has happened. */
  readonly isFree: boolean;
}

/** The messages that a node handled in this event. */
export function arrivals(event: Step['event']): readonly Envelope[] {
  if (event.type === 'turn') return event.arrived;
  return event.type === 'arrival' ? [event.envelope] : [];
}
