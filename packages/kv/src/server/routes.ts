import { InvalidArgumentError } from '@raft/core';
import { DecodeError, decodeMessage, kvV1 } from '@raft/proto';
import {
  clusterRoutes,
  detached,
  type Route,
  type RouteOptions,
  type Routes,
  ServiceContext,
} from '@raft/service/internal';
import { HistoryGoneError, LeaseNotFoundError } from '../errors.js';
import { checkKeyBytes, checkStartKey, checkValueBytes, type KvLimits, resolveLimits } from '../limits.js';
import type { StoreAnswer, StoreResult, KvSelection } from '../types.js';
import { BodyTag, type CommandSpans, parseCommand } from '../wire/command.js';
import { type Body, bodyBytes, changesBody, encodeBody, encodeResult, resultBody } from '../wire/response.js';
import {
  type CheckCommand,
  checkGrantLease,
  checkRenewLeases,
  checkRevokeLease,
  checkTransaction,
} from './commands.js';
import { LockWaits } from './lock-waits.js';
import type { StoreNode } from './node.js';
import type { KvServiceOptions } from './options.js';
import { KvReads } from './reads.js';
import { Watches } from './watches.js';

/** The cheapest query: it returns only the next revision. */
const nextRevision = { type: 'changes', from: 0 } as const;

/** The routes of a key-value server, and their context. Throws {@link InvalidArgumentError} for invalid options. */
export function kvRoutes(node: StoreNode, options: KvServiceOptions): { context: ServiceContext; routes: Routes } {
  const { memory, maxWatches = 10_000 } = options;
  const limits = resolveLimits(options);
  const context = new ServiceContext(node, options, {
    barrier: (readOptions) => node.read(nextRevision, readOptions),
    memoryLimitBytes: () => memory?.limitBytes,
  });
  const reads = new KvReads(node, context, limits);
  const watches = new Watches(node, maxWatches);
  const lockWaits = new LockWaits(node, maxWatches);

  function write(command: Uint8Array, request: RouteOptions): Promise<StoreResult> {
    const { type } = checkCommand(command, limits);
    return admit(command, type === 'delete' ? 0 : command.length, request);
  }

  /** Proposes a command if the memory that it may add is available. */
  function admit(command: Uint8Array, growthBytes: number, request: RouteOptions): Promise<StoreResult> {
    if (growthBytes === 0 || memory === undefined) return propose(command, request);
    const release = memory.admit(growthBytes);
    let proposing: Promise<StoreResult>;
    try {
      proposing = propose(command, request);
    } catch (error) {
      // On a follower, `propose` throws synchronously.
      release();
      throw error;
    }
    // Avoid `finally`, which would add two promises to every write.
    proposing.then(release, release);
    return proposing;
  }

  function propose(command: Uint8Array, request: RouteOptions): Promise<StoreResult> {
    // A command in a session is copied into its log entry anyway.
    const own = request.session === undefined ? detached(command) : command;
    return context.propose(request, (proposeOptions) => node.propose(own, proposeOptions));
  }

  async function watch(body: Uint8Array, { timeoutMs, signal, call, caller }: RouteOptions): Promise<Body> {
    const request = decodeMessage(kvV1.WatchRequest, body, 'watch request');
    const select = selectionOf(request);
    if (select !== undefined && 'key' in select) checkKeyBytes(select.key.length, limits);
    else if (select !== undefined) checkStartKey(select.prefix.length, limits);
    const { fromRevision: from, waitMs } = request;
    if (!context.history.has(from - 1)) {
      // This revision is ahead of the log. Waiting for it would silently skip all changes in between.
      context.role.checkHasLeader('linearizable');
      context.role.checkMember();
      const answer = await node.read(nextRevision, { timeoutMs, signal, level: 'linearizable' });
      const { next } = answer as StoreAnswer & { type: 'changes' };
      if (!context.history.has(from - 1)) throw new HistoryGoneError(from, next);
    }
    const changes = await watches.next({ select, from, waitMs }, { timeoutMs, signal, call });
    // The watch may have waited for a minute, and its token may have been revoked since.
    context.access.check({ role: 'read' }, caller);
    return changesBody(changes);
  }

  async function waitForLock(body: Uint8Array, { timeoutMs, signal, forward, caller }: RouteOptions): Promise<Body> {
    const { lease, waitMs } = decodeMessage(kvV1.WaitForLockRequest, body, 'wait for lock request');
    if (!forward) context.role.checkHasLeader('linearizable');
    context.role.checkMember();
    const holdsLock = await lockWaits.wait(lease, waitMs, { timeoutMs, signal });
    // As for a watch, the token may have been revoked during the wait.
    context.access.check({ role: 'read' }, caller);
    return { waitForLock: { holdsLock } };
  }

  const writeRoute = (tag: number): Route<StoreResult> => ({
    tag,
    // The body with its tag is a serialized Command.
    includesTag: true,
    role: 'write',
    kind: 'command',
    perform: write,
    encode: encodeResult,
    // The response to a compare-and-set may contain the current value.
    bytesOf: (result) => (result.type === 'compareAndSet' ? bodyBytes(resultBody(result)) : 0),
  });
  // The write role includes the read role, so it covers every operation in a transaction. A transaction that only reads
  // needs it too, because it is appended to the log.
  const commandRoute = (tag: number, check: CheckCommand, isUrgent = false): Route<StoreResult> => ({
    tag,
    isUrgent,
    role: 'write',
    kind: 'command',
    perform(body, request) {
      const { bytes, growthBytes } = check(body, limits);
      return admit(bytes, growthBytes, isUrgent ? { ...request, shed: false } : request);
    },
    encode: encodeAccepted,
    bytesOf: (result) => (result.type === 'transaction' ? bodyBytes(resultBody(result)) : 0),
  });
  const readRoute = (tag: number, perform: Route<Body>['perform']): Route<Body> => ({
    tag,
    role: 'read',
    kind: 'read',
    perform,
    encode: encodeBody,
  });
  // Gets and watches need no `bytesOf`, because they wait for connection capacity before copying values.
  const routes: Routes = {
    ...clusterRoutes(context),
    set: writeRoute(BodyTag.set),
    delete: writeRoute(BodyTag.delete),
    compareAndSet: writeRoute(BodyTag.compareAndSet),
    get: readRoute(BodyTag.get, (body, request) => reads.get(body, request)),
    list: { ...readRoute(BodyTag.list, (body, request) => reads.list(body, request)), bytesOf: bodyBytes },
    watch: { ...readRoute(BodyTag.watch, watch), abort: (controller) => watches.cancel(controller) },
    getMany: { ...readRoute(BodyTag.getMany, (body, request) => reads.getMany(body, request)), bytesOf: bodyBytes },
    transaction: commandRoute(BodyTag.transaction, checkTransaction),
    grantLease: commandRoute(BodyTag.grantLease, checkGrantLease),
    // Otherwise a burst of writes would cost every client its leases and locks.
    renewLeases: commandRoute(BodyTag.renewLeases, checkRenewLeases, true),
    revokeLease: commandRoute(BodyTag.revokeLease, checkRevokeLease),
    listLeases: {
      ...readRoute(BodyTag.listLeases, (body, request) => reads.listLeases(body, request)),
      bytesOf: bodyBytes,
    },
    waitForLock: { ...readRoute(BodyTag.waitForLock, waitForLock), abort: (controller) => watches.cancel(controller) },
  };
  return { context, routes };
}

/** Throws the error of a rejected command, so that a unary method reports it as a gRPC status. */
function encodeAccepted(result: StoreResult): Uint8Array {
  if (result.type !== 'rejected') return encodeResult(result);
  const { code, message } = result;
  throw code === 'RAFT_LEASE_NOT_FOUND' ? new LeaseNotFoundError(message) : new InvalidArgumentError(message);
}

function selectionOf({ key, prefix }: kvV1.WatchRequest.$Properties): KvSelection | undefined {
  if (key) return { key };
  return prefix ? { prefix } : undefined;
}

/** Throws {@link InvalidArgumentError} for a command that must not be appended to the log. */
function checkCommand(bytes: Uint8Array, limits: KvLimits): CommandSpans {
  let command: CommandSpans;
  try {
    command = parseCommand(bytes);
  } catch (error) {
    throw error instanceof DecodeError ? new InvalidArgumentError(error.message) : error;
  }
  checkKeyBytes(command.keyEnd - command.keyStart, limits);
  checkValueBytes(command.valueEnd - command.valueStart, limits);
  const { expected } = command;
  if (expected?.type === 'value') checkValueBytes(expected.end - expected.start, limits);
  return command;
}
