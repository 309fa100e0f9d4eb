import { type Call, type CallHandler, OverloadedError, RaftError, UnknownOutcomeError } from '@raft/core';
import { DecodeError } from '@raft/proto';
import { type ParsedRequest, parseRequest } from '../wire/request.js';
import {
  type Body,
  bodyBytes,
  encodeBody,
  encodeError,
  encodeResult,
  resultBody,
  statusBody,
} from '../wire/response.js';
import { inTurns } from './call-queue.js';
import type { KvNode } from './node.js';
import { KvOperations, type WriteOptions } from './operations.js';
import type { KvServiceOptions } from './options.js';

/** Answers up to this size are encoded at once; longer ones wait for their turn and for room in the connection. */
const shortAnswerBytes = 1024;

/**
 * Requests other than writes that are not safe to retry. Clients take a failed call to mean that nothing was changed, so
 * an internal error in one of these is reported as an unknown outcome.
 */
const changes: ReadonlySet<ParsedRequest['type']> = new Set(['changeMembers', 'transferLeadership']);

/**
 * Serves clients' requests (kv.proto's Request and Response) with a node. An error of the node is an answer; only a malformed request and a
 * mistake in the server fail the call. Throws {@link InvalidArgumentError} for limits that cannot work.
 */
export function kvService(node: KvNode, options: KvServiceOptions = {}): CallHandler {
  const operations = new KvOperations(node, options);
  // Under overload it is sent very often, so it is encoded once.
  const overloaded = encodeError(
    new OverloadedError('more requests wait than can be answered in time: try again later'),
  );
  const reject = (call: Call): void => call.respond(overloaded);
  return inTurns((call, waitedMs) => {
    try {
      const request = parseRequest(call.payload);
      // It has waited in its connection too, so its client would hardly see the answer. To serve it would make the next ones as late.
      if (2 * waitedMs > operations.timeout(request.timeoutMs)) reject(call);
      else serve(call, request, operations);
    } catch (error) {
      respondError(call, error, operations);
    }
  }, reject);
}

function serve(call: Call, request: ParsedRequest, operations: KvOperations): void {
  const { type, body, timeoutMs, session, forward, historyId } = request;
  operations.access.check(type, call.caller);
  if (historyId !== undefined) operations.history.check(historyId);
  const options = { timeoutMs: operations.timeout(timeoutMs), session, forward, call, caller: call.caller };
  switch (type) {
    case 'set':
    case 'delete':
    case 'compareAndSet':
      serveWrite(call, body, options, operations);
      return;
    case 'status':
      call.respond(encodeBody(statusBody(operations.status())));
      return;
    case 'get':
    case 'list':
      // A long value had its turn when it was read.
      serveOther(call, operations.perform(type, body, options), () => {}, operations, { hadTurn: type === 'get' });
      return;
    default: {
      const abort = new AbortController();
      const performing = operations.perform(type, body, { ...options, signal: abort.signal });
      // The changes of a watch had their turn when they were copied.
      if (type === 'watch')
        serveOther(call, performing, () => operations.cancelWatch(abort), operations, { hadTurn: true });
      else serveOther(call, performing, () => abort.abort(), operations, { isChange: changes.has(type) });
      return;
    }
  }
}

/** A cancelled call does not stop its command, which is in the log by then. */
function serveWrite(call: Call, command: Uint8Array, options: WriteOptions, operations: KvOperations): void {
  const fail = (error: unknown): void => respondError(call, proposalError(error, operations), operations);
  operations.write(command, options).then((result) => {
    try {
      // The answer to a compare-and-set may hold the current value, and so be long.
      if (result.type === 'compareAndSet') respond(call, resultBody(result), operations, fail);
      else call.respond(encodeResult(result));
    } catch (error) {
      fail(error);
    }
  }, fail);
}

function serveOther(
  call: Call,
  performing: Promise<Body>,
  cancel: () => void,
  operations: KvOperations,
  { hadTurn = false, isChange = false }: { readonly hadTurn?: boolean; readonly isChange?: boolean },
): void {
  let isCancelled = false;
  // V8 puts a function that is written into a property in the old generation, where it would keep each call alive.
  const oncancel = (): void => {
    isCancelled = true;
    cancel();
  };
  call.oncancel = oncancel;
  const fail = (error: unknown): void => {
    const mayHaveStarted = isChange && !(error instanceof DecodeError);
    respondError(call, mayHaveStarted ? proposalError(error, operations) : error, operations);
  };
  performing.then((body) => {
    if (isCancelled) return;
    try {
      if (hadTurn) call.respond(encodeBody(body));
      else respond(call, body, operations, fail, () => isCancelled);
    } catch (error) {
      fail(error);
    }
  }, fail);
}

function respond(
  call: Call,
  body: Body,
  operations: KvOperations,
  fail: (error: unknown) => void,
  isCancelled = (): boolean => false,
): void {
  const bytes = bodyBytes(body);
  if (bytes <= shortAnswerBytes) return call.respond(encodeBody(body));
  operations.answers.schedule(call, bytes, () => {
    if (isCancelled()) return;
    try {
      call.respond(encodeBody(body));
    } catch (error) {
      fail(error);
    }
  });
}

/** The error of a proposal as its client gets it. After a mistake in the node the outcome is unknown. */
export function proposalError(error: unknown, operations: KvOperations): RaftError {
  if (error instanceof RaftError) return error;
  operations.logger('error', 'a proposal met a mistake in the server', { error });
  return new UnknownOutcomeError('the proposal met a mistake in the server (see its log)');
}

function respondError(call: Call, error: unknown, operations: KvOperations): void {
  if (error instanceof RaftError) {
    call.respond(encodeError(error));
  } else if (error instanceof DecodeError) {
    call.fail(error.message);
  } else {
    operations.logger('error', 'a request met a mistake in the server', { error });
    call.fail('the request met a mistake in the server: see its log');
  }
}
