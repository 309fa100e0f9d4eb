import type { Address } from '@raft/core';
import type { StartedNode } from '@raft/testkit';
import { createProxy } from '../cluster/support/proxy.js';
import type { Proxy } from '../cluster/support/proxy.js';

/** Puts nodes behind proxies that can stop forwarding traffic without closing their connections. */
export interface Silencer {
  /** Starts a proxy for the node, and returns a copy of the node that has the proxy's address. */
  front<Node extends { readonly transport: StartedNode['transport']; readonly address: Address }>(
    node: Node,
  ): Promise<Node>;
  silence(node: { readonly address: Address }): void;
  close(): Promise<void>;
}

export function silencer(): Silencer {
  const proxies = new Map<Address, Proxy>();
  return {
    async front(node) {
      const proxy = await createProxy(() => node.address);
      proxies.set(proxy.address, proxy);
      return { ...node, address: proxy.address };
    },
    silence: ({ address }) => proxies.get(address)?.set('stalled'),
    async close() {
      await Promise.all([...proxies.values()].map((proxy) => proxy.close()));
    },
  };
}
