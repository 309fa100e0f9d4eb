import type {
  Call,
  Caller,
  CallHandler,
  LogIndex,
  Membership,
  MembershipPreview,
  NodeEvents,
  NodeStatus,
  ProposeOptions,
  ReadOptions,
  SnapshotInfo,
} from '@raft/core';
import { kvV1 } from '@raft/proto';
import type { ClusterNode, ServedNode } from '../../src/index.js';

/** A fake node that records its calls and lets the test decide their results. */
export class FakeNode<Result, Query, Answer> implements ClusterNode {
  readonly proposed: { readonly command: Uint8Array; readonly options: ProposeOptions | undefined }[] = [];
  readonly asked: unknown[][] = [];
  readonly reads: { readonly query: Query; readonly options: ReadOptions | undefined }[] = [];
  onPropose: () => Promise<unknown> = () => new Promise(() => {});
  onRead: () => Promise<Answer> = () => new Promise(() => {});
  /** Provides the result of every call other than `propose` and `read`. */
  onOther: (name: string) => Promise<unknown> = () => new Promise(() => {});
  readonly listeners: { name: string; listener: unknown }[] = [];
  currentStatus: NodeStatus = {
    id: '1',
    clusterId: 'cluster',
    groupId: 'default',
    storeId: 'store',
    state: 'running',
    role: 'leader',
    term: 3,
    leaderId: '1',
    commitIndex: 9,
    appliedIndex: 8,
    firstIndex: 2,
    lastIndex: 10,
    snapshotIndex: 1,
    healthy: true,
    writeMs: 2.5,
    diskFull: false,
    removed: false,
    membership: {
      index: 1,
      voters: ['1', '2'],
      learners: ['3'],
      outgoing: [],
      addresses: { 1: 'localhost:1', 2: 'localhost:2', 3: 'localhost:3' },
    },
    peers: [
      { id: '2', matchIndex: 9, nextIndex: 11, state: 'replicate', inflightMessages: 1, inflightBytes: 100 },
      { id: '3', matchIndex: 0, nextIndex: 1, state: 'snapshot', inflightMessages: 0, inflightBytes: 0 },
    ],
  };

  propose(command: Uint8Array, options?: ProposeOptions): Promise<Result> {
    this.proposed.push({ command, options });
    return this.onPropose() as Promise<Result>;
  }

  read(query: Query, options?: ReadOptions): Promise<Answer> {
    this.reads.push({ query, options });
    return this.onRead();
  }

  status(): NodeStatus {
    return this.currentStatus;
  }

  on<Name extends keyof NodeEvents>(name: Name, listener: (event: NodeEvents[Name]) => void): () => void {
    this.listeners.push({ name, listener });
    return () => {};
  }

  emit<Name extends keyof NodeEvents>(name: Name, event: NodeEvents[Name]): void {
    for (const { name: wanted, listener } of this.listeners) {
      if (wanted === name) (listener as (event: NodeEvents[Name]) => void)(event);
    }
  }

  snapshot(...args: unknown[]): Promise<SnapshotInfo> {
    return this.#other('snapshot', args);
  }

  registerSession(...args: unknown[]): Promise<LogIndex> {
    return this.#other('registerSession', args);
  }

  keepSession(...args: unknown[]): Promise<void> {
    return this.#other('keepSession', args);
  }

  closeSession(...args: unknown[]): Promise<void> {
    return this.#other('closeSession', args);
  }

  changeMembership(...args: unknown[]): Promise<Membership> {
    return this.#other('changeMembership', args);
  }

  previewMembership(...args: unknown[]): MembershipPreview {
    this.asked.push(['previewMembership', ...args]);
    return {
      before: { voters: ['1'], learners: [], quorum: 1 },
      after: { voters: ['1', '2'], learners: ['3'], quorum: 2 },
      joint: true,
      behind: [
        { id: '2', lag: 7 },
        { id: '3', lag: undefined },
      ],
    };
  }

  transferLeadership(...args: unknown[]): Promise<void> {
    return this.#other('transferLeadership', args);
  }

  #other<T>(name: string, args: unknown[]): Promise<T> {
    this.asked.push([name, ...args]);
    return this.onOther(name) as Promise<T>;
  }
}

/** A fake node for `nodeService`. Its state machine has no codecs, so all values are bytes. */
export class BytesNode extends FakeNode<Uint8Array, Uint8Array, Uint8Array> implements ServedNode {
  readonly codecs = {};

  async barrier(): Promise<void> {}
}

/** Serializes a propose request that has no header. */
export function proposal(command: string | Uint8Array): Uint8Array {
  return kvV1.Request.encode({ propose: { command: Buffer.from(command) } }).finish();
}

/** A call as a transport would deliver it, with its recorded outcome. */
export interface Asked extends Call {
  response: kvV1.Response | undefined;
  failure: string | undefined;
  /** How many times the call was completed. More than once is a bug. */
  ends: number;
}

export function ask(handler: CallHandler, payload: Uint8Array, caller?: Caller): Asked {
  const call: Asked = {
    payload,
    caller,
    oncancel: undefined,
    response: undefined,
    failure: undefined,
    ends: 0,
    respond(bytes) {
      call.ends++;
      call.response = kvV1.Response.decode(bytes);
    },
    fail(message) {
      call.ends++;
      call.failure = message;
    },
  };
  handler(call);
  return call;
}

/** Builds a request by appending the command to a header, which kv.proto guarantees is valid. */
export function requestOf(command: Uint8Array, timeoutMs = 0): Uint8Array {
  return Buffer.concat([kvV1.Request.encode({ timeoutMs }).finish(), command]);
}

/** Waits for one event-loop iteration, so that pending callbacks run. */
export function settled(): Promise<void> {
  return new Promise((resolve) => void setImmediate(resolve));
}
