import type { LogIndex } from '../../types.js';
import { MAX_UNACKNOWLEDGED } from './table.js';
import { SessionWindow } from './window.js';
import type { NumberedCall } from './window.js';

export interface SessionPoolOptions {
  /** One session holds 1024 commands per round trip, which is too few for a burst over a slow link. */
  readonly maxSessions: number;
  /** Whether a new session replaces one that has expired. */
  readonly reopens: boolean;
  /** Whether the node's other commands wait behind one that waits for a session of this pool. */
  readonly holdsOtherCalls: boolean;
  /** Called when a session is added or gets a command. */
  used(): void;
}

/** The registered sessions that one caller's commands go through. `commands/session-proposals.ts` fills and uses them. */
export class SessionPool<Call extends NumberedCall = NumberedCall> {
  readonly options: SessionPoolOptions;
  readonly windows: SessionWindow<Call>[] = [];
  /** The session that was added last; 0 before the first. */
  lastId: LogIndex = 0;
  /** Whether no further session is added. */
  isClosed = false;
  /** The last call whose commands did not all get a number at first. */
  unfinished: Call | undefined;
  /** The registrations in flight. */
  registering = 0;
  /** Why the last registration was refused. The calls before `serial` were waiting for it, and fail in the same way. */
  refusal: { readonly error: unknown; readonly serial: number } | undefined;

  constructor(options: SessionPoolOptions) {
    this.options = options;
  }

  /** How many more sessions to register for this many waiting commands. */
  missingFor(commands: number): number {
    const needed = Math.min(Math.ceil(commands / MAX_UNACKNOWLEDGED), this.options.maxSessions - this.windows.length);
    return needed - this.registering;
  }

  /** A session that is not needed anymore is left to expire. */
  add(id: LogIndex): void {
    if (this.isClosed || this.windows.length === this.options.maxSessions) return;
    this.windows.push(new SessionWindow(id));
    this.lastId = id;
    this.options.used();
  }

  /** The session has ended in the cluster, or is about to. */
  remove(window: SessionWindow<Call>): void {
    if (!this.windows.includes(window)) return;
    this.windows.splice(this.windows.indexOf(window), 1);
    if (!this.options.reopens) this.isClosed = true;
  }
}
