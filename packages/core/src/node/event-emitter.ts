import { logFailure, onRejection } from '../callbacks.js';
import type { Logger } from '../logger.js';
import type { NodeEvents } from './api.js';

type Listeners = { [Name in keyof NodeEvents]?: Set<(event: NodeEvents[Name]) => void> };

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
    const listeners: Set<(event: NodeEvents[Name]) => void> = this.#listeners[name] ?? new Set();
    (this.#listeners as Record<Name, typeof listeners>)[name] = listeners;
    const failure = name === 'fatal' && !listeners.has(listener) ? this.#latest[name] : undefined;
    // The node can fail before the caller of `startNode` gets to subscribe, and that caller must still learn of it.
    if (failure !== undefined) return this.#deliverLate(name, listener, failure as NodeEvents[Name]);
    listeners.add(listener);
    return () => void listeners.delete(listener);
  }

  emit<Name extends keyof NodeEvents>(name: Name, event: NodeEvents[Name]): void {
    this.#latest[name] = event;
    for (const listener of this.#listeners[name] ?? []) {
      // A listener that stops the node causes a newer `role` event, which the remaining listeners have received by now.
      // Delivering this one afterward would leave them believing that the node still leads.
      if (this.#latest[name] !== event) return;
      this.#call(name, listener, event);
    }
  }

  #deliverLate<Event>(name: string, listener: (event: Event) => unknown, event: Event): () => void {
    let isSubscribed = true;
    void Promise.resolve().then(() => isSubscribed && this.#call(name, listener, event));
    return () => void (isSubscribed = false);
  }

  #call<Event>(name: string, listener: (event: Event) => unknown, event: Event): void {
    try {
      const result = listener(event);
      if (result !== undefined) onRejection(result, logFailure(this.#logger, `a listener for '${name}'`));
    } catch (error) {
      logFailure(this.#logger, `a listener for '${name}'`)(error);
    }
  }
}
