import { onAbort } from '@raft/core/internal';
import { kvV1 } from '@raft/proto';
import { decodeMessage } from '@raft/proto/internal';
import type { ServerStatus } from '../status.js';
import { encodeResponse } from '../wire/response.js';
import { statusToProto } from '../wire/status.js';
import type { ServiceContext } from './context.js';
import type { Route } from './route.js';

/** Maximum milliseconds for which a request is held. */
const maxWaitMs = 5000;

/**
 * Serves the status. A client whose server is silent waits here for the next leader. If thousands of clients polled
 * instead, they would take CPU time from the election that they are waiting for.
 */
export function statusRoute(context: ServiceContext): Route<Uint8Array> {
  /** The functions that end the held requests, with the term that each is waiting for. */
  const held = new Map<(response: Uint8Array) => void, number>();
  let isListening = false;

  function onRole(): void {
    if (held.size === 0) return;
    const status = context.status();
    let response: Uint8Array | undefined;
    for (const [end, term] of held) if (hasLeader(status, term)) end((response ??= encode(status)));
  }

  function hold(term: number, waitMs: number, signal: AbortSignal | undefined): Promise<Uint8Array> {
    // A server creates the service before its node.
    if (!isListening) context.node.on('role', onRole);
    isListening = true;
    return new Promise<Uint8Array | undefined>((resolve) => {
      const end = (response?: Uint8Array): void => {
        held.delete(end);
        timer.cancel();
        stopListening?.();
        resolve(response);
      };
      const timer = context.clock.setTimer(context.clock.now() + waitMs, () => end());
      const stopListening = signal && onAbort(signal, () => end());
      held.set(end, term);
    }).then((response) => response ?? encode(context.status()));
  }

  return {
    tag: 0x3a,
    role: 'read',
    // Members ask each other for their status, for example to learn how much memory the others have.
    isOpenToMembers: true,
    kind: 'read',
    perform(body, { timeoutMs = 0, signal, call, mayWait }) {
      const { awaitTerm } = decodeMessage(kvV1.StatusRequest, body, 'status request');
      const status = context.status();
      if (awaitTerm === 0 || hasLeader(status, awaitTerm) || (call?.mayWait?.() ?? mayWait?.()) === false)
        return encode(status);
      return hold(awaitTerm, Math.min(timeoutMs / 2, maxWaitMs), signal);
    },
    encode: (response) => response,
    abort: (controller) => controller.abort(),
  };
}

function hasLeader({ leaderId, term }: ServerStatus, minTerm: number): boolean {
  return leaderId !== undefined && term >= minTerm;
}

function encode(status: ServerStatus): Uint8Array {
  return encodeResponse({ status: statusToProto(status) });
}
