import type { Socket } from 'node:net';

/** The minimum traffic between two checks that counts as activity. Pings and their acknowledgments stay below it. */
export const minActiveBytes = 1024;

/** A duration that effectively disables a grpc-js keepalive timer. This transport does its own liveness checks. */
export const neverMs: number = 2 ** 31 - 1;

/**
 * Measures how long a connection has been silent. Any byte received, or accepted by the operating system for sending,
 * counts as activity. The grpc-js keepalive counts only ping acknowledgments, which can be queued behind megabytes of
 * data on a slow link, so it would close busy connections.
 */
export class Activity {
  readonly #socket: Socket;
  #received = 0;
  #sent = 0;
  #silentSince: number;

  constructor(socket: Socket, now: number) {
    this.#socket = socket;
    this.#silentSince = now;
  }

  /**
   * Returns the milliseconds since a check last saw progress, and whether at least {@link minActiveBytes} were received
   * or sent since the previous check. `isLate` means that the event loop was blocked, and resets the silent period.
   */
  check(
    now: number,
    isLate: boolean,
  ): { readonly silentMs: number; readonly isReceiving: boolean; readonly isSending: boolean } {
    const received = this.#socket.bytesRead;
    const sent = acceptedBytes(this.#socket);
    const isReceiving = received - this.#received >= minActiveBytes;
    const isSending = sent - this.#sent >= minActiveBytes;
    if (isLate || received !== this.#received || sent !== this.#sent) this.#silentSince = now;
    this.#received = received;
    this.#sent = sent;
    return { silentMs: now - this.#silentSince, isReceiving, isSending };
  }
}

/** Whether a write is blocked in the operating system. Node.js HTTP/2 reads nothing meanwhile, not even pings. */
export function isWriteBlocked(socket: Socket): boolean {
  return (handleOf(socket)?.writeQueueSize ?? 0) > 0;
}

/** Bytes that the operating system has accepted. HTTP/2 bypasses the socket's own counters. */
export function acceptedBytes(socket: Socket): number {
  const handle = handleOf(socket);
  return (handle?.bytesWritten ?? 0) - (handle?.writeQueueSize ?? 0);
}

function handleOf(socket: Socket): { bytesWritten?: number; writeQueueSize?: number } | null | undefined {
  return Reflect.get(socket, '_handle') as ReturnType<typeof handleOf>;
}
