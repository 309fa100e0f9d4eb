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
    listeners.add(listener);
    return () => void listeners.delete(listener);
  }

  emit<Name extends keyof NodeEvents>(name: Name, event: NodeEvents[Name]): void {
    this.#latest[name] = event;
    for (const listener of this.#listeners[name] ?? []) {
      // A listener that stops the node causes a newer `role` event, which the remaining listeners have received by now.
      // Delivering this one afterward would leave them believing that the node still leads.
      if (this.#latest[name] !== event) return;
      try {
        const result: unknown = listener(event);
        if (result instanceof Promise) result.catch((error: unknown) => this.#threw(name, error));
      } catch (error) {
        this.#threw(name, error);
      }
    }
  }

  #threw(name: string, error: unknown): void {
    this.#logger('error', `a listener for '${name}' threw an error`, { error });
  }
}
