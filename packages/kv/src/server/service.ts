import type { CallHandler } from '@raft/core';
import { callHandler } from '@raft/service/internal';
import { encodeError } from '../wire/response.js';
import type { KvExtension } from './extension.js';
import type { KvNode } from './node.js';
import type { KvServiceOptions } from './options.js';
import { kvRoutes } from './routes.js';

/**
 * Serves the key-value store, sessions and administration to remote clients. Pass it as `service` to `startNode`, or
 * its result as `onCall` to a transport. Throws `InvalidArgumentError` for invalid options.
 */
export function kvService(node: KvNode, options: KvServiceOptions = {}): CallHandler {
  return extendedKvService(node, options);
}

/** Like {@link kvService}, for a node that also runs another state machine. */
export function extendedKvService(node: KvNode, options: KvServiceOptions, extension?: KvExtension): CallHandler {
  const { context, routes, batch } = kvRoutes(node, options, extension);
  return callHandler(context, { ...routes, batch }, encodeError);
}
