import { describeOperation } from './describe.js';
import type { Event } from './events.js';
import type { Properties, View } from './properties.js';
import type { Operation, Output, Server } from './server.js';
import { cached, copy, fingerprint } from './values.js';

// Millions of cluster states are combinations of far fewer server states. The core is deterministic, so it has to run
// only once for each pair of a server state and an event.

/** A state of one server, which must not be modified. Equal states are the same object. */
export interface ServerState {
  readonly id: number;
  readonly server: Server;
  readonly view: View;
  /** Null for an event that is not possible. */
  readonly outcomes: Map<Event, Outcome | null>;
}

interface Outcome {
  readonly next: ServerState;
  readonly started: readonly Pending[];
}

/** A message or disk operation in flight. Equal ones are the same object. */
export interface Pending {
  readonly id: number;
  readonly operation: Operation;
  /** The position of the server on which it completes. */
  readonly target: number;
  readonly completion: Event;
  readonly batchedCompletion: Event;
}

export class Transitions {
  readonly #properties: Properties;
  readonly #states = new Map<string, ServerState>();
  readonly #pending = new Map<string, Pending>();

  constructor(properties: Properties) {
    this.#properties = properties;
  }

  stateOf(server: Server): ServerState {
    server.normalize();
    return cached(this.#states, fingerprint(server), () => {
      return { id: this.#states.size, server, view: this.#properties.viewOf(server), outcomes: new Map() };
    });
  }

  outcomeOf(state: ServerState, event: Event): Outcome | null {
    let outcome = state.outcomes.get(event);
    if (outcome === undefined) state.outcomes.set(event, (outcome = this.#run(state, event)));
    return outcome;
  }

  #run(state: ServerState, event: Event): Outcome | null {
    if (event.isPossible?.(state.server) === false) return null;
    const server = copy(state.server);
    let output: Output = { started: [], reads: [] };
    try {
      event.run(server);
      if (event.bound !== 'batches') output = server.flush();
      server.checkConfiguration();
    } catch (error) {
      this.#properties.violated('assertions', `${server.id} throws ${String(error)}`);
      return null;
    }
    const next = this.stateOf(server);
    this.#properties.checkStep(state.view, next.view, output);
    return { next, started: output.started.map((operation) => this.#pendingOf(server, operation)) };
  }

  #pendingOf({ id }: Server, operation: Operation): Pending {
    const names = typeof operation === 'string' ? [] : Object.keys(operation);
    return cached(this.#pending, fingerprint([id, operation, names]), () => {
      const label = describeOperation(operation);
      const run = (server: Server): void => server.complete(operation);
      return {
        id: this.#pending.size,
        operation,
        target: Number(typeof operation === 'string' ? id : operation.to) - 1,
        completion: { label, run },
        batchedCompletion: { label: `${label} without a flush`, bound: 'batches', run },
      };
    });
  }
}
