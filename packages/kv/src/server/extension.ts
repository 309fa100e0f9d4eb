import type { CommandType, Routes, ServiceContext } from '@raft/service/internal';

/** The requests of another state machine that shares the store's log. */
export interface KvExtension {
  /** Each of these commands must have an {@link EncodedResult}. */
  readonly commands: Readonly<Record<string, CommandType<never>>>;
  routes(context: ServiceContext): Routes;
}

export interface EncodedResult {
  readonly type: 'response';
  /** The serialized Response. */
  readonly response: Uint8Array;
}
