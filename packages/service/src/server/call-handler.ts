import { type Call, type CallHandler, InvalidArgumentError, OverloadedError, RaftError } from '@raft/core';
import { DecodeError, decodeMessage, kvV1 } from '@raft/proto';
import { type ParsedRequest, parseRequest } from '../wire/request.js';
import { encodeError } from '../wire/response.js';
import { autopilotRoute } from './autopilot-route.js';
import { queueCalls, type QueuedCall } from './call-queue.js';
import type { ServiceContext } from './context.js';
import { describeService, type Route, type Routes, shortResponseBytes } from './route.js';

interface ReceivedCall extends QueuedCall {
  readonly call: Call;
  /** Undefined if the request is malformed or has no route. */
  readonly request: ParsedRequest<Route> | undefined;
}

/**
 * Serves kv.proto's Request and Response with the given routes. A {@link RaftError} is sent as a response. Only a
 * malformed request or an internal error fails the call, which clients take to mean that nothing was changed.
 */
export function callHandler(
  context: ServiceContext,
  routes: Routes,
  encodeFailure: (error: RaftError) => Uint8Array = encodeError,
): CallHandler {
  const routesByTag = new Map([...Object.values(routes), autopilotRoute(context)].map((route) => [route.tag, route]));
  // This response is sent very often under overload, so it is encoded once.
  const overloaded = encodeError(new OverloadedError('too many requests are queued on the server: try again later'));
  const reject = ({ call }: ReceivedCall): void => call.respond(overloaded);
  const enqueue = queueCalls(start, reject, () => context.clock.now());

  function receive(call: Call): void {
    let request: ParsedRequest<Route> | undefined;
    let requests = 1;
    try {
      request = parseRequest(call.payload, routesByTag);
      requests = request?.type.countOf?.(request.body) ?? 1;
    } catch {
      // The error recurs when the call starts, and is reported then, so that malformed requests are throttled too.
    }
    enqueue({ call, request, requests, bytes: call.payload.length, isUrgent: request?.type.isUrgent === true });
  }

  function start(received: ReceivedCall, waitedMs: number): void {
    const { call } = received;
    try {
      const request = received.request ?? parseRequest(call.payload, routesByTag);
      if (request === undefined) throw unsupported(call.payload, routes);
      const timeoutMs = context.timeout(request.timeoutMs);
      // The request expired in the queue, so its client no longer waits for the result.
      if (waitedMs >= timeoutMs) reject(received);
      else serve(call, request, timeoutMs, waitedMs);
    } catch (error) {
      respondError(call, error);
    }
  }

  function serve(call: Call, request: ParsedRequest<Route>, timeoutMs: number, waitedMs: number): void {
    const { type: route, body, session, forward, historyId } = request;
    const { caller } = call;
    context.access.check(route, caller);
    if (historyId !== undefined) context.history.check(historyId);
    const controller = route.abort && new AbortController();
    const options = { timeoutMs, waitedMs, signal: controller?.signal, session, forward, call, caller };
    const performing = route.perform(body, options);
    if (!(performing instanceof Promise)) return call.respond(route.encode(performing));

    let isCanceled = false;
    if (route.kind !== 'command') {
      // Create the closure in a local variable. V8 allocates a function literal that is assigned directly to a property
      // in the old generation, where it would keep the call alive.
      const oncancel = (): void => {
        isCanceled = true;
        if (controller !== undefined) route.abort?.(controller);
      };
      call.oncancel = oncancel;
    }
    const fail = (error: unknown): void => {
      const mayHaveStarted = route.kind === 'command' || (route.kind === 'change' && !(error instanceof DecodeError));
      respondError(call, mayHaveStarted ? context.changeError(error) : error);
    };
    const respond = (reply: unknown, hasCapacity = false): void => {
      if (isCanceled) return;
      try {
        const bytes = hasCapacity ? 0 : (route.bytesOf?.(reply) ?? 0);
        if (bytes <= shortResponseBytes) call.respond(route.encode(reply));
        else context.answers.schedule(call, bytes, () => respond(reply, true));
      } catch (error) {
        fail(error);
      }
    };
    performing.then(respond, fail);
  }

  function respondError(call: Call, error: unknown): void {
    if (error instanceof RaftError) {
      call.respond(encodeFailure(error));
    } else if (error instanceof DecodeError) {
      call.fail(error.message);
    } else {
      context.logger('error', 'internal error in a request', { error });
      call.fail('internal server error; see the server log');
    }
  }

  return receive;
}

/**
 * The error for a request without a route. A request that belongs to another service gets a final error. An unknown one
 * fails the call, so that the client tries other servers, which may be newer.
 */
function unsupported(payload: Uint8Array, routes: Routes): Error {
  const { body: name } = decodeMessage(kvV1.Request, payload, 'request');
  if (name === undefined) return new DecodeError('malformed request: unknown request type');
  return new InvalidArgumentError(`this server does not support ${name} requests: it ${describeService(routes)}`);
}
