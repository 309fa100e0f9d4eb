import type { RaftNode } from '@raft/core';
import type { ClusterNode } from '@raft/service';
import type { KvAnswer, KvQuery, KvResult } from '../types.js';

/** The part of a node that the service uses. Its state machine is a {@link KvStateMachine}. */
export type KvNode = ClusterNode & Pick<RaftNode<Uint8Array, KvResult, KvQuery, KvAnswer>, 'propose' | 'read'>;
