import type { RaftNode } from '@raft/core';

/** Most probes time out after one second. */
const readTimeoutMs = 900;

type ReadableNode = Pick<RaftNode<never, unknown, never, unknown>, 'status' | 'barrier'>;

/** The state of a node's TLS certificates. It is read for every request, so getters can follow a renewal. */
export interface MonitoredTls {
  /** When the node's certificate, or a CA that it relies on, first expires, in milliseconds since the Unix epoch. */
  readonly expiresAt: number;
  /** Whether the node also accepts connections without TLS. It then stays ready after `expiresAt`. */
  readonly optional?: boolean | undefined;
}

/** Open connections outlive the certificate, so reads still succeed although no client can connect. */
export function certificateProblem(tls: MonitoredTls | undefined): string | undefined {
  if (tls === undefined || tls.optional === true || tls.expiresAt >= Date.now()) return undefined;
  return `the TLS certificate or its CA expired on ${new Date(tls.expiresAt).toISOString()}`;
}

/**
 * Checks whether a node can serve linearizable reads. After a restart, it must first replay its log. After a loss of its
 * storage, its vote must also count again, because a rolling restart stops the next member as soon as this one is ready.
 */
export class Readiness {
  readonly #node: ReadableNode;
  readonly #tls: MonitoredTls | undefined;
  #check: Promise<string | undefined> | undefined;

  constructor(node: ReadableNode, tls?: MonitoredTls) {
    this.#node = node;
    this.#tls = tls;
  }

  /** Resolves with the reason why the node is not ready, or undefined. Concurrent callers share one read. */
  check(): Promise<string | undefined> {
    this.#check ??= this.#read().finally(() => (this.#check = undefined));
    return this.#check;
  }

  async #read(): Promise<string | undefined> {
    const { state, leaderId, autopilot, replicationStalled, diskFull, rebuildsIndexes } = this.#node.status();
    if (state !== 'running') return 'the node is stopped';
    const expired = certificateProblem(this.#tls);
    if (expired !== undefined) return expired;
    // A new member serves reads before it is promoted. If it were ready then, a deploy would stop the voter that it replaces.
    if (autopilot !== undefined && autopilot.phase !== 'member') {
      return `the node is ${autopilot.phase}${autopilot.waitingFor === undefined ? '' : `: waiting for ${autopilot.waitingFor}`}`;
    }
    if (leaderId === undefined) return 'no leader is known';
    if (rebuildsIndexes === true) return 'building the indexes of the tables';
    if (replicationStalled === true && !diskFull)
      return 'replication is stalled: no quorum stores the entries of this leader';
    try {
      await this.#node.barrier({ timeoutMs: readTimeoutMs });
      // Only a node that has caught up can tell from its log that it once had other storage.
      const { awaitsReadmission, role, healthy } = this.#node.status();
      // A sole voter keeps leading and serving reads while its disk hangs.
      if (role === 'leader' && !healthy && !diskFull) return 'the disk or the state machine is stalled';
      return awaitsReadmission === true ? 'the node has lost its data, and its vote does not count yet' : undefined;
    } catch (error) {
      const { appliedIndex, commitIndex, state: latest } = this.#node.status();
      // Anyone may ask, and the error that stopped the node can quote its data.
      if (latest !== 'running') return 'the node is stopped';
      if (appliedIndex < commitIndex) return `applying the log: at entry ${appliedIndex} of ${commitIndex}`;
      return error instanceof Error ? error.message : String(error);
    }
  }
}
