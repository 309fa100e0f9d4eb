import { AbortedError } from '@raft/core';
import { onAbort } from '@raft/core/internal';
import { fromPortable, toPortable } from './portable-errors.js';
import type { Portable } from './portable-errors.js';

/** A worker or its parent port. */
type Port = { on(event: string, listener: (envelope: Envelope) => void): unknown; postMessage(message: unknown): void };

/** The methods that one thread exposes to the other. `signal` is set if the caller can abort. */
type Methods<Offered> = Record<keyof Offered, (argument: never, signal: AbortSignal | undefined) => unknown>;

type Message =
  /** Without an id, the caller expects no result. */
  | {
      readonly type: 'call';
      readonly id?: number;
      readonly method: string;
      readonly argument: unknown;
      readonly isAbortable?: boolean;
    }
  | { readonly type: 'abort'; readonly id: number }
  | { readonly type: 'result'; readonly id: number; readonly value: unknown }
  | { readonly type: 'failure'; readonly id: number; readonly error: Portable };

/** Marks our messages, because `node --watch` and monitoring agents use the same port. */
export type Envelope = { readonly raftLink?: Message } | null | undefined;

interface Pending {
  readonly resolve: (value: never) => void;
  readonly reject: (error: unknown) => void;
  readonly unwatch: (() => void) | undefined;
}

/** Calls the methods of another thread, and serves its calls. Calls start in the order in which they were made. */
export class Link<Own extends Methods<Own>, Other extends Methods<Other>> {
  readonly #port: Port;
  readonly #own: Own;
  readonly #pending = new Map<number, Pending>();
  readonly #served = new Map<number, AbortController>();
  #lastId = 0;
  #endedBy: Error | undefined;

  constructor(port: Port, own: Own) {
    this.#port = port;
    this.#own = own;
    port.on('message', (envelope) => {
      if (envelope?.raftLink !== undefined) this.#receive(envelope.raftLink);
    });
  }

  /** Rejects with the method's error, with {@link AbortedError}, or with the error that was passed to {@link end}. */
  call<Name extends keyof Other & string>(
    method: Name,
    argument: Parameters<Other[Name]>[0],
    signal?: AbortSignal,
  ): Promise<Awaited<ReturnType<Other[Name]>>> {
    return new Promise((resolve, reject) => {
      if (this.#endedBy !== undefined) throw this.#endedBy;
      const aborted = (): Error => new AbortedError('the call was aborted', { cause: signal?.reason });
      if (signal?.aborted === true) throw aborted();
      const id = ++this.#lastId;
      this.#post({ type: 'call', id, method, argument, isAbortable: signal !== undefined });
      const abort = (): void => {
        this.#take(id)?.reject(aborted());
        this.#post({ type: 'abort', id });
      };
      this.#pending.set(id, { resolve, reject, unwatch: signal && onAbort(signal, abort) });
    });
  }

  /** Calls a method that does not fail, without waiting for it. */
  notify<Name extends keyof Other & string>(method: Name, argument: Parameters<Other[Name]>[0]): void {
    this.#post({ type: 'call', method, argument });
  }

  /** Called when the other thread has exited. */
  end(error: Error): void {
    this.#endedBy ??= error;
    for (const id of this.#pending.keys()) this.#take(id)?.reject(error);
    for (const controller of this.#served.values()) controller.abort(error);
  }

  #post(message: Message): void {
    // oxlint-disable-next-line unicorn/require-post-message-target-origin -- The port is not a window.
    this.#port.postMessage({ raftLink: message });
  }

  #take(id: number): Pending | undefined {
    const pending = this.#pending.get(id);
    this.#pending.delete(id);
    pending?.unwatch?.();
    return pending;
  }

  #receive(message: Message): void {
    if (message.type === 'result') this.#take(message.id)?.resolve(message.value as never);
    else if (message.type === 'failure') this.#take(message.id)?.reject(fromPortable(message.error));
    else if (message.type === 'abort') this.#served.get(message.id)?.abort();
    else if (message.id === undefined)
      void this.#own[message.method as keyof Own](message.argument as never, undefined);
    else void this.#serve(message.id, message);
  }

  async #serve(id: number, { method, argument, isAbortable }: Message & { readonly type: 'call' }): Promise<void> {
    const controller = isAbortable === true ? new AbortController() : undefined;
    if (controller !== undefined) this.#served.set(id, controller);
    try {
      this.#post({
        type: 'result',
        id,
        value: await this.#own[method as keyof Own](argument as never, controller?.signal),
      });
    } catch (error) {
      this.#post({ type: 'failure', id, error: toPortable(error) });
    }
    this.#served.delete(id);
  }
}
