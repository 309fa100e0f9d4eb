import { decodeHelloReply, encodeHello } from '@raft/proto/internal';
import type { HelloReply } from '@raft/proto/internal';
import { Outbound } from '../link/outbound.js';
import type { DialOptions } from '../link/outbound.js';
import { SerialWriter } from '../link/writer.js';
import type { NextMessage } from '../link/writer.js';
import type { PeerWriter } from '../peer/peer.js';
import type { Pipe, PipeNetwork } from './pipe.js';

/** A pipe carries a Hello and its reply, then envelopes. An empty message is a ping, which the other side echoes. */
export class OutboundPipe extends Outbound {
  // A pipe reports only whole messages.
  readonly isReceiving = false;
  readonly blockedAt = undefined;
  receivedBytes = 0;
  readonly #pipe: Pipe | undefined;
  /** Why this side closed the pipe. */
  #closeReason: string | undefined;

  constructor(options: DialOptions, network: PipeNetwork) {
    super(options, true);
    try {
      this.#pipe = network.connect(options.address, {
        opened: () => this.#pipe?.send(encodeHello(options.hello), () => {}),
        received: (message) => this.#onMessage(message),
        closed: (reason) => this.onClosed({ reason: this.#closeReason ?? reason }),
      });
    } catch (error) {
      options.clock.defer(() => this.onClosed({ reason: reasonOf(error) }));
    }
  }

  writer(next: NextMessage): PeerWriter {
    const send: Pipe['send'] = (message, sent) => this.#pipe?.send(message, sent);
    return new SerialWriter(send, next, (task) => this.options.clock.defer(task));
  }

  ping(): void {
    this.#pipe?.send(new Uint8Array(0), () => {});
  }

  finish(reason: string): void {
    this.destroy(reason);
  }

  destroy(reason: string): void {
    this.#closeReason ??= reason;
    this.#pipe?.close();
  }

  #onMessage(message: Uint8Array): void {
    // Add one, so that a pong counts.
    this.receivedBytes += message.length + 1;
    if (this.state !== 'handshake' || this.#closeReason !== undefined) return;
    let reply: HelloReply;
    try {
      reply = decodeHelloReply(message);
    } catch (error) {
      return this.destroy(reasonOf(error));
    }
    this.onReply(reply);
  }
}

const reasonOf = (error: unknown): string => (error instanceof Error ? error.message : String(error));
