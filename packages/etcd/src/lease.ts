import { type LogIndex, RaftError, UnknownOutcomeError } from '@raft/core';
import { minUniqueId, type StoreAnswer, type StoreResult } from '@raft/kv/internal';
import { kvV1 } from '@raft/proto';
import type { EtcdContext } from './context.js';
import { Code, EtcdError, etcdError } from './errors.js';
import { type EtcdCall, type EtcdStream, type Method, method, type StreamHandler } from './method.js';
import type { Id } from './wire/message.js';
import { type LeaseRequest, type LeaseResponse, schema } from './wire/schema.js';

/** In seconds. Like etcd, raise a shorter TTL, which would not outlast an election. */
const minTtl = 2;
const maxTtl = 9_000_000_000;
/** The memory that a lease takes in the store. */
const leaseBytes = 600;
const maxRenewals = 1000;
/** LeaseTimeToLive copies a lease's keys in one step. At the default key size limit, this many take 40 MiB. */
const maxListedKeys = 10_000;

/** A lease id is the log index of its grant, so no lease has any other value. */
const isPossible = (id: Id): id is LogIndex => typeof id === 'number' && id > 0;
const commandOf = (command: kvV1.Command.$Properties): Uint8Array => kvV1.Command.encode(command).finish();
/** `KvClient` can grant less than a second, but a TTL of 0 would mean that the lease has expired. */
const seconds = (ms: number): number => Math.max(1, Math.floor(ms / 1000));

export function leaseMethods(context: EtcdContext): Method[] {
  let hasWarned = false;

  function warnIfReusable(id: LogIndex): void {
    if (hasWarned || id >= minUniqueId) return;
    hasWarned = true;
    const message =
      'the log of this cluster did not start from the clock, so if all members lose their data, etcd clients may see ' +
      'their lease IDs and revisions reused; bootstrap the next cluster with raft-server, or with ' +
      'bootstrapFromClock on every node';
    /**
     * @event etcd_ids_reusable A later cluster could reuse lease IDs. [Restart etcd
     * clients](docs/coordination/etcd-clients.md#after-a-loss-of-data) if you replace this one.
     */
    context.service.logger('warn', message, { event: 'etcd_ids_reusable' });
  }

  return [
    method({
      name: 'Lease/LeaseGrant',
      paths: ['lease/grant'],
      role: 'write',
      request: schema.LeaseGrantRequest,
      response: schema.LeaseResponse,
      async handle(request, call) {
        if (request.id !== 0)
          throw new EtcdError(Code.unimplemented, 'cannot choose a lease ID; send 0 to be assigned one');
        if (request.ttl > maxTtl) throw etcdError('leaseTtlTooLarge');
        const ttl = Math.max(minTtl, request.ttl);
        const id = await grantLease(context, ttl, call);
        warnIfReusable(id);
        return { header: await headerAfterWrite(context, call), id, ttl };
      },
    }),
    method({
      name: 'Lease/LeaseRevoke',
      paths: ['lease/revoke', 'kv/lease/revoke'],
      role: 'write',
      request: schema.LeaseRequest,
      response: schema.HeaderResponse,
      async handle({ id }, call) {
        const result = isPossible(id) && (await context.propose(commandOf({ revokeLease: { id } }), 0, call));
        if (!result || !resultOf(result, 'revokeLease').existed) throw etcdError('leaseNotFound');
        return { header: await headerAfterWrite(context, call) };
      },
    }),
    method({
      name: 'Lease/LeaseKeepAlive',
      paths: ['lease/keepalive'],
      role: 'write',
      isUrgent: true,
      request: schema.LeaseRequest,
      response: schema.LeaseResponse,
      open: (stream) => keepAlive(context, stream),
    }),
    method({
      name: 'Lease/LeaseTimeToLive',
      paths: ['lease/timetolive', 'kv/lease/timetolive'],
      role: 'read',
      request: schema.LeaseTimeToLiveRequest,
      response: schema.LeaseTimeToLiveResponse,
      async handle({ id, keys: withKeys }, call) {
        let lease = await readLease(context, id, 'linearizable', call);
        if (lease !== undefined && withKeys) {
          if (lease.keyCount > maxListedKeys) {
            throw new EtcdError(
              Code.invalidArgument,
              `the lease has too many keys to list (the limit is ${maxListedKeys})`,
            );
          }
          await call.whenRoom(lease.keyCount * 64);
          lease = await readLease(context, id, 'local', call, true);
        }
        const header = await context.localHeader(call);
        if (lease === undefined) return { header, id, ttl: -1 };
        return {
          header,
          id,
          ttl: Math.floor(lease.remainingMs / 1000),
          grantedTtl: seconds(lease.ttlMs),
          keys: lease.keys,
        };
      },
    }),
    method({
      name: 'Lease/LeaseLeases',
      paths: ['lease/leases', 'kv/lease/leases'],
      role: 'read',
      request: schema.EmptyRequest,
      response: schema.LeaseLeasesResponse,
      async handle(_, call) {
        const leases: { id: LogIndex }[] = [];
        for (let more = true; more;) {
          const after = leases.at(-1)?.id ?? 0;
          const answer = await context.read(
            { type: 'listLeases', after },
            after === 0 ? 'linearizable' : 'local',
            call,
          );
          const page = answer as StoreAnswer & { type: 'listLeases' };
          for (const { id } of page.leases) leases.push({ id });
          more = page.more;
          await call.whenRoom(leases.length * 64);
        }
        return { header: await context.localHeader(call), leases };
      },
    }),
  ];
}

/** `ttl` is in seconds. */
export async function grantLease(context: EtcdContext, ttl: number, call: EtcdCall): Promise<LogIndex> {
  const result = await context.propose(commandOf({ grantLease: { ttlMs: ttl * 1000 } }), leaseBytes, call);
  return resultOf(result, 'grantLease').id;
}

/** Requests that arrive while a renewal is being committed share the next command. */
function keepAlive(context: EtcdContext, stream: EtcdStream<LeaseResponse>): StreamHandler<LeaseRequest> {
  const pending: Id[] = [];
  let renewing: Promise<void> | undefined;

  async function renew(batch: readonly Id[]): Promise<void> {
    const ids = batch.filter(isPossible);
    // A revocation may be applied together with the renewal, so read the TTLs first, without delaying the command.
    const [before, result] = await Promise.all([
      Promise.all(batch.map(async (id) => readLease(context, id, 'local', stream))),
      ids.length > 0 && context.propose(commandOf({ renewLeases: { ids } }), 0, stream, false),
    ]);
    const missing = new Set<Id>(result ? resultOf(result, 'renewLeases').missing : []);
    const header = await context.localHeader(stream);
    const ttls = await Promise.all(
      batch.map(async (id, at) => {
        if (!isPossible(id) || missing.has(id)) return 0;
        // This member may not have applied the grant at the first read.
        const lease = before[at] ?? (await readLease(context, id, 'local', stream));
        return seconds(lease?.ttlMs ?? 0);
      }),
    );
    for (const [at, ttl] of ttls.entries()) stream.send({ header, id: batch[at]!, ttl });
  }

  async function renewAll(): Promise<void> {
    try {
      while (pending.length > 0) await renew(pending.splice(0, maxRenewals));
    } catch (error) {
      // Renewing twice does no harm, so clients should retry after an unknown outcome.
      stream.end(error instanceof RaftError && error.maybeDone ? etcdError('timeout') : error);
    }
    renewing = undefined;
  }

  return {
    onRequest({ id }) {
      pending.push(id);
      renewing ??= renewAll();
      return pending.length >= maxRenewals ? renewing : undefined;
    },
    onRequestsEnd: () => void Promise.resolve(renewing).then(() => stream.end()),
    onClose: () => void pending.splice(0),
  };
}

async function readLease(
  context: EtcdContext,
  id: Id,
  level: 'local' | 'linearizable',
  call: EtcdCall,
  withKeys = false,
) {
  if (!isPossible(id)) return undefined;
  const answer = await context.read({ type: 'leaseTime', id, withKeys }, level, call);
  return (answer as StoreAnswer & { type: 'leaseTime' }).lease;
}

/** The write has been applied, so an error from here on must not look like a failure that is safe to retry. */
async function headerAfterWrite(context: EtcdContext, call: EtcdCall) {
  return context.localHeader(call).catch((error: unknown) => {
    throw new UnknownOutcomeError('cannot read the revision', { cause: error });
  });
}

function resultOf<Type extends StoreResult['type']>(result: StoreResult, type: Type): StoreResult & { type: Type } {
  if (result.type !== type) throw new Error(`expected a ${type} result, got ${result.type}`);
  return result as StoreResult & { type: Type };
}
