import type { LogIndex } from '@raft/core';
import type { EtcdOperation } from '@raft/kv/internal';
import { kvV1 } from '@raft/proto';

export function encodeEtcd(operation: EtcdOperation): Uint8Array {
  return kvV1.Command.encode({ etcd: operation } as kvV1.Command.$Properties).finish();
}

export function encodeEtcdCompaction(revision: LogIndex): Uint8Array {
  return kvV1.Command.encode({ etcdCompact: { revision } }).finish();
}

/** An empty transaction. Proposing it enables command version 2 and changes nothing else. */
export const etcdNoop: Uint8Array = Uint8Array.of(0xa2, 0x02, 0x02, 0x22, 0x00);
