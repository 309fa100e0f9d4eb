import type { Connector } from '@raft/core';
import { KvClient } from '@raft/kv';
import type { KvStatus } from '@raft/kv';
import type { LiveNode, LiveStatus } from './report.js';

/** Milliseconds after which a node without an answer counts as silent. */
const timeoutMs = 1000;

interface Other {
  readonly address: string;
  status?: LiveStatus;
  isSilent: boolean;
  isAsked: boolean;
}

/** Asks the members of a cluster for their status, each again once it has answered. */
export class ClusterWatch {
  readonly #connector: Connector | undefined;
  readonly #others = new Map<string, Other>();
  #client: KvClient | undefined;

  /** Without a connector there are no others to ask. */
  constructor(connector: Connector | undefined) {
    this.#connector = connector;
  }

  /** Returns what is known of the nodes at these addresses, and asks them for more. */
  look(addresses: Readonly<Record<string, string>>): LiveNode[] {
    for (const [id, { address }] of this.#others) if (addresses[id] !== address) this.#others.delete(id);
    return Object.entries(addresses).map(([id, address]) => {
      let other = this.#others.get(id);
      if (other === undefined) this.#others.set(id, (other = { address, isSilent: false, isAsked: false }));
      if (!other.isAsked) void this.#ask(other);
      return { id, status: other.status, isSilent: other.isSilent };
    });
  }

  async #ask(other: Other): Promise<void> {
    if (this.#connector === undefined) return;
    const { address } = other;
    this.#client ??= new KvClient({ peers: [address], connector: this.#connector, sessions: false, refreshMs: 0 });
    other.isAsked = true;
    try {
      other.status = pick(await this.#client.status(address, { timeoutMs }));
      other.isSilent = false;
    } catch {
      // The page says which node does not answer.
      other.isSilent = true;
    } finally {
      other.isAsked = false;
    }
  }

  /** Closes the connections. Another look opens them again. */
  close(): void {
    this.#client?.close();
    this.#client = undefined;
    this.#others.clear();
  }
}

/** Leaves out what the page does not show. */
export function pick(status: LiveStatus | KvStatus): LiveStatus {
  const { role, term, leaderId, commitIndex, appliedIndex, firstIndex, lastIndex, snapshotIndex } = status;
  const { membership, peers, diskFull, healthy, writeMs = 0, writeP99Ms = 0, removed, votedFor, terms, sent } = status;
  return {
    role,
    term,
    leaderId,
    commitIndex,
    appliedIndex,
    firstIndex,
    lastIndex,
    snapshotIndex,
    membership,
    peers: peers.map(({ id, matchIndex, nextIndex, state }) => ({ id, matchIndex, nextIndex, state })),
    diskFull,
    healthy,
    writeMs,
    writeP99Ms,
    removed,
    votedFor,
    terms,
    sent,
  };
}
