import type { CheckResult, MemberCheck } from '@raft/core';
import type { kvV1 } from '@raft/proto';

const statuses: readonly MemberCheck['status'][] = ['agrees', 'differs', 'unreachable', 'unsupported'];

export function checkToProto({ ok, index, members, repaired }: CheckResult): kvV1.CheckResponse.$Properties {
  return {
    ok,
    index,
    members: members.map(({ id, status, digest = '', reason = '' }) => ({ id, status, digest, reason })),
    repair: repaired === undefined ? null : { repaired: [...repaired] },
  };
}

export function checkFrom({ ok, index, members, repair }: kvV1.CheckResponse.$Properties): CheckResult {
  return {
    ok: ok ?? false,
    index: index ?? 0,
    members: (members ?? []).map(({ id, status, digest, reason }) => ({
      id: id ?? '',
      // Treat an unknown status from a newer version as a failure, so that it is not mistaken for agreement.
      status: statuses.find((known) => known === status) ?? 'failed',
      ...(digest ? { digest } : {}),
      ...(reason ? { reason } : {}),
    })),
    ...(repair && { repaired: repair.repaired ?? [] }),
  };
}
