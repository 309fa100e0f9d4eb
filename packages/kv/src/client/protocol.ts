import type { KnownHistory, Protocol, Scope } from '@raft/service/internal';
import type { KvValue } from '../types.js';
import { decodeResponse, type KeyValueResponse } from '../wire/response.js';

/** The scope of lease ids and fencing tokens in {@link KnownHistory}. It differs from every key, since no key is empty. */
export const leaseScope: Uint8Array = new Uint8Array(0);

/** Decodes the responses of a key-value server, and reports their revisions together with their keys. */
export const kvProtocol: Protocol<KeyValueResponse> = {
  decode: decodeResponse,
  observe(answer, history, epoch, key, keys) {
    switch (answer.type) {
      case 'set':
      case 'delete':
        return history.note(epoch, answer.revision, key);
      case 'get':
        return noteValue(history, epoch, answer.found, key);
      case 'compareAndSet':
        return answer.swapped
          ? history.note(epoch, answer.revision, key)
          : noteValue(history, epoch, answer.current, key);
      case 'list':
        for (const item of answer.items) noteValue(history, epoch, item, item.key);
        return history.note(epoch, answer.revision ?? 0);
      case 'getMany':
        for (const [at, item] of answer.items.entries()) noteValue(history, epoch, item, keys?.[at]);
        return history.note(epoch, answer.revision);
      case 'transaction':
        for (const [at, result] of answer.results.entries()) {
          // `keys` lists the keys of the success branch, then the keys of the failure branch.
          const scope = keys?.at(answer.succeeded ? at : at - answer.results.length);
          if (result.type === 'get') noteValue(history, epoch, result.found, scope);
          else if (result.type !== 'deletePrefix') history.note(epoch, answer.revision, scope);
        }
        return history.note(epoch, answer.revision);
      case 'grantLease':
        return history.note(epoch, answer.id, leaseScope);
      case 'revokeLease':
        return history.note(epoch, answer.revision);
      case 'listLeases':
        for (const { id } of answer.leases) history.note(epoch, id, leaseScope);
        return;
      case 'watch':
        for (const change of answer.changes) history.note(epoch, change.revision, change.key);
        return history.note(epoch, answer.next - 1);
      default:
    }
  },
};

function noteValue(history: KnownHistory, epoch: number, found: KvValue | undefined, key: Scope | undefined): void {
  if (found === undefined) return;
  history.note(epoch, found.revision, key);
  // The other indexes are lower than the revision, so they matter only after the history has changed.
  if (history.epoch === 0) return;
  history.note(epoch, found.createRevision ?? 0, key);
  if (found.lease !== undefined) history.note(epoch, found.lease, leaseScope);
}
