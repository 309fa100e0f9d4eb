import { fromBinary } from '@raft/kv/internal';
import type { EtcdContext } from '../context.js';
import { Code, EtcdError, etcdError } from '../errors.js';
import type { RunTxn } from '../kv/methods.js';
import { type EtcdStream, type Method, method, type StreamHandler } from '../method.js';
import { type CampaignRequest, type KeyValue, type LeaderKey, type LeaderResponse, schema } from '../wire/schema.js';
import { ChangeWaits } from './changes.js';
import { createdAt, found, getContender, prefixOf, put, remove, transaction } from './operations.js';
import { Queues } from './queue.js';

/** etcd's Lock and Election services. */
export function concurrencyMethods(context: EtcdContext, kvTxn: RunTxn): Method[] {
  // etcd reports the errors of these services as Unknown, with their usual text.
  const txn: RunTxn = (request, call) =>
    kvTxn(request, call).catch((error: unknown) => {
      throw error instanceof EtcdError && error.code === Code.notFound ? unknown(error.message) : error;
    });
  const changes = new ChangeWaits(context);
  const queues = new Queues(context, txn, changes);

  /** Sends the leader, each value that it proclaims, and then the same for each later leader. */
  function observe(stream: EtcdStream<LeaderResponse>): StreamHandler<CampaignRequest> {
    let drained = (): void => {};
    let sentRevision = 0;
    let isStarted = false;

    async function send(kv: KeyValue, revision: number): Promise<void> {
      if (kv.modRevision === sentRevision) return;
      sentRevision = kv.modRevision;
      while (!stream.isWritable && !stream.signal.aborted) await new Promise<void>((resolve) => (drained = resolve));
      await stream.whenRoom(kv.key.length + kv.value.length);
      stream.send({ header: context.header(revision), kv });
    }

    async function follow(name: Uint8Array): Promise<never> {
      for (;;) {
        const { revision, responses } = await queues.retry(transaction([getContender(name)]), stream);
        const leader = found(responses[0]);
        if (leader === undefined) await changes.after(revision, [{ prefix: prefixOf(name) }], stream.signal);
        else await followTerm(leader, revision);
      }
    }

    async function followTerm(leader: KeyValue, readAt: number): Promise<void> {
      await send(leader, readAt);
      for (let seen = readAt; ;) {
        const batch = await changes.after(seen, [{ key: leader.key }], stream.signal);
        if (batch.length === 0) return;
        for (const { value, revision, version, lease } of batch) {
          if (value === undefined) return;
          await send({ ...leader, value: fromBinary(value), modRevision: revision, version, lease }, revision);
          seen = revision;
        }
      }
    }

    return {
      onRequest({ name }) {
        if (isStarted) throw new EtcdError(Code.invalidArgument, 'Observe takes one request');
        isStarted = true;
        follow(Uint8Array.from(name)).catch((error: unknown) => stream.end(error));
      },
      onDrain: () => drained(),
      onClose: () => drained(),
    };
  }

  return [
    method({
      name: 'v3lockpb.Lock/Lock',
      paths: ['lock/lock'],
      role: 'write',
      isWaiting: true,
      request: schema.CampaignRequest,
      response: schema.LockResponse,
      async handle(request, call) {
        const { key, confirmedAt } = await queues.waitForTurn({ ...request, value: new Uint8Array(0) }, call);
        return { header: context.header(confirmedAt), key };
      },
    }),
    method({
      name: 'v3lockpb.Lock/Unlock',
      paths: ['lock/unlock'],
      role: 'write',
      request: schema.UnlockRequest,
      response: schema.HeaderResponse,
      handle: async ({ key }, call) => ({
        header: context.header((await txn(transaction([remove(checkKey(key))]), call)).revision),
      }),
    }),
    method({
      name: 'v3electionpb.Election/Campaign',
      paths: ['election/campaign'],
      role: 'write',
      isWaiting: true,
      request: schema.CampaignRequest,
      response: schema.CampaignResponse,
      async handle(request, call) {
        const turn = await queues.waitForTurn(request, call);
        return { header: context.header(turn.joinedAt), leader: turn };
      },
    }),
    method({
      name: 'v3electionpb.Election/Proclaim',
      paths: ['election/proclaim'],
      role: 'write',
      request: schema.ProclaimRequest,
      response: schema.HeaderResponse,
      async handle({ leader, value }, call) {
        const { key, rev, lease } = required(leader);
        const { succeeded, revision } = await txn(transaction([put(key, value, lease)], createdAt(key, rev)), call);
        if (!succeeded) throw unknown('election: not leader');
        return { header: context.header(revision) };
      },
    }),
    method({
      name: 'v3electionpb.Election/Resign',
      paths: ['election/resign'],
      role: 'write',
      request: schema.ProclaimRequest,
      response: schema.HeaderResponse,
      async handle({ leader }, call) {
        const { key, rev } = required(leader);
        return { header: context.header((await txn(transaction([remove(key)], createdAt(key, rev)), call)).revision) };
      },
    }),
    method({
      name: 'v3electionpb.Election/Leader',
      paths: ['election/leader'],
      role: 'read',
      request: schema.CampaignRequest,
      response: schema.LeaderResponse,
      async handle({ name }, call) {
        const { revision, responses } = await txn(transaction([getContender(name)]), call);
        const kv = found(responses[0]);
        if (kv === undefined) throw unknown('election: no leader');
        return { header: context.header(revision), kv };
      },
    }),
    method({
      name: 'v3electionpb.Election/Observe',
      paths: ['election/observe'],
      role: 'read',
      request: schema.CampaignRequest,
      response: schema.LeaderResponse,
      open: observe,
    }),
  ];
}

function required(leader: LeaderKey | undefined): LeaderKey {
  if (leader === undefined) throw unknown('"leader" field must be provided');
  checkKey(leader.key);
  return leader;
}

function checkKey(key: Uint8Array): Uint8Array {
  if (key.length === 0) throw unknown(etcdError('emptyKey').message);
  return key;
}

function unknown(message: string): EtcdError {
  return new EtcdError(Code.unknown, message);
}
