import type { Protocol } from '@raft/service/internal';
import { decodeResponse, type KeyValueResponse } from '../wire/response.js';

/** Decodes the responses of a key-value server, and reports their revisions together with their keys. */
export const kvProtocol: Protocol<KeyValueResponse> = {
  decode: decodeResponse,
  observe(answer, history, epoch, key) {
    switch (answer.type) {
      case 'set':
      case 'delete':
        return history.note(epoch, answer.revision, key);
      case 'get':
        return history.note(epoch, answer.found?.revision ?? 0, key);
      case 'compareAndSet':
        return history.note(epoch, answer.swapped ? answer.revision : (answer.current?.revision ?? 0), key);
      case 'list':
        for (const item of answer.items) history.note(epoch, item.revision, item.key);
        return;
      case 'watch':
        for (const change of answer.changes) history.note(epoch, change.revision, change.key);
        return history.note(epoch, answer.next - 1);
      default:
    }
  },
};
