import { RaftError } from '@raft/core';
import { DecodeError } from '@raft/proto';
import { type EncodeRequest, protoRequest } from '../wire/request.js';
import type { ClusterResponse, ErrorResponse } from '../wire/response.js';
import { decodeBatchResponse } from '../wire/batch.js';
import type { KnownHistory, Scope } from './known-history.js';

/** A request that can be sent any number of times. */
export interface PreparedRequest<Type extends string = string> {
  readonly encode: EncodeRequest;
  /** The type of the request and of its response. */
  readonly type: Type;
  /**
   * - `read`: is idempotent, and is retried until the deadline.
   * - `command`: changes the state machine. In a session it is retried like a read.
   * - `change`: is retried only if it was certainly not applied.
   */
  readonly kind: 'read' | 'command' | 'change';
  /** The part of the state, such as a key, that the log indexes in the response refer to. */
  readonly scope?: Scope | undefined;
  /** Replaces `scope` in a request with several parts. It has one element per part. */
  readonly scopes?: readonly Uint8Array[] | undefined;
  /**
   * Milliseconds after which an idempotent request fails over, instead of half of its remaining time. A late response
   * to an abandoned attempt is still accepted, so a short value does not starve the call on a slow cluster.
   */
  readonly attemptMs?: number | undefined;
  /** Set for a `read` that only the leader serves, so that a follower may forward it. */
  readonly needsLeader?: boolean | undefined;
  /** Set if older servers do not know the request. The call then fails as soon as the servers keep refusing it. */
  readonly needsUpgrade?: boolean | undefined;
  /** Set if the request contains a number from an earlier response: it is valid only in this `KnownHistory.epoch`. */
  readonly epoch?: number | undefined;
}

/** A request that carries commands of several callers. `type` is the type of the first. */
export interface BatchRequest extends PreparedRequest {
  readonly size: number;
  typeAt(position: number): string;
}

function isSeveral(request: PreparedRequest): request is BatchRequest {
  return request.kind === 'command' && 'size' in request && (request as BatchRequest).size > 1;
}

/** A decoded response that is not an error. */
export interface Answer {
  readonly type: string;
}

/** The response to a batch of several commands. Each element may be an error. */
export interface BatchAnswer extends Answer {
  readonly type: 'batch';
  readonly answers: readonly Answer[];
}

export type AnswerOf<Own extends Answer, Type> = Type extends ClusterResponse['type']
  ? ClusterResponse & { readonly type: Type }
  : Own & { readonly type: Type };

/** Handles the responses of one kind of service. `Own` are those that it has in addition to the common ones. */
export interface Protocol<Own extends Answer> {
  /** Throws {@link DecodeError}. */
  decode(bytes: Uint8Array): Own | ClusterResponse | ErrorResponse;
  /** Reports the log indexes in a response to {@link KnownHistory.note}. */
  observe(
    answer: Own | ClusterResponse,
    history: KnownHistory,
    epoch: number,
    scope: Scope | undefined,
    scopes?: readonly Uint8Array[],
  ): void;
}

export const statusRequest: PreparedRequest<'status'> = {
  type: 'status',
  encode: protoRequest({ status: {} }),
  kind: 'read',
};

export function isError(response: Answer): response is ErrorResponse {
  return response.type === 'error';
}

export function isBatchAnswer(response: Answer): response is BatchAnswer {
  return response.type === 'batch';
}

/** Returns an {@link ErrorResponse} both for the server's own error and for a response that cannot be decoded. */
export function decodeServerResponse(
  protocol: Protocol<Answer>,
  bytes: Uint8Array,
  address: string,
  request: PreparedRequest,
): Answer {
  try {
    if (isSeveral(request)) return decodeBatch(protocol, bytes, request);
    return expectType(protocol.decode(bytes), request.type);
  } catch (error) {
    if (!(error instanceof DecodeError)) throw error;
    const message = `invalid response from ${address}: ${error.message}`;
    // The server may have applied a change whose response cannot be decoded.
    const unreadable = new RaftError('RAFT_CHANNEL_REFUSED', message, { maybeDone: true });
    const response: ErrorResponse = { type: 'error', error: unreadable, maybeDone: request.kind !== 'read' };
    return response;
  }
}

function decodeBatch(protocol: Protocol<Answer>, bytes: Uint8Array, batch: BatchRequest): Answer | BatchAnswer {
  const outcomes = decodeBatchResponse(bytes, batch.size);
  if (outcomes === undefined) return expectType(protocol.decode(bytes), 'batch');
  const answers: Answer[] = [];
  for (let at = 0; at < batch.size; at++) {
    const answer =
      typeof outcomes === 'number' ? { type: 'set', revision: outcomes + at } : protocol.decode(outcomes[at]!);
    answers.push(expectType(answer, batch.typeAt(at)));
  }
  return { type: 'batch', answers };
}

function expectType(response: Answer, type: string): Answer {
  if (response.type === type || response.type === 'error') return response;
  throw new DecodeError(`expected a ${type} response, got ${response.type}`);
}
