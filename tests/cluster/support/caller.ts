import { setTimeout as sleep } from 'node:timers/promises';
import { NodeStoppedError, RaftError } from '@raft/core';
import type { CallOptions } from '@raft/core';
import { encodeCompareAndSet, encodeSet } from '@raft/kv';
import type { KvAnswer, KvResult } from '@raft/kv';
import type { Cluster, KvRaftNode } from './cluster.js';

/** The outcome of a command. `refused` means that it was definitely not applied. */
export type Outcome =
  | { readonly end: 'done'; readonly result: KvResult }
  | { readonly end: 'refused' }
  | { readonly end: 'unknown' };

export async function outcomeOf(call: Promise<KvResult>): Promise<Outcome> {
  try {
    return { end: 'done', result: await call };
  } catch (error) {
    if (!(error instanceof RaftError)) throw error;
    const maybeDone = error.code === 'RAFT_UNKNOWN_OUTCOME' || (error instanceof NodeStoppedError && error.maybeDone);
    return { end: maybeDone ? 'unknown' : 'refused' };
  }
}

export const set = (node: KvRaftNode, key: string, value: string, options?: CallOptions): Promise<Outcome> =>
  outcomeOf(node.propose(encodeSet(key, value), options));

/** An `expected` of undefined requires the key to be absent. */
export function compareAndSet(
  node: KvRaftNode,
  key: string,
  expected: string | undefined,
  value: string,
  options?: CallOptions,
): Promise<Outcome> {
  const condition = expected === undefined ? ({ absent: true } as const) : { value: expected };
  return outcomeOf(node.propose(encodeCompareAndSet(key, condition, value), options));
}

/** Reads a key. Rejects with the node's error. */
export async function get(node: KvRaftNode, key: string, options?: CallOptions): Promise<string | undefined> {
  return textOf(await node.read({ type: 'get', key: Buffer.from(key) }, options));
}

export function textOf(answer: KvAnswer): string | undefined {
  return answer.type === 'get' && answer.found !== undefined ? Buffer.from(answer.found.value).toString() : undefined;
}

/** A cluster client that finds the leader and retries commands that were definitely not applied. */
export class Caller {
  readonly #cluster: Cluster;

  constructor(cluster: Cluster) {
    this.#cluster = cluster;
  }

  /** Sets a key. The outcome is either `done` or `unknown`. */
  set(key: string, value: string): Promise<Outcome> {
    return this.#repeat((node) => set(node, key, value));
  }

  /** Sets a key, retrying even after an unknown outcome. Use it only for keys that no other caller writes. */
  async setSurely(key: string, value: string): Promise<void> {
    while ((await this.set(key, value)).end !== 'done');
  }

  compareAndSet(key: string, expected: string | undefined, value: string): Promise<Outcome> {
    return this.#repeat((node) => compareAndSet(node, key, expected, value));
  }

  async get(key: string): Promise<string | undefined> {
    for (;;) {
      try {
        return await get(this.#leader(), key, { timeoutMs: 1000 });
      } catch (error) {
        if (!(error instanceof RaftError)) throw error;
        await sleep(10);
      }
    }
  }

  async #repeat(call: (node: KvRaftNode) => Promise<Outcome>): Promise<Outcome> {
    for (;;) {
      const outcome = await call(this.#leader());
      if (outcome.end !== 'refused') return outcome;
      await sleep(10);
    }
  }

  /** Returns the leader with the highest term, or any node if there is no leader. */
  #leader(): KvRaftNode {
    const nodes = this.#cluster.runningNodes.map((runningNode) => runningNode.node);
    const leaders = nodes.filter((node) => node.status().role === 'leader');
    const [best] = leaders.sort((a, b) => b.status().term - a.status().term);
    const node = best ?? nodes[0];
    if (node === undefined) throw new Error('no node is running');
    return node;
  }
}
