import type { Address } from '@raft/core';

/** A connection that delivers whole messages in order until it closes, such as a WebSocket. */
export interface Pipe {
  /** Sends a message, and calls `sent` asynchronously when ready for the next. Ignored if the pipe is not open. */
  send(message: Uint8Array, sent: () => void): void;
  /** Closes the connection immediately, even if it is still opening. The `closed` event follows. */
  close(): void;
}

/** These callbacks are never called before the function they were passed to has returned. */
export interface PipeEvents {
  /** Called only for outbound pipes. */
  opened(): void;
  received(message: Uint8Array): void;
  /** Called once, also if the pipe never opened. */
  closed(reason: string): void;
}

/** The network that {@link pipeTransport} uses. */
export interface PipeNetwork {
  /** Opens a pipe to another node. May throw if the address is invalid for this network. */
  connect(address: Address, events: PipeEvents): Pipe;
  /** Calls `accept` for each inbound pipe. Resolves once it is listening, and rejects if it cannot listen. */
  listen(address: Address, accept: (open: (events: PipeEvents) => Pipe) => void): Promise<PipeListener>;
}

export interface PipeListener {
  /** The bound address, including the actual port. Default: the requested address. */
  readonly address?: Address;
  close(): void | Promise<void>;
}
