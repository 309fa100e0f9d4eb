import type { GroupId } from '@raft/core';
import { validateHello, validateReply } from '../security/handshake.js';
import { type Batch, MessageQueue } from '../peer/message-queue.js';
import { validateCertificate } from '../security/tls.js';

// Deprecated aliases of this package's exports.

/** @deprecated Use {@link validateHello}. */
export const refuseHello: typeof validateHello = validateHello;

/** @deprecated Use {@link validateReply}. */
export const refuseReply: typeof validateReply = validateReply;

/** @deprecated Use {@link validateCertificate}. */
export const refuseCertificate: typeof validateCertificate = validateCertificate;

/** @deprecated Use {@link MessageQueue}. */
export class Outbox extends MessageQueue {
  /** @deprecated Use `chunkBytes`. */
  get pieceBytes(): number {
    return this.chunkBytes;
  }

  /** @deprecated Use `dropChunks`. */
  dropPieces(group?: GroupId): number {
    return this.dropChunks(group);
  }

  /** @deprecated Use `takeChunk`. */
  takePiece(): Batch | undefined {
    return this.takeChunk();
  }
}
