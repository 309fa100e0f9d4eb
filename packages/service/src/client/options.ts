import { type Clock, type Connector, InvalidArgumentError, type Random, systemClock } from '@raft/core';
import { isToken } from '@raft/proto';
import { checkTimeout } from '../check-timeout.js';
import type { Peers } from './servers.js';

export interface ClientOptions {
  /** Servers to start with: their addresses, or their addresses by node id. The client learns the others from them. */
  readonly peers: Peers;
  /** Opens channels to the servers. The package of each network transport provides one. */
  readonly connector: Connector;
  /**
   * Shows the servers what this client may do, where they ask for that. It travels as it is: only TLS hides it. Read it from a file or the
   * environment, not from the source. Default: none.
   */
  readonly token?: string | undefined;
  /**
   * Milliseconds until a call fails. Default 5000, and up to 60,000 while its long request or answer is still moving. A
   * timeout that is given, here or to the call, is never extended.
   */
  readonly timeoutMs?: number | undefined;
  /** Calls in flight; the client rejects more with `RAFT_OVERLOADED`. Default 10,000. */
  readonly maxInFlight?: number | undefined;
  /**
   * Milliseconds before a call is repeated once all servers were tried: doubled from `min` up to `max`, of which a
   * random part from a half to the whole is waited. Default 20 to 200.
   */
  readonly backoffMs?: { readonly min: number; readonly max: number } | undefined;
  /**
   * Makes changes in a session, which opens with the first one: a change whose outcome is unknown is repeated until the
   * deadline, and done once. Without sessions a change is repeated only if it was certainly not done. Default true.
   */
  readonly sessions?: boolean | undefined;
  /**
   * Milliseconds without a change after which the client keeps its session from expiring. It must be shorter than the
   * servers' session timeout. Default 300,000.
   */
  readonly keepAliveMs?: number | undefined;
  /**
   * Milliseconds between two requests for the current members, which the client sends along with calls; 0: never.
   * Default 5000.
   */
  readonly refreshMs?: number | undefined;
  /** Default `Math.random`. */
  readonly random?: Random | undefined;
  /** Default {@link systemClock}. */
  readonly clock?: Clock | undefined;
}

export interface ResolvedClientOptions {
  readonly timeoutMs: number;
  /** Takes the place of `timeoutMs` while a long request or answer is moving. */
  readonly movingTimeoutMs: number;
  readonly maxInFlight: number;
  readonly backoffMs: { readonly min: number; readonly max: number };
  readonly sessions: boolean;
  readonly keepAliveMs: number;
  readonly refreshMs: number;
  readonly random: Random;
  readonly clock: Clock;
}

/** Throws {@link InvalidArgumentError}. */
export function resolveClientOptions(options: ClientOptions): ResolvedClientOptions {
  const { timeoutMs = 5000, maxInFlight = 10_000, backoffMs = { min: 20, max: 200 } } = options;
  checkTimeout(timeoutMs);
  if (typeof options.connector?.connect !== 'function') {
    throw new InvalidArgumentError('invalid connector: pass the result of a call such as tcpConnector()');
  }
  if (!Number.isSafeInteger(maxInFlight) || maxInFlight < 1) {
    throw new InvalidArgumentError(`maxInFlight is ${maxInFlight}: give a number of calls from 1`);
  }
  if (!(backoffMs.min > 0 && backoffMs.max >= backoffMs.min)) {
    throw new InvalidArgumentError(
      `backoffMs is ${backoffMs.min} to ${backoffMs.max}: give milliseconds, 0 < min <= max`,
    );
  }
  const { token } = options;
  if (token !== undefined && !isToken(token)) {
    throw new InvalidArgumentError('token is malformed: give one word of 1 to 1024 letters, digits and signs');
  }
  const { sessions = true, keepAliveMs = 300_000, refreshMs = 5000 } = options;
  checkTimeout(keepAliveMs, 'keepAliveMs');
  if (refreshMs !== 0) checkTimeout(refreshMs, 'refreshMs');
  const { random = Math.random, clock = systemClock() } = options;
  const times = { timeoutMs, movingTimeoutMs: options.timeoutMs ?? 60_000, backoffMs, keepAliveMs, refreshMs };
  return { ...times, maxInFlight, sessions, random, clock };
}
