import { type Caller, InvalidArgumentError } from '@raft/core';
import { DecodeError } from '@raft/proto';
import { WireReader } from '@raft/proto/internal';
import { type Route, type RouteOptions, type ServiceContext, sessionWithin } from '@raft/service/internal';
import { wrapCommand } from '../wire/command.js';
import type { KvNode } from './node.js';
import type { KvServiceOptions } from './options.js';
import { kvRoutes } from './routes.js';

/**
 * Takes a serialized request and resolves with the serialized response. Rejects with a `RaftError`; any other
 * error is an internal error. `signal` aborts when the client stops waiting, and `caller` identifies the client.
 * `mayWait` works like `Call.mayWait`.
 */
export type UnaryMethod = (
  payload: Uint8Array,
  signal?: AbortSignal,
  caller?: Caller,
  mayWait?: () => boolean,
) => Promise<Uint8Array>;

/** A service that a gRPC server can offer. This package does not depend on gRPC. */
export interface UnaryService {
  /** The name with its package, such as `kv.v1.KV`. */
  readonly name: string;
  readonly methods: Readonly<Record<string, UnaryMethod>>;
  /** Whether the methods reject callers without a valid token. It works like `CallHandler.checksTokens`. */
  readonly checksTokens?: boolean | undefined;
}

/** These may take longer than the default timeout. The client's own deadline aborts them. */
const longRequests: ReadonlySet<string> = new Set([
  'watch',
  'waitForLock',
  'changeMembers',
  'snapshot',
  'check',
  'backup',
]);
const longTimeoutMs = 60_000;

/**
 * Serves the unary methods of kv.proto's service. A follower forwards changes to the leader. Throws
 * {@link InvalidArgumentError} for invalid options.
 */
export function kvUnaryService(node: KvNode, options: KvServiceOptions = {}): UnaryService {
  const { context, routes } = kvRoutes(node, options);
  const methods: Record<string, UnaryMethod> = {};
  for (const [name, route] of Object.entries(routes)) {
    const timeoutMs = longRequests.has(name) ? longTimeoutMs : context.timeout(0);
    methods[name.charAt(0).toUpperCase() + name.slice(1)] = async (payload, signal, caller, mayWait) => {
      context.access.check(route, caller);
      try {
        const reply = await perform(context, route, payload, { timeoutMs, signal, caller, mayWait, forward: true });
        return onlyFieldOf(route.encode(reply));
      } catch (error) {
        throw error instanceof DecodeError ? new InvalidArgumentError(error.message) : error;
      }
    };
  }
  return { name: 'kv.v1.KV', methods, checksTokens: context.access.checksTokens };
}

function perform(context: ServiceContext, route: Route, payload: Uint8Array, options: RouteOptions): unknown {
  if (route.kind !== 'command') return route.perform(payload, options);
  const proposing = route.perform(wrapCommand(route.tag, payload), { ...options, session: sessionWithin(payload) });
  return Promise.resolve(proposing).catch((error: unknown) => {
    throw context.changeError(error);
  });
}

/** A unary method responds with the body of the Response, without the message around it. */
function onlyFieldOf(response: Uint8Array): Uint8Array {
  const reader = new WireReader(response);
  reader.varint();
  return response.subarray(reader.span(), reader.position);
}
