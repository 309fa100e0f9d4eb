import { guard, logFailure } from '../util/callbacks.js';
import type { Logger } from '../logger.js';
import type { NodeEvents } from './api.js';

/** Maps each listener to its guarded form. */
type ListenerMap<Event> = Map<unknown, (event: Event) => void>;
type Listeners = { [Name in keyof NodeEvents]?: ListenerMap<NodeEvents[Name]> };

/** Calls the listeners of a node's events. An error that a listener throws is logged and does not reach the node. */
export class EventEmitter {
  readonly #listeners: Listeners = {};
  readonly #logger: Logger;
  /** The latest event of each name. */
  readonly #latest: Partial<Record<keyof NodeEvents, unknown>> = {};

  constructor(logger: Logger) {
    this.#logger = logger;
  }

  on<Name extends keyof NodeEvents>(name: Name, listener: (event: NodeEvents[Name]) => void): () => void {
    const listeners: ListenerMap<NodeEvents[Name]> = this.#listeners[name] ?? new Map();
    (this.#listeners as Record<Name, typeof listeners>)[name] = listeners;
    const guarded = listeners.get(listener) ?? guard(listener, logFailure(this.#logger, `a listener for '${name}'`));
    const failure = name === 'fatal' && !listeners.has(listener) ? this.#latest[name] : undefined;
    // The node can fail before the caller of `startNode` gets to subscribe, and that caller must still learn of it.
    if (failure !== undefined) return this.#deliverLate(guarded, failure as NodeEvents[Name]);
    listeners.set(listener, guarded);
    return () => void listeners.delete(listener);
  }

  emit<Name extends keyof NodeEvents>(name: Name, event: NodeEvents[Name]): void {
    this.#latest[name] = event;
    for (const listener of this.#listeners[name]?.values() ?? []) {
      // A listener that stops the node causes a newer `role` event, which the remaining listeners have received by now.
      // Delivering this one afterward would leave them believing that the node still leads.
      if (this.#latest[name] !== event) return;
      listener(event);
    }
  }

  #deliverLate<Event>(listener: (event: Event) => void, event: Event): () => void {
    let isSubscribed = true;
    void Promise.resolve().then(() => isSubscribed && listener(event));
    return () => void (isSubscribed = false);
  }
}
