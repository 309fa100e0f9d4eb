import type { RaftNode } from '@raft/core';

/** Most probes time out after one second. */
const readTimeoutMs = 900;

type ReadableNode = Pick<RaftNode<never, unknown, never, unknown>, 'status' | 'barrier'>;

/** Checks whether a node can serve linearizable reads. After a restart, it must first replay its log. */
export class Readiness {
  readonly #node: ReadableNode;
  #check: Promise<string | undefined> | undefined;

  constructor(node: ReadableNode) {
    this.#node = node;
  }

  /** Resolves with the reason why reads fail, or undefined. Concurrent callers share one read. */
  check(): Promise<string | undefined> {
    this.#check ??= this.#read().finally(() => (this.#check = undefined));
    return this.#check;
  }

  async #read(): Promise<string | undefined> {
    const { state, leaderId } = this.#node.status();
    if (state !== 'running') return 'the node is stopped';
    if (leaderId === undefined) return 'no leader is known';
    try {
      await this.#node.barrier({ timeoutMs: readTimeoutMs });
      return undefined;
    } catch (error) {
      const { appliedIndex, commitIndex } = this.#node.status();
      if (appliedIndex < commitIndex) return `applying the log: at entry ${appliedIndex} of ${commitIndex}`;
      return error instanceof Error ? error.message : String(error);
    }
  }
}
