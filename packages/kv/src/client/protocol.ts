import { type Protocol, protoRequest, type Scope, type SeenIndexes } from '@raft/service/internal';
import type { KvValue } from '../types.js';
import { decodeResponse, type KeyValueResponse } from '../wire/response.js';

/** The scope of lease ids and fencing tokens. It differs from every key, since no key is empty. */
export const leaseScope: Uint8Array = new Uint8Array(0);

/** Decodes the responses of a key-value server, and reports their revisions together with their keys. */
export const kvProtocol: Protocol<KeyValueResponse> = {
  decode: decodeResponse,
  compactAnswer: (revision) => ({ type: 'set', revision }),
  // No key has revision 1, because the first entry of a log is never a command.
  filler: protoRequest({ compareAndSet: { key: new Uint8Array(1), expectedRevision: 1 } }),
  observe(answer, seen, key, keys) {
    switch (answer.type) {
      case 'set':
      case 'delete':
      case 'setTtl':
        return seen.note(answer.revision, key);
      case 'get':
        return noteValue(seen, answer.found, key);
      case 'compareAndSet':
        return answer.swapped ? seen.note(answer.revision, key) : noteValue(seen, answer.current, key);
      case 'list':
        for (const item of answer.items) noteValue(seen, item, item.key);
        return seen.note(answer.revision ?? 0);
      case 'getMany':
        for (const [at, item] of answer.items.entries()) noteValue(seen, item, keys?.[at]);
        return seen.note(answer.revision);
      case 'transaction':
        for (const [at, result] of answer.results.entries()) {
          // `keys` lists the keys of the success branch, then the keys of the failure branch.
          const scope = keys?.at(answer.succeeded ? at : at - answer.results.length) ?? key;
          if (result.type === 'get') noteValue(seen, result.found, scope);
          else if (result.type !== 'deletePrefix') seen.note(answer.revision, scope);
        }
        return seen.note(answer.revision);
      case 'grantLease':
        return seen.note(answer.id, leaseScope);
      case 'revokeLease':
        return seen.note(answer.revision);
      case 'listLeases':
        for (const { id } of answer.leases) seen.note(id, leaseScope);
        return;
      case 'listLocks':
        for (const { holders } of answer.locks) for (const { token } of holders) seen.note(token, leaseScope);
        return;
      case 'watch':
        for (const change of answer.changes) seen.note(change.revision, change.key);
        return seen.note(answer.next - 1);
      default:
    }
  },
};

function noteValue(seen: SeenIndexes, found: KvValue | undefined, key: Scope | undefined): void {
  if (found === undefined) return;
  seen.note(found.revision, key);
  // The other indexes are lower than the revision, so they matter only after the history has changed.
  if (!seen.needsAll) return;
  seen.note(found.createRevision ?? 0, key);
  if (found.lease !== undefined) seen.note(found.lease, leaseScope);
}
