import { encodePooledSet } from '@raft/kv/internal';
import type { EtcdFailure, EtcdOperation, EtcdResponse, StoreAnswer, StoreResult } from '@raft/kv/internal';
import type { EtcdContext } from '../context.js';
import { Code, EtcdError, etcdError } from '../errors.js';
import { runSteps } from '../large-jobs.js';
import { type EtcdCall, type Method, method } from '../method.js';
import type { Encodable } from '../wire/message.js';
import { type ResponseOp, schema, type TxnRequest } from '../wire/schema.js';
import { encodeEtcd, encodeEtcdCompaction } from './commands.js';
import { Validator } from './validate.js';

/** Approximate memory that a new key needs beyond its bytes in the command. */
const recordBytes = 256;

/** The size of a large read is not known in advance. This estimate allows one per event-loop iteration. */
const largeReadBytes = 256 * 1024;

/** The store's limit on the result of a command. */
const largeWriteBytes = 4 * 1024 * 1024;

/** Runs a transaction for another service. Rejects with the error that a client of the KV service would get. */
export type RunTxn = (request: TxnRequest, call: EtcdCall) => Promise<EtcdResponse & { readonly type: 'txn' }>;

/** etcd's KV service. */
export function kvService(context: EtcdContext): { readonly methods: Method[]; readonly txn: RunTxn } {
  /**
   * Small reads finish as soon as their level is confirmed. Others run again once they can be sent, because all reads
   * that share a ReadIndex round would otherwise copy their results in one event-loop iteration.
   */
  async function read(operation: EtcdOperation, isLocal: boolean, call: EtcdCall): Promise<StoreAnswer> {
    const level = isLocal ? 'local' : 'linearizable';
    const answer = await context.read({ type: 'etcd', operation, onlyIfSmall: true }, level, call);
    if (!isOverLimit(answer)) return answer;
    await call.whenRoom(largeReadBytes);
    const larger = await context.read({ type: 'etcd', operation }, 'local', call);
    return isOverLimit(larger) ? readInSteps(operation, call) : larger;
  }

  /** Reads the state at one revision over several event-loop iterations, while writes continue. */
  async function readInSteps(operation: EtcdOperation, call: EtcdCall): Promise<StoreAnswer> {
    for (;;) {
      await call.whenRoom(0);
      const answer = await context.largeJobs.run('read', async () => {
        // Earlier results may have filled the connection. Other clients must not wait until this one has read them.
        if (call.isWritable === false) return undefined;
        const started = await context.read({ type: 'etcdLargeRead', operation }, 'local', call);
        const large = started as StoreAnswer & { type: 'etcdLargeRead' };
        return runSteps(large.steps, call.signal).finally(() => large.close());
      });
      if (answer !== undefined) return answer;
    }
  }

  /**
   * A result cannot wait for capacity once its command is in the log. So estimate its size from the local state, and
   * reserve space first if it is large.
   */
  async function write(operation: EtcdOperation, { puts, returned }: Validator, call: EtcdCall): Promise<StoreResult> {
    if (returned.length > 0) {
      const probe = { txn: { compare: [], success: returned, failure: [] } };
      const answer = await context.read({ type: 'etcd', operation: probe, onlyIfSmall: true }, 'local', call);
      if (isOverLimit(answer)) await call.whenRoom(largeWriteBytes);
    }
    const command = encodeEtcd(operation);
    return context.propose(command, puts === 0 ? 0 : command.length + puts * recordBytes, call);
  }

  function respond(result: StoreResult | StoreAnswer): object {
    if (result.type === 'set') return { header: context.header(result.revision) };
    const response = responseOf(result);
    return messageOf(response, context.header(response.revision));
  }

  const validator = (): Validator => new Validator(context.limits);

  function runTxn(request: TxnRequest, call: EtcdCall): Promise<StoreResult | StoreAnswer> {
    const checked = validator();
    const operation = checked.txn(request);
    if (!checked.writes) return read(operation, isSerializable(request), call);
    call.authorize('write');
    return write(operation, checked, call);
  }

  const methods = [
    method({
      name: 'KV/Range',
      paths: ['kv/range'],
      role: 'read',
      request: schema.RangeRequest,
      response: schema.RangeResponse,
      handle: async (request, call) => respond(await read(validator().range(request), request.serializable, call)),
    }),
    method({
      name: 'KV/Put',
      paths: ['kv/put'],
      role: 'write',
      request: schema.PutRequest,
      response: schema.PutResponse,
      // An async function would keep the request in memory until its command is applied.
      handle(request, call) {
        const checked = validator();
        const operation = checked.put(request);
        if (request.lease !== 0 || request.prevKv || request.ignoreValue || request.ignoreLease) {
          return write(operation, checked, call).then(respond);
        }
        // Replicas apply a plain set without decoding it.
        const command = encodePooledSet(request.key, request.value);
        return context.propose(command, command.length, call).then(respond);
      },
    }),
    method({
      name: 'KV/DeleteRange',
      paths: ['kv/deleterange'],
      role: 'write',
      request: schema.DeleteRangeRequest,
      response: schema.DeleteRangeResponse,
      async handle(request, call) {
        const checked = validator();
        return respond(await write(checked.deleteRange(request), checked, call));
      },
    }),
    method({
      name: 'KV/Txn',
      paths: ['kv/txn'],
      role: 'read',
      request: schema.TxnRequest,
      response: schema.TxnResponse,
      handle: async (request, call) => respond(await runTxn(request, call)),
    }),
    method({
      name: 'KV/Compact',
      paths: ['kv/compaction'],
      role: 'write',
      request: schema.CompactionRequest,
      response: schema.HeaderResponse,
      async handle({ revision }, call) {
        if (revision < 0) throw etcdError('compacted');
        if (!Number.isSafeInteger(revision)) throw etcdError('futureRevision');
        return respond(await context.propose(encodeEtcdCompaction(revision), 0, call));
      },
    }),
  ];
  const txn: RunTxn = async (request, call) =>
    responseOf(await runTxn(request, call)) as EtcdResponse & { type: 'txn' };
  return { methods, txn };
}

function responseOf(result: StoreResult | StoreAnswer): EtcdResponse {
  if (result.type !== 'etcd') throw errorOf(result.type === 'etcdFailure' ? result.reason : 'malformed');
  return result.response;
}

function isOverLimit(answer: StoreAnswer): boolean {
  return answer.type === 'etcdFailure' && (answer.reason === 'tooManyKeys' || answer.reason === 'responseTooLarge');
}

/** A transaction may read stale data only if it consists of ranges that all ask for that. */
function isSerializable({ success, failure }: TxnRequest): boolean {
  const operations = [...success, ...failure];
  return operations.length > 0 && operations.every(({ requestRange }) => requestRange?.serializable === true);
}

function messageOf(response: EtcdResponse, header: object): object {
  switch (response.type) {
    case 'range':
      return { header, kvs: response.kvs, more: response.more, count: response.count };
    case 'put':
      return { header, prevKv: response.prevKv };
    case 'deleteRange':
      return { header, deleted: response.deleted, prevKvs: response.prevKvs };
    case 'txn':
      return { header, succeeded: response.succeeded, responses: response.responses.map(responseOpOf) };
    case 'compact':
      return { header };
  }
}

/** As in etcd, an inner header has only the revision, and a nested transaction's header is empty. */
function responseOpOf(response: EtcdResponse): Encodable<ResponseOp> {
  if (response.type === 'txn') return { responseTxn: messageOf(response, {}) };
  const message = messageOf(response, { revision: response.revision });
  if (response.type === 'range') return { responseRange: message };
  return response.type === 'put' ? { responsePut: message } : { responseDeleteRange: message };
}

/** Clients retry on ResourceExhausted, so requests that exceed a fixed limit get InvalidArgument. */
function errorOf(reason: EtcdFailure): EtcdError {
  switch (reason) {
    case 'tooManyKeys':
      return new EtcdError(
        Code.invalidArgument,
        'the request examines too many keys; use a smaller range, or a limit without sorting',
      );
    case 'responseTooLarge':
      return new EtcdError(Code.invalidArgument, 'the response would be too large; use a limit or a smaller range');
    case 'malformed':
      return new EtcdError(Code.invalidArgument, 'malformed command; nothing was changed');
    default:
      return etcdError(reason);
  }
}
