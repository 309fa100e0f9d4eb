import { Code, EtcdError } from './errors.js';

/** Matches gRPC and gateway paths. */
const alternatives: readonly (readonly [RegExp, string])[] = [
  [/auth/i, 'manage tokens with raft-server token and --auth-tokens'],
  [/member/i, 'use raft-client members'],
  [/snapshot/i, 'use raft-client export or raft-client snapshot'],
  [/hash/i, 'use raft-client check'],
  [/MoveLeader|transfer-leadership/, 'use raft-client transfer-leader'],
  [/defragment/i, 'the store reclaims space automatically'],
];

export function unimplemented(path: string): EtcdError {
  const advice = alternatives.find(([pattern]) => pattern.test(path))?.[1];
  return new EtcdError(
    Code.unimplemented,
    `${path.slice(0, 200)} is not supported${advice === undefined ? '' : `; ${advice}`}`,
  );
}
