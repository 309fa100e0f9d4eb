import { InvalidArgumentError, NodeStoppedError } from '@raft/core';
import { membershipControlOf } from '@raft/core/internal';
import type { ServiceContext } from './context.js';
import type { Route } from './route.js';

/** Passes the reports of other instances to the node's autopilot. */
export function autopilotRoute({ node }: ServiceContext): Route {
  return {
    tag: 0x142,
    role: 'admin',
    isOnlyForMembers: true,
    kind: 'read',
    isUrgent: true,
    perform(body, { caller }) {
      const manager = membershipControlOf(node)?.manager;
      if (manager !== undefined) return manager.respond(body, caller?.nodeId ?? '');
      // A stopped node has no autopilot either. A leaving voter that took it for one with fixed peers would give up.
      if (node.status().state === 'stopped') throw new NodeStoppedError('the node is stopped');
      throw new InvalidArgumentError('it is not running with discovery');
    },
    encode: (response) => response as Uint8Array,
  };
}
