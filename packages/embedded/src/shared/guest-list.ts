import type { Call, Caller } from '@raft/core';
import { encode } from './protocol.js';
import type { WorkerState } from './protocol.js';

export interface Attendee {
  /** The guest's `attend` request. */
  readonly call: Call;
  state: WorkerState | undefined;
}

/** The guests that are connected to a host. */
export class GuestList {
  readonly #guests = new Map<Caller | undefined, Attendee>();
  readonly #appVersion: number;
  readonly #onChange: () => void;

  /** `appVersion` is the host's {@link WorkerState.appVersion}. */
  constructor(appVersion: number, onChange: () => void) {
    this.#appVersion = appVersion;
    this.#onChange = onChange;
  }

  /** The versions of the guests that are not in the roster. */
  get unlistedVersions(): number[] {
    return [...this.#guests.values()].flatMap(({ state }) =>
      state === undefined || state.isListed ? [] : state.appVersion,
    );
  }

  get isEmpty(): boolean {
    return this.#guests.size === 0;
  }

  /**
   * The best next host, unless all guests are closing. A reload replaces the oldest process first, so among equals the
   * newest one saves further moves.
   */
  get successor(): Attendee | undefined {
    const candidates = [...this.#guests.values()].filter(
      ({ state }) => state !== undefined && (!state.isClosing || state.appVersion > this.#appVersion),
    );
    return candidates.toSorted((a, b) => byPreference(a.state!, b.state!))[0];
  }

  add(call: Call): void {
    this.#guests.set(call.caller, { call, state: undefined });
    call.oncancel = () => {
      this.#guests.delete(call.caller);
      this.#onChange();
    };
  }

  update(caller: Caller | undefined, state: WorkerState): void {
    const guest = this.#guests.get(caller);
    if (guest !== undefined) guest.state = state;
    this.#onChange();
  }

  /** Tells the guests that the lock is free. */
  dismiss(): void {
    const { successor } = this;
    for (const guest of this.#guests.values()) {
      guest.call.respond(encode({ shouldDefer: successor !== undefined && guest !== successor }));
    }
    this.#guests.clear();
  }
}

function byPreference(a: WorkerState, b: WorkerState): number {
  return b.appVersion - a.appVersion || Number(b.hasJobs) - Number(a.hasJobs) || b.joinedAt - a.joinedAt;
}
