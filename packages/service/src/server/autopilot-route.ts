import { InvalidArgumentError } from '@raft/core';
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
      if (manager === undefined) throw new InvalidArgumentError('it is not running with discovery');
      return manager.respond(body, caller?.nodeId ?? '');
    },
    encode: (response) => response as Uint8Array,
  };
}
