import { type CallOptions, onAbort, OverloadedError, TimeoutError } from '@raft/core';
import { checkTimeout } from '@raft/core/internal';
import { type Answer, type Command, type Dispatcher, withWholeTimeout } from '@raft/service/internal';
import { type Bytes, toBinary, toBytes } from '../bytes.js';
import { abortedError } from './signals.js';

/** The keys that a write reads or changes. */
export interface Footprint {
  readonly scope?: Bytes | undefined;
  readonly scopes?: readonly Bytes[] | undefined;
  readonly compared?: readonly Bytes[] | undefined;
  readonly prefixes?: readonly Bytes[] | undefined;
}

/**
 * Keeps call order around the fallback of `expire`, which takes several requests and reserves its key meanwhile. A write
 * that uses a reserved key waits, and all later writes wait behind it. Other writes pass: if they all waited, an
 * application that renews a session on every request would handle one request at a time.
 */
export class WriteOrder {
  readonly #options: Dispatcher<Answer>['options'];
  readonly #missingCluster: Dispatcher<Answer>['missingCluster'];
  readonly #reserved = new Set<string>();
  readonly #waiting = new Set<{ readonly footprint: Footprint; start(): void }>();
  #isPaused = false;

  constructor({ options, missingCluster }: Pick<Dispatcher<Answer>, 'options' | 'missingCluster'>) {
    this.#missingCluster = missingCluster;
    this.#options = options;
  }

  get isIdle(): boolean {
    return this.#reserved.size === 0 && !this.#isPaused;
  }

  /** Makes all writes wait until {@link resume}. */
  pause(): void {
    this.#isPaused = true;
  }

  resume(): void {
    this.#isPaused = false;
    this.#advance();
  }

  /** `key` is a binary string. */
  reserve(key: string): void {
    this.#reserved.add(key);
  }

  release(key: string): void {
    this.#reserved.delete(key);
    this.#advance();
  }

  mustWait(footprint: Footprint): boolean {
    return this.#waiting.size > 0 || this.#isBlocked(footprint);
  }

  /** Calls `send` in call order, with the rest of the timeout. */
  run<Result>(
    footprint: Footprint,
    options: CallOptions,
    send: (options: CallOptions) => Promise<Result>,
  ): Promise<Result> {
    if (!this.mustWait(footprint)) return send(options);
    return this.#enqueue(footprint, options, send);
  }

  async #enqueue<Result>(
    footprint: Footprint,
    options: CallOptions,
    send: (options: CallOptions) => Promise<Result>,
  ): Promise<Result> {
    const { clock, maxInFlight } = this.#options;
    const { signal, timeoutMs = this.#options.timeoutMs } = options;
    checkTimeout(timeoutMs);
    if (signal?.aborted === true) throw abortedError(signal);
    if (this.#waiting.size >= maxInFlight)
      throw new OverloadedError(`too many writes are waiting for expire() (maxInFlight is ${maxInFlight})`);
    const deadline = clock.now() + timeoutMs;
    const sendNow = async (): Promise<Result> => {
      try {
        return await send({ signal, timeoutMs: Math.max(1, Math.ceil(deadline - clock.now())) });
      } catch (error) {
        throw withWholeTimeout(error, clock, deadline, timeoutMs);
      }
    };
    return new Promise((resolve, reject) => {
      const leave = (): void => {
        this.#waiting.delete(write);
        timer.cancel();
        stopListening?.();
      };
      const fail = (error: Error): void => {
        leave();
        reject(error);
        this.#advance();
      };
      const write = {
        footprint,
        start(): void {
          leave();
          resolve(sendNow());
        },
      };
      const timer = clock.setTimer(deadline, () => {
        const message = `the write was not applied: it waited ${timeoutMs} ms for an earlier expire()`;
        fail(new TimeoutError(this.#missingCluster.explain(message, timeoutMs)));
      });
      const stopListening = signal && onAbort(signal, () => fail(abortedError(signal)));
      this.#waiting.add(write);
    });
  }

  #advance(): void {
    for (const write of this.#waiting) {
      if (this.#isBlocked(write.footprint)) return;
      write.start();
    }
  }

  #isBlocked({ scope, scopes = [], compared = [], prefixes = [] }: Footprint): boolean {
    return (
      this.#isPaused ||
      [scope ?? '', ...scopes, ...compared].some((key) => this.#reserved.has(binary(key))) ||
      prefixes.map(binary).some((prefix) => [...this.#reserved].some((key) => key.startsWith(prefix)))
    );
  }
}

/** Copies a command that has to wait, because the caller may reuse its buffers as soon as the call returns. */
export function copyCommand<Result>(command: Command<Result> & Footprint): Command<Result> & Footprint {
  const { scope, scopes, compared, prefixes }: Footprint = command;
  const bytes = new Uint8Array(command.length);
  command.write(bytes, 0);
  return {
    ...command,
    ...(scope !== undefined && { scope: copyKey(scope) }),
    ...(scopes !== undefined && { scopes: scopes.map(copyKey) }),
    compared: compared?.map(copyKey),
    prefixes: prefixes?.map(copyKey),
    write: (out, at) => out.set(bytes, at),
    result: (answer) => command.result(answer),
  };
}

function copyKey(key: Bytes): Uint8Array {
  return new Uint8Array(toBytes(key));
}

function binary(key: Bytes): string {
  return toBinary(toBytes(key));
}
