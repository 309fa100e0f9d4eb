import type { NodeId } from '@raft/core';

/**
 * Tracks connectivity between nodes and clients: one-way cuts, isolated nodes and at most one partition. Each stays in
 * effect until it is healed.
 */
export interface Topology {
  cutOneWay(from: string, to: string): void;
  healPair(a: string, b: string): void;
  isolate(node: NodeId): void;
  rejoin(node: NodeId): void;
  partition(groups: readonly (readonly string[])[]): void;
  healAll(): void;
  /** Whether messages pass between two nodes. */
  connected(from: NodeId, to: NodeId): boolean;
  /**
   * Whether messages pass between a client and a node, in the given direction. Only a cut or partition that names the
   * client separates them.
   */
  clientConnected(from: string, to: string): boolean;
}

export function createTopology(): Topology {
  const cuts = new Map<string, Set<string>>();
  const isolated = new Set<NodeId>();
  const sides = new Map<string, number>();

  const isCut = (from: string, to: string): boolean => cuts.get(from)?.has(to) === true;

  return {
    cutOneWay(from, to) {
      cuts.getOrInsertComputed(from, () => new Set()).add(to);
    },
    healPair(a, b) {
      cuts.get(a)?.delete(b);
      cuts.get(b)?.delete(a);
    },
    isolate: (node) => void isolated.add(node),
    rejoin: (node) => void isolated.delete(node),
    partition(groups) {
      sides.clear();
      for (const [side, members] of groups.entries()) for (const member of members) sides.set(member, side);
    },
    healAll() {
      cuts.clear();
      isolated.clear();
      sides.clear();
    },
    connected: (from, to) =>
      !isCut(from, to) && !isolated.has(from) && !isolated.has(to) && sides.get(from) === sides.get(to),
    clientConnected(from, to) {
      if (isCut(from, to)) return false;
      // A client that is not listed in the partition can reach every side, so that a test can talk to all of them.
      const [a, b] = [sides.get(from), sides.get(to)];
      return a === undefined || b === undefined || a === b;
    },
  };
}
