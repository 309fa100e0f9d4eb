import type { CallHandler } from '@raft/core';
import { callHandler } from '@raft/service/internal';
import { encodeError } from '../wire/response.js';
import type { KvNode } from './node.js';
import type { KvServiceOptions } from './options.js';
import { kvRoutes } from './routes.js';

/**
 * Serves the key-value store, sessions and administration to remote clients. Pass it as `service` to `startNode`, or
 * its result as `onCall` to a transport. Throws {@link InvalidArgumentError} for invalid options.
 */
export function kvService(node: KvNode, options: KvServiceOptions = {}): CallHandler {
  const { context, routes, batch } = kvRoutes(node, options);
  return callHandler(context, { ...routes, batch }, encodeError);
}
