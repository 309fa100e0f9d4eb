import { InvalidArgumentError, TransportError } from '@raft/core';
import type { Address, CallHandler, GroupId, NodeId, Receiver, Transport } from '@raft/core';
import { guard, guardLogger, logFailure, messageBytes } from '@raft/core/internal';
import { createConnector } from './channel.js';
import type { Endpoint, Hub } from './hub.js';
import { createLink } from './link.js';
import type { Link } from './link.js';

export interface MemoryTransportOptions {
  readonly nodeId: NodeId;
  /** An address that clients can use in addition to the node ID. Default: none. */
  readonly address?: Address | undefined;
  /** Handles client requests. Without a handler, they are rejected. */
  readonly onCall?: CallHandler | undefined;
}

const onCallFailed = logFailure(guardLogger(undefined), 'onCall');

export function createTransport(hub: Hub, options: MemoryTransportOptions): Transport {
  const { nodeId, address } = options;
  let onCall = options.onCall && guard(options.onCall, onCallFailed);
  const receivers = new Map<GroupId, Receiver>();
  const links = new Map<NodeId, Map<GroupId, Link>>();
  const calls = new Set<() => void>();
  const names = new Set(address === undefined ? [nodeId] : [nodeId, address]);
  let state: 'new' | 'started' | 'closed' = 'new';

  const endpoint: Endpoint = {
    nodeId,
    receiver: (group) => receivers.get(group),
    peerDown(peer) {
      for (const receiver of receivers.values()) receiver.peerDown?.(peer);
    },
    peerUp(peer) {
      for (const receiver of receivers.values()) receiver.peerUp?.(peer);
    },
    drain(peer, done) {
      const pending = [...(links.get(peer)?.values() ?? [])];
      let count = pending.length;
      if (count === 0) return done();
      for (const each of pending) each.drain(() => void (--count === 0 && done()));
    },
    call(call, lost) {
      if (onCall === undefined) return call.fail(`node ${nodeId} does not serve clients`);
      calls.add(lost);
      onCall(call);
    },
    release: (lost) => void calls.delete(lost),
  };

  function link(to: NodeId, group: GroupId): Link {
    const groups = links.getOrInsertComputed(to, () => new Map());
    return groups.getOrInsertComputed(group, () =>
      createLink({
        clock: hub.clock,
        random: hub.random,
        faults: () => hub.faults(),
        maxQueuedBytes: hub.maxQueuedBytes,
        deliver: (messages) => hub.deliver(nodeId, to, group, messages),
        dropped: (count) => void (hub.stats.dropped += count),
      }),
    );
  }

  return {
    sendLimits: {
      maxQueuedBytes: hub.maxQueuedBytes,
      maxMessageBytes: () => hub.maxQueuedBytes,
      validateSize(_group, message) {
        const bytes = messageBytes(message);
        if (bytes <= hub.maxQueuedBytes) return undefined;
        return `a message of ${bytes} bytes is too large; raise maxQueuedBytes (${hub.maxQueuedBytes})`;
      },
    },
    async start() {
      if (state !== 'new')
        throw new TransportError(
          'RAFT_TRANSPORT',
          `cannot start the transport of node ${nodeId}: it is already ${state}; create a new one`,
        );
      for (const name of names) {
        if (hub.endpoints.has(name)) {
          throw new TransportError(
            'RAFT_ADDRESS_IN_USE',
            `${name} is already on this network: close its transport first`,
          );
        }
      }
      state = 'started';
      hub.join(endpoint, names);
    },
    connector: () => createConnector(hub, { id: nodeId }, nodeId),
    serve(handler) {
      onCall = guard(handler, onCallFailed);
    },
    attach(group, receiver) {
      if (receivers.has(group)) throw new InvalidArgumentError(`group ${group} is already attached: detach it first`);
      receivers.set(group, receiver);
    },
    detach: (group) => void receivers.delete(group),
    setPeers() {},
    send(group, messages) {
      hub.stats.sent += messages.length;
      for (const message of messages) {
        if (state === 'started' && message.to !== nodeId) link(message.to, group).send(message);
        else hub.stats.dropped += 1;
      }
    },
    async close() {
      if (state === 'started') hub.leave(endpoint);
      state = 'closed';
      receivers.clear();
      for (const lost of calls) lost();
      calls.clear();
    },
  };
}
