import { type CallOptions, ChannelError, RaftError } from '@raft/core';
import type { ErrorResponse } from '../../wire/response.js';
import { assert } from '../assert.js';
import { BatchSupport } from '../batch-support.js';
import type { ClientCall } from '../call.js';
import { type Discovery, reachTimeoutMs } from '../discovery.js';
import type { Lifetime } from '../lifetime.js';
import { type Answer, isError, type PreparedRequest, type Protocol, statusRequest } from '../request.js';
import { decodeServerResponse } from '../responses.js';
import { isRefusedCall } from '../retry-policy.js';
import type { Servers } from '../servers.js';
import { failure, type Outcome, type Stage } from './stage.js';

/** The outcome of a batch that was not sent, because the server may not know batches. */
export const batchUnsupported: Outcome = { type: 'batchUnsupported' };

/** Requests other than commands that a follower forwards to its leader when `forward` is set. */
const canForward: ReadonlySet<string> = new Set([
  'openSession',
  'keepSession',
  'closeSession',
  'members',
  'previewMembers',
  'changeMembers',
  'transferLeadership',
]);

export interface ConnectionParts {
  readonly servers: Servers;
  readonly discovery: Pick<Discovery, 'onAnswer'>;
  readonly protocol: Protocol<Answer>;
  readonly lifetime: Lifetime;
  /** The timeout of a probe for batch support. */
  readonly timeoutMs: number;
}

/** The last stage. It makes one attempt, at the server that is most likely the leader. */
export class ConnectionStage implements Pick<Stage, 'send'> {
  readonly #parts: ConnectionParts;
  readonly #respond: Stage['receive'];
  readonly #batchSupport: BatchSupport;

  constructor(parts: ConnectionParts, respond: Stage['receive']) {
    this.#parts = parts;
    this.#respond = respond;
    this.#batchSupport = new BatchSupport(parts.lifetime.clock, parts.protocol);
  }

  send(call: ClientCall): void {
    assert(call.attemptMs > 0 && call.attemptMs <= call.leftMs, 'an attempt ends by the deadline of its call');
    const { attempt } = call;
    const address = (call.address = this.#parts.servers.target);
    let response: Promise<Uint8Array> | undefined;
    try {
      response = this.#start(call, address);
    } catch (error) {
      // Respond asynchronously, so that a connector which always throws cannot cause endless recursion.
      response = Promise.reject(error);
    }
    if (response === undefined) return this.#respond(call, batchUnsupported);
    response.then(
      (bytes) => call.attempt === attempt && this.#respond(call, this.#answered(call, bytes)),
      (error: unknown) => call.attempt === attempt && this.#respond(call, this.#failed(call, error)),
    );
  }

  /** Sends a request to the given server. Resolves with its response, which may be an error. */
  async sendOnce(
    address: string,
    request: PreparedRequest,
    { timeoutMs, signal }: CallOptions & { readonly timeoutMs: number },
    historyId?: number,
  ): Promise<Answer> {
    const { servers, protocol } = this.#parts;
    const payload = request.encode({ timeoutMs, historyId });
    const bytes = await servers.channel(address).request(payload, { timeoutMs, signal });
    return decodeServerResponse(protocol, bytes, address, request);
  }

  #start(call: ClientCall, address: string): Promise<Uint8Array> | undefined {
    const { servers, timeoutMs } = this.#parts;
    if (call.size > 1 && !this.#batchSupport.check(servers.channel(address), timeoutMs)) return undefined;
    return servers.isUntried(address) ? this.#reachFirst(call, address) : this.#request(call, address, call.leftMs);
  }

  #request(call: ClientCall, address: string, leftMs: number): Promise<Uint8Array> {
    const { servers, protocol } = this.#parts;
    const { request, signal, slot, historyId } = call;
    // Every server has failed, so request forwarding: the leader may be reachable from a follower but not from here.
    const mustForward = call.failures >= servers.count || servers.isRelay(address);
    const forward =
      mustForward && (request.kind === 'command' || request.needsLeader === true || canForward.has(request.type));
    call.wasOldest = slot?.isOldest === true;
    const payload = request.encode({ timeoutMs: leftMs, session: slot?.position, forward, historyId });
    return servers.channel(address).request(payload, {
      timeoutMs: Math.min(call.attemptMs, leftMs),
      // Once a response starts arriving, allow it all the remaining time. Restarting on another server would be slower.
      receivingTimeoutMs: leftMs,
      movingTimeoutMs: leftMs + call.overtimeMs,
      signal,
      onLateAnswer:
        slot === undefined && request.attemptMs === undefined
          ? undefined
          : (bytes) => call.answeredLate(decodeServerResponse(protocol, bytes, address, request)),
    });
  }

  /** Probes a server before sending it a write, because a write with no response would have an unknown outcome. */
  async #reachFirst(call: ClientCall, address: string): Promise<Uint8Array> {
    const { servers, lifetime } = this.#parts;
    const { attempt, attemptMs, signal } = call;
    try {
      await this.sendOnce(address, statusRequest, { timeoutMs: Math.min(reachTimeoutMs, attemptMs), signal });
      servers.setReached(address);
    } catch (error) {
      if (!(error instanceof ChannelError) || error.code === 'RAFT_ABORTED') throw error;
      throw new ChannelError('RAFT_CHANNEL_LOST', `${address} is unreachable from this client: ${error.message}`, 'no');
    }
    // A call that a late response has ended no longer has a sequence number, and would be applied again.
    if (call.attempt !== attempt || lifetime.isClosed) {
      throw new ChannelError('RAFT_CHANNEL_LOST', 'the attempt was abandoned', 'no');
    }
    return this.#request(call, address, Math.max(1, call.deadline - lifetime.clock.now()));
  }

  #answered({ address, request }: ClientCall, bytes: Uint8Array): Outcome {
    try {
      const response = decodeServerResponse(this.#parts.protocol, bytes, address, request);
      if (!isError(response)) this.#parts.discovery.onAnswer(address);
      return response;
    } catch (error) {
      return failure(error);
    }
  }

  #failed({ address, size }: ClientCall, error: unknown): Outcome {
    if (!(error instanceof RaftError)) return failure(error);
    const { servers, lifetime } = this.#parts;
    // The server may have been downgraded.
    if (size > 1 && isRefusedCall(error) && !lifetime.isClosed) this.#batchSupport.forget(servers.channel(address));
    const response: ErrorResponse = { type: 'error', error, maybeDone: false };
    return response;
  }
}
