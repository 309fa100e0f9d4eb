import { onAbort } from '@raft/core/internal';

/** A controller that also aborts when any of its sources does, with the same reason. Call `unlink` after use. */
export class LinkedController {
  readonly #controller = new AbortController();
  readonly #unlinks: (() => void)[] = [];

  constructor(...sources: (AbortSignal | undefined)[]) {
    for (const source of sources) {
      if (source?.aborted === true) this.abort(source.reason);
      else if (source !== undefined) this.#unlinks.push(onAbort(source, () => this.abort(source.reason)));
    }
  }

  get signal(): AbortSignal {
    return this.#controller.signal;
  }

  abort(reason: unknown): void {
    this.#controller.abort(reason);
  }

  unlink(): void {
    for (const unlink of this.#unlinks.splice(0)) unlink();
  }
}
