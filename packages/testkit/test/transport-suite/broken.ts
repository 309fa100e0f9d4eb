import { ChannelError } from '@raft/core';
import type { Address, GroupId, Message, NodeId, Receiver } from '@raft/core';
import {
  bytes,
  calls,
  channels,
  otherCall,
  receivers,
  receives,
  receivesLate,
  sends,
  starts,
  transports,
} from './wrap.js';
import type { TransportFault } from './wrap.js';

/** Changes the addresses passed to `setPeers`. `first` has the first address of each peer. */
function setPeersAs(
  change: (id: NodeId, address: Address, first: ReadonlyMap<NodeId, Address>) => Address,
): TransportFault {
  return transports((inner) => {
    const first = new Map<NodeId, Address>();
    return {
      setPeers(group, addresses) {
        for (const [id, address] of addresses) if (!first.has(id)) first.set(id, address);
        inner.setPeers(group, new Map([...addresses].map(([id, address]) => [id, change(id, address, first)])));
      },
    };
  });
}

function synchronous(): TransportFault {
  return (world) => {
    const everyone = new Map<string, Receiver>();
    return transports((inner, nodeId) => ({
      attach(group, receiver) {
        inner.attach(group, receiver);
        everyone.set(`${nodeId}/${group}`, receiver);
      },
      send(group, messages) {
        for (const message of messages) everyone.get(`${message.to}/${group}`)?.receive([message]);
      },
    }))(world);
  };
}

/** Sends to the node at an address without checking its id. */
function anyId(): TransportFault {
  return (world) => {
    const whoIsAt = new Map<Address, NodeId>();
    return transports((inner, nodeId, { address }) => {
      whoIsAt.set(address, nodeId);
      const names = new Map<NodeId, NodeId>();
      return {
        setPeers(group, addresses) {
          for (const [id, at] of addresses) names.set(id, whoIsAt.get(at) ?? id);
          inner.setPeers(group, new Map([...addresses].map(([id, at]) => [names.get(id) ?? id, at])));
        },
        send: (group, messages) =>
          inner.send(
            group,
            messages.map((message) => ({ ...message, to: names.get(message.to) ?? message.to })),
          ),
      };
    })(world);
  };
}

function prefersAnnouncedAddresses(): TransportFault {
  return (world) => {
    const real = new Map<NodeId, Address>();
    return transports((inner, nodeId, { address }) => {
      real.set(nodeId, address);
      return {
        setPeers: (group, addresses) =>
          inner.setPeers(group, new Map([...addresses].map(([id, at]) => [id, real.get(id) ?? at]))),
      };
    })(world);
  };
}

function neverReconnects(): TransportFault {
  return transports((inner) => {
    const dead = new Set<NodeId>();
    return {
      attach: (group, receiver) =>
        inner.attach(group, {
          receive: (messages) => receiver.receive(messages),
          peerDown(peer) {
            dead.add(peer);
            receiver.peerDown?.(peer);
          },
          peerUp: (peer) => receiver.peerUp?.(peer),
        }),
      send: (group, messages) =>
        inner.send(
          group,
          messages.filter(({ to }) => !dead.has(to)),
        ),
    };
  });
}

/**
 * Queues messages without limit for peers that disconnected (`false`) or never connected (`undefined`), until they
 * connect.
 */
function queuesWithoutLimit(whenThere: false | undefined): TransportFault {
  return transports((inner) => {
    const isThere = new Map<NodeId, boolean>();
    let held: [GroupId, Message][] = [];
    return {
      attach: (group, receiver) =>
        inner.attach(group, {
          receive: (messages) => receiver.receive(messages),
          peerDown(peer) {
            isThere.set(peer, false);
            receiver.peerDown?.(peer);
          },
          peerUp(peer) {
            isThere.set(peer, true);
            for (const [group, message] of held) if (message.to === peer) inner.send(group, [message]);
            held = held.filter(([, { to }]) => to !== peer);
            receiver.peerUp?.(peer);
          },
        }),
      send(group, messages) {
        for (const message of messages) {
          if (isThere.get(message.to) === whenThere) held.push([group, message]);
          else inner.send(group, [message]);
        }
      },
    };
  });
}

/** Sends messages one at a time, so that none can overtake a snapshot chunk. */
function sendsSerially(): TransportFault {
  return transports((inner) => {
    const queue: [GroupId, Message][] = [];
    const next = (): void => {
      const [group, message] = queue[0] ?? [];
      if (group === undefined || message === undefined) return;
      inner.send(group, [message]);
      setTimeout(() => {
        queue.shift();
        next();
      }, 5);
    };
    return {
      send(group, messages) {
        for (const message of messages) if (queue.push([group, message]) === 1) next();
      },
    };
  });
}

/** Drops the oldest messages instead of the newest if the queue is full. */
function dropsTheOldest(): TransportFault {
  return transports((inner) => {
    const queued: Message[] = [];
    return {
      send(group, messages) {
        if (queued.length === 0) process.nextTick(() => inner.send(group, queued.splice(0).slice(-90)));
        queued.push(...messages);
      },
    };
  });
}

function chunksFillQueue(): TransportFault {
  return transports((inner) => {
    let pieces = 0;
    return {
      send(group, messages) {
        for (const message of messages) if (message.type === 'installSnapshot') pieces += 1;
        if (pieces < 40) inner.send(group, messages);
      },
    };
  });
}

/** Resolves requests in the order in which they were sent, with whichever response arrives next. */
function mixesResponses(): TransportFault {
  return channels((inner) => {
    const waiting: ((response: Uint8Array) => void)[] = [];
    return {
      request: (payload, options) =>
        new Promise((resolve, reject) => {
          waiting.push(resolve);
          inner.request(payload, options).then((response) => waiting.shift()?.(response), reject);
        }),
    };
  });
}

function oneAtATime(): TransportFault {
  return (world) => {
    let last: Promise<unknown> = Promise.resolve();
    return channels((inner) => ({
      request(payload, options) {
        const own = last.then(() => inner.request(payload, options));
        last = own.catch(() => {});
        return own;
      },
    }))(world);
  };
}

/** Loses all messages to a peer for 20 ms after the first one, also after a reconnect. The contract allows this. */
export function dropsWhileConnecting(): TransportFault {
  return transports((inner) => {
    const began = new Map<NodeId, number>();
    const isConnected = (peer: NodeId): boolean => {
      const now = performance.now();
      if (!began.has(peer)) began.set(peer, now);
      return now - (began.get(peer) as number) >= 20;
    };
    return {
      attach: (group, receiver) =>
        inner.attach(group, {
          receive: (messages) => receiver.receive(messages),
          peerDown(peer) {
            began.delete(peer);
            receiver.peerDown?.(peer);
          },
          peerUp: (peer) => receiver.peerUp?.(peer),
        }),
      send: (group, messages) =>
        inner.send(
          group,
          messages.filter(({ to }) => isConnected(to)),
        ),
    };
  });
}

const shared = new Uint8Array(300_000);

/** Faulty transports by the name of their fault. */
export const broken: Readonly<Record<string, TransportFault>> = {
  'modifies messages': receives((messages) =>
    messages.map((message) => ('storeId' in message ? { ...message, storeId: `${message.storeId}?` } : message)),
  ),
  'loses some messages': receives((messages) => messages.filter(({ term }) => term % 97 !== 13)),
  'reorders messages': receivesLate((messages) => messages.toReversed()),
  'sends only to the first peer in a send call': sends((messages) =>
    messages.filter(({ to }) => to === messages[0]?.to),
  ),
  'delivers synchronously within send': synchronous(),
  'mixes senders': receivesLate((messages) => messages),
  'sends everything to one group': transports((inner) => ({ send: (_, messages) => inner.send('g', messages) })),
  'throws for unknown peers': sends((messages) => {
    if (messages.some(({ to }) => to === '9')) throw new Error('who is 9?');
    return [...messages];
  }),
  'does not detach': transports(() => ({ detach() {} })),
  'sends in one direction only': sends((messages, nodeId) => (nodeId === '1' ? [...messages] : [])),
  'throws after close': transports((inner) => {
    let closed = false;
    return {
      close() {
        closed = true;
        return inner.close();
      },
      send(group, messages) {
        if (closed) throw new Error('closed');
        inner.send(group, messages);
      },
    };
  }),
  // The world still closes the inner transport.
  'keeps delivering after close': transports(() => ({ async close() {} })),
  'truncates large messages': bytes((data) => (data.length > 250_000 ? data.slice(1) : data)),
  'reuses its buffers': bytes((data) => {
    shared.set(data);
    return shared.subarray(0, data.length);
  }),
  'delivers views of large buffers': bytes((data) => {
    const large = new Uint8Array(1_000_000);
    large.set(data);
    return large.subarray(0, data.length);
  }),
  'ignores maxQueuedBytes': starts(({ nodeId, silenceable = false }) => ({ nodeId, silenceable })),
  'queues without limit for disconnected peers': queuesWithoutLimit(false),
  'queues without limit for peers that never connected': queuesWithoutLimit(undefined),
  'drops the oldest messages': dropsTheOldest(),
  'lets snapshot chunks fill the queue': chunksFillQueue(),
  'sends messages strictly one at a time': sendsSerially(),
  'blocks on the first peer in a send call': sends((messages) => messages.filter(({ to }) => to === messages[0]?.to)),
  'starves one group': sends((messages, _, group) => (group === 'small' ? [] : [...messages])),
  'never reconnects': neverReconnects(),
  'never reports peerDown': receivers((inner) => ({ receive: (messages) => inner.receive(messages) })),
  'never reports peerUp': receivers((inner) => ({
    receive: (messages) => inner.receive(messages),
    peerDown: (peer) => inner.peerDown?.(peer),
  })),
  'reports peer events to only one group': receivers((inner, group) => ({
    receive: (messages) => inner.receive(messages),
    peerDown: (peer) => (group === 'g' ? inner.peerDown?.(peer) : undefined),
    peerUp: (peer) => (group === 'g' ? inner.peerUp?.(peer) : undefined),
  })),
  'reports peerDown for connected peers': receivers((inner) => ({
    receive(messages) {
      inner.receive(messages);
      for (const { from } of messages) inner.peerDown?.(from);
    },
    peerDown: (peer) => inner.peerDown?.(peer),
    peerUp: (peer) => inner.peerUp?.(peer),
  })),
  'replies only to configured peers': transports((inner) => {
    const named = new Set<NodeId>();
    return {
      setPeers(group, addresses) {
        for (const id of addresses.keys()) named.add(id);
        inner.setPeers(group, addresses);
      },
      send: (group, messages) =>
        inner.send(
          group,
          messages.filter(({ to }) => named.has(to)),
        ),
    };
  }),
  'prefers announced addresses to those from setPeers': prefersAnnouncedAddresses(),
  'never forgets a removed peer': transports((inner) => {
    const all = new Map<NodeId, Address>();
    return {
      setPeers(group, addresses) {
        for (const [id, address] of addresses) all.set(id, address);
        inner.setPeers(group, all);
      },
    };
  }),
  'keeps using the first address of a peer': setPeersAs((id, address, first) => first.get(id) ?? address),
  'does not check the node id at an address': anyId(),
  'ignores the cluster id': starts(({ nodeId }) => ({ nodeId })),
  'ignores the call handler': starts(({ nodeId }) => ({ nodeId })),
  'truncates large responses': calls((handler) => (call) => {
    handler(otherCall(call, { respond: (payload) => call.respond(payload.subarray(0, 100_000)) }));
  }),
  'mixes up responses': mixesResponses(),
  'reorders requests': calls((handler) => {
    let held: Parameters<typeof handler>[0][] = [];
    return (call) => {
      held.push(call);
      setTimeout(() => {
        for (const each of held.toReversed()) handler(each);
        held = [];
      }, 10);
    };
  }),
  'turns a failed call into a response': calls((handler) => (call) => {
    handler(otherCall(call, { fail: () => call.respond(new Uint8Array(0)) }));
  }),
  'uses the last response to a call': calls((handler) => (call) => {
    let last = new Uint8Array(0);
    const respond = (payload: Uint8Array): void => {
      last = new Uint8Array(payload);
      setTimeout(() => call.respond(last), 10);
    };
    handler(otherCall(call, { respond }));
  }),
  'responds without a call handler': starts((options) => ({
    onCall: (call) => call.respond(call.payload),
    ...options,
  })),
  'ignores timeouts': channels((inner) => ({
    request: (payload, options) => inner.request(payload, { ...options, timeoutMs: 60_000 }),
  })),
  'does not cancel calls': calls((handler) => (call) => handler(otherCall(call, { oncancel: undefined }))),
  'ignores abort signals': channels((inner) => ({
    request: (payload, options) => inner.request(payload, { timeoutMs: options?.timeoutMs }),
  })),
  'reports every failed request as maybe delivered': channels((inner) => ({
    async request(payload, options) {
      try {
        return await inner.request(payload, options);
      } catch (error) {
        if (!(error instanceof ChannelError)) throw error;
        throw new ChannelError(error.code, error.message, 'maybe');
      }
    },
  })),
  'leaves requests hanging': channels((inner) => ({
    request: (payload, options) =>
      new Promise((resolve) => {
        inner.request(payload, options).then(resolve, () => {});
      }),
  })),
  'does not close channels': channels(() => ({ close() {} })),
  'never retries a failed connection': channels((inner) => {
    let failed: unknown;
    return {
      async request(payload, options) {
        if (failed !== undefined) throw failed as Error;
        return inner.request(payload, options).catch((error: unknown) => {
          failed = error;
          throw error;
        });
      },
    };
  }),
  'serves one request at a time': oneAtATime(),
};
