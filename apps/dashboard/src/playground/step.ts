import type { ClusterView, PlayedStep } from '@raft/testkit';

export type Envelope = ClusterView['messages'][number];

/** The inputs and outputs of one step of a node's Raft core. */
export interface TurnEvent {
  readonly type: 'turn';
  readonly node: string;
  readonly arrived: readonly Envelope[];
  /** Includes messages that the network drops immediately. */
  readonly sent: readonly Envelope['message'][];
  /** The number of client commands appended to the node's log. */
  readonly commands: number;
}

/** A fault that the simulator injected, with the text from its log. */
export interface FaultEvent {
  readonly type: 'fault';
  readonly text: string;
}

/** An event and the state of the cluster after it. */
export interface Step extends Omit<PlayedStep, 'event'> {
  /** `change` events come from whole-node simulations, which provide only the view and the log text. */
  readonly event: PlayedStep['event'] | TurnEvent | FaultEvent | { readonly type: 'change' };
}

/** The source of a track's events. */
export interface Player {
  /** Returns the next event, or undefined if none is pending. Throws if a check fails. */
  next(): Step | undefined;
  /** Runs one script line. Throws if the line cannot be run. */
  intervene(line: string): Step;
  /** The maximum election timeout. */
  readonly electionMs: number;
  /** Whether the script or recording has been played to its end. */
  readonly isFree: boolean;
}

/** The messages that a node handled in this event. */
export function arrivals(event: Step['event']): readonly Envelope[] {
  if (event.type === 'turn') return event.arrived;
  return event.type === 'arrival' ? [event.envelope] : [];
}
