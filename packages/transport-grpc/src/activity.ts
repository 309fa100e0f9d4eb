import type { Socket } from 'node:net';

/** Pings and their acknowledgments take fewer bytes than this between two checks. */
export const minActiveBytes = 1024;

/** Disables a keepalive timer of grpc-js, because this transport decides for itself whether a connection is alive. */
export const neverMs: number = 2 ** 31 - 1;

/**
 * Measures how long a connection has been silent. Every received byte counts, and every byte that the system accepts
 * for sending. grpc-js counts only the answers to its pings, which may be behind megabytes on a slow link, and would
 * close a busy connection.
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
   * Returns the milliseconds since the last check that found progress, and whether much has arrived or was accepted
   * since the last check. `isLate`: this process was blocked, so the silence starts anew.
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

/** Whether a write waits for the operating system. Node's HTTP/2 reads nothing meanwhile, not even signs of life. */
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
