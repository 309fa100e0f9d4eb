import { type JobContext, onAbort } from '@raft/core';
import { LeaseLostError } from '../errors.js';

/**
 * Tells whether a job that has returned did all its work. Jobs are told to stop when their signal aborts, and many do so
 * by returning, so recording every job that returns would lose the rest of its work. But a lost lock cannot have stopped
 * a job that never noticed the loss, so this gives the job a context that reveals whether it did.
 */
export class JobWatch<Context extends JobContext> {
  /** The context to pass to the job. */
  readonly context: Context;
  readonly #source: AbortSignal;
  #hasNoticed = false;

  constructor(context: Context) {
    const source = (this.#source = context.signal);
    const controller = new AbortController();
    const { signal } = controller;
    for (const name of ['aborted', 'reason', 'throwIfAborted']) {
      const get = (): unknown => {
        this.#hasNoticed ||= source.aborted;
        return Reflect.get(AbortSignal.prototype, name, signal);
      };
      Object.defineProperty(signal, name, { get });
    }
    const hasListeners = watchListeners(signal);
    onAbort(source, () => {
      this.#hasNoticed ||= hasListeners();
      controller.abort(source.reason);
    });
    const isHeld = (): boolean => {
      const held = context.isHeld();
      this.#hasNoticed ||= !held;
      return held;
    };
    this.context = { ...context, signal, isHeld };
  }

  /** Read this as soon as the job ends. After a blocked event loop, the next check of the lease aborts the signal. */
  get isInterrupted(): boolean {
    return this.#source.aborted && (this.#hasNoticed || !(this.#source.reason instanceof LeaseLostError));
  }
}

/** Returns a function that tells whether an abort would reach anyone. */
function watchListeners(signal: AbortSignal): () => boolean {
  const listeners = new Set<unknown>();
  const add = signal.addEventListener.bind(signal);
  const remove = signal.removeEventListener.bind(signal);
  Object.defineProperties(signal, {
    addEventListener: { value: (...args: Parameters<typeof add>) => void (listeners.add(args[1]), add(...args)) },
    removeEventListener: {
      value: (...args: Parameters<typeof remove>) => void (listeners.delete(args[1]), remove(...args)),
    },
  });
  // `AbortSignal.any` adds no listener, but Node.js keeps the derived signals in a new property. On a runtime that hides
  // them, assume that there is one.
  const keyCount = Reflect.ownKeys(signal).length;
  const mayBeDerived = (): boolean => Reflect.ownKeys(signal).length > keyCount || !revealsDerivedSignals();
  return () => listeners.size > 0 || mayBeDerived() || signal.onabort !== null;
}

function revealsDerivedSignals(): boolean {
  if (!('any' in AbortSignal)) return true;
  const { signal } = new AbortController();
  const keyCount = Reflect.ownKeys(signal).length;
  AbortSignal.any([signal]);
  return Reflect.ownKeys(signal).length > keyCount;
}
