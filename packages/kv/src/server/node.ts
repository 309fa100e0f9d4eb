import type { RaftNode } from '@raft/core';
import type { ClusterNode } from '@raft/service';
import type { KvAnswer, KvQuery, KvResult, StoreAnswer, StoreQuery, StoreResult } from '../types.js';

/** The part of a node that the service uses. Its state machine is a {@link KvStateMachine}. */
export type KvNode = ClusterNode &
  Pick<RaftNode<Uint8Array, KvResult, KvQuery, KvAnswer>, 'propose' | 'read'> &
  Partial<Pick<RaftNode<Uint8Array, KvResult, KvQuery, KvAnswer>, 'proposeMany'>>;

/** A {@link KvNode}, typed with all of the store's commands and queries. */
export type StoreNode = ClusterNode &
  Pick<RaftNode<Uint8Array, StoreResult, StoreQuery, StoreAnswer>, 'propose' | 'read'> &
  Partial<Pick<RaftNode<Uint8Array, StoreResult, StoreQuery, StoreAnswer>, 'proposeMany'>>;
