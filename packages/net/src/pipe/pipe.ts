import type { Address } from '@raft/core';

/** A connection that carries whole messages in order, or ends: a WebSocket, for instance. */
export interface Pipe {
  /** Sends a message. `sent` runs later, once the pipe takes another. Ignored when the pipe is not open. */
  send(message: Uint8Array, sent: () => void): void;
  /** Ends the connection at once, also one that is still opening. `closed` follows. */
  close(): void;
}

/** None is called before the function that got them has returned. */
export interface PipeEvents {
  /** Only for a pipe that this side opens. */
  opened(): void;
  received(message: Uint8Array): void;
  /** Called once, also if the pipe never opened. */
  closed(reason: string): void;
}

/** The network that {@link pipeTransport} uses. */
export interface PipeNetwork {
  /** Opens a pipe to another node. May throw for an address that this network cannot have. */
  connect(address: Address, events: PipeEvents): Pipe;
  /** Calls `accept` for each pipe that another node opens. Resolves once they can, and rejects if they never will. */
  listen(address: Address, accept: (open: (events: PipeEvents) => Pipe) => void): Promise<PipeListener>;
}

export interface PipeListener {
  /** With the actual port. Default: the one that was asked for. */
  readonly address?: Address;
  close(): void | Promise<void>;
}
