import { createHash } from 'node:crypto';
import { type Caller, type CallOptions, type LogIndex, type ReadLevel } from '@raft/core';
import type { KvLimits, KvServiceOptions } from '@raft/kv';
import { resolveLimits, type StoreAnswer, type StoreNode, type StoreQuery, type StoreResult } from '@raft/kv/internal';
import type { ClientRole } from '@raft/service';
import { ServiceContext } from '@raft/service/internal';
import { etcdError } from './errors.js';
import { LargeJobs } from './large-jobs.js';
import { MemberState } from './member-state.js';
import type { ResponseHeader } from './wire/schema.js';

/** The cheapest query: it returns only the next revision. */
const nextRevision = { type: 'changes', from: 0 } as const;

/** What all handlers share. They run only after `state` has admitted their request. */
export class EtcdContext {
  readonly node: StoreNode;
  readonly service: ServiceContext;
  readonly state: MemberState;
  readonly limits: KvLimits;
  readonly options: KvServiceOptions;
  readonly largeJobs: LargeJobs = new LargeJobs();
  readonly #clusterId: number;
  readonly #memberId: number;
  #term: number;

  constructor(node: StoreNode, options: KvServiceOptions) {
    this.service = new ServiceContext(node, options, { barrier: (granted) => node.read(nextRevision, granted) });
    this.node = node;
    this.state = new MemberState(node, this.service);
    this.limits = resolveLimits(options);
    this.options = options;
    const { id, clusterId, term } = node.status();
    this.#clusterId = numericId(clusterId);
    this.#memberId = numericId(id);
    this.#term = term;
    node.on('role', (event) => (this.#term = event.term));
  }

  /** Throws unless the caller has the role. */
  authorize(role: ClientRole, caller: Caller | undefined): void {
    try {
      this.service.access.check({ role }, caller);
    } catch (error) {
      // Clients authenticate when they get this error.
      throw caller?.token === undefined ? etcdError('noUser') : error;
    }
  }

  /** `revision` is that of the store's latest change. Clients reject revision 0, so an empty store reports 1. */
  header(revision: LogIndex): ResponseHeader {
    return {
      clusterId: this.#clusterId,
      memberId: this.#memberId,
      revision: Math.max(1, revision),
      raftTerm: this.#term,
    };
  }

  /** The header for this member's current state. */
  async localHeader(call: CallOptions): Promise<ResponseHeader> {
    const { next } = (await this.node.read(nextRevision, {
      timeoutMs: call.timeoutMs,
      level: 'local',
    })) as StoreAnswer & { type: 'changes' };
    return this.header(next - 1);
  }

  read(query: StoreQuery, level: ReadLevel, { timeoutMs }: CallOptions): Promise<StoreAnswer> {
    if (this.state.phase === 'removed') throw etcdError('stopped');
    return this.node.read(query, { timeoutMs, level });
  }

  /**
   * Proposes a command through the leader. `growthBytes` is the memory that it may add; with 0, it is accepted even when
   * memory is full. A command with `shed: false` must be idempotent.
   */
  async propose(
    command: Uint8Array,
    growthBytes: number,
    { timeoutMs, waitedMs }: CallOptions & { readonly waitedMs?: number },
    shed?: false,
  ): Promise<StoreResult> {
    const release = growthBytes === 0 ? undefined : this.options.memory?.admit(growthBytes);
    try {
      return await this.service.propose({ timeoutMs, waitedMs, shed, forward: true }, (options) =>
        this.node.propose(command, options),
      );
    } catch (error) {
      throw this.service.changeError(error);
    } finally {
      release?.();
    }
  }
}

/** etcd identifies clusters and members by nonzero integers. */
export function numericId(name: string): number {
  return createHash('sha256').update(name).digest().readUIntBE(0, 6) + 1;
}
