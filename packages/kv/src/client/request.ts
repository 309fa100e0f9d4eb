import { RaftError } from '@raft/core';
import { DecodeError } from '@raft/proto';
import { type EncodeRequest, otherRequest } from '../wire/request.js';
import { decodeResponse, type KvResponse } from '../wire/response.js';

/** A request that can be sent any number of times. */
export interface PreparedRequest<Type extends Answer['type'] = Answer['type']> {
  readonly encode: EncodeRequest;
  /** The type of the request and of its answer. */
  readonly type: Type;
  /**
   * - `read`: changes nothing, or nothing that matters when it is done twice. It is repeated until the deadline.
   * - `command`: changes the map. In a session it is repeated like a read.
   * - `change`: is repeated only if it was certainly not done.
   */
  readonly kind: 'read' | 'command' | 'change';
  /** The key whose revision the response contains. */
  readonly key?: Uint8Array | undefined;
  /** Set if the request contains a number from an earlier response: it is valid only in this `KnownHistory.epoch`. */
  readonly epoch?: number | undefined;
}

export type Answer = Exclude<KvResponse, { type: 'error' }>;
export type AnswerOf<Type extends Answer['type']> = Extract<Answer, { readonly type: Type }>;

export const statusRequest: PreparedRequest<'status'> = {
  type: 'status',
  encode: otherRequest({ status: {} }),
  kind: 'read',
};

/** The server's own error is a response, and so is an answer that cannot be read. */
export function decodeAnswer(answer: Uint8Array, address: string, request: PreparedRequest): KvResponse {
  try {
    const response = decodeResponse(answer);
    if (response.type === request.type || response.type === 'error') return response;
    throw new DecodeError(`asked for ${request.type}, it answers ${response.type}`);
  } catch (error) {
    if (!(error instanceof DecodeError)) throw error;
    const message = `${address} answers what is no answer: ${error.message}`;
    // The server may have done a change whose answer cannot be read.
    const unreadable = new RaftError('RAFT_CHANNEL_REFUSED', message, { maybeDone: true });
    return { type: 'error', error: unreadable, maybeDone: request.kind !== 'read' };
  }
}
