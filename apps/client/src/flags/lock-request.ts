import { duration, startCommand, toggle, UsageError } from '@raft/cli/internal';
import type { CommandLine, Flag } from '@raft/cli/internal';
import { toBytes } from '../encoding.js';
import type { Encoding } from '../encoding.js';

export interface LockRequest {
  readonly name: Uint8Array;
  readonly program: string;
  readonly args: readonly string[];
  readonly ttlMs: number;
  /** How long to wait for the lock: 0 to try once, undefined to wait indefinitely. */
  readonly waitMs: number | undefined;
  readonly killAfterMs: number;
}

export type LeaseRequest = { readonly action: 'list' } | { readonly action: 'revoke'; readonly id: number };

const hourMs = 3_600_000;

/** Up to ten years. */
export const ttlBounds: { readonly min: number; readonly max: number } = { min: 1, max: 87_600 * hourMs };

export const lockFlags: {
  readonly ttlMs: Flag<number>;
  readonly waitMs: Flag<number | undefined>;
  readonly isTry: Flag<boolean>;
  readonly killAfterMs: Flag<number | undefined>;
} = {
  ttlMs: duration('ttl', 'How long the lock outlives a crashed or disconnected holder', {
    ...ttlBounds,
    min: 100,
    default: 10_000,
  }),
  waitMs: duration('wait', 'Give up if the lock is not acquired within this time', {
    min: 0,
    max: 500 * hourMs,
    defaultDescription: 'no limit',
  }),
  isTry: toggle('try', 'Give up immediately if the lock is held'),
  killAfterMs: duration('kill-after', 'Time between SIGTERM and SIGKILL if the lock is lost', {
    min: 0,
    max: hourMs,
    defaultDescription: 'a tenth of --ttl, at most 1s',
  }),
};

export const lockDetails: string =
  'The command gets the fencing token in RAFT_FENCING_TOKEN, and raft-client exits with the same code as the command.\n' +
  'The lock is held until the command and the processes that it started have ended. If it is lost, they are stopped.';

export const leaseActions: readonly string[] = ['list', 'revoke'];

/** Requires `--`, without which a flag that is meant for the command could be taken for one of ours. */
export function readLock(line: CommandLine, encoding: Encoding): LockRequest {
  const [name] = line.words;
  const [program, ...args] = line.rest;
  if (!name || !program || line.words.length !== line.rest.length + 1) {
    throw new UsageError(`lock needs a name and a command: ${startCommand('raft-client')} lock NAME -- COMMAND …`);
  }
  const { isTry, waitMs, ttlMs, killAfterMs } = line.read(lockFlags);
  // A holder gives up its lock a tenth of the TTL before the cluster can pass it on. The command must be gone by then.
  const times = { ttlMs, killAfterMs: killAfterMs ?? Math.min(Math.floor(ttlMs / 10), 1000) };
  if (isTry && waitMs !== undefined) throw new UsageError('cannot use both --try and --wait');
  return { name: toBytes(name, encoding, 'lock name'), program, args, waitMs: isTry ? 0 : waitMs, ...times };
}

export function readLease(words: readonly string[]): LeaseRequest {
  const [action = 'list', id] = words.map((word) => word.toLowerCase());
  if (action === 'list' && words.length <= 1) return { action };
  if (action !== 'revoke' || id === undefined || words.length > 2) {
    throw new UsageError('expected "lease list" or "lease revoke ID"');
  }
  if (/^[1-9]\d*$/.test(id) && Number.isSafeInteger(Number(id))) return { action, id: Number(id) };
  throw new UsageError(`invalid lease id ${JSON.stringify(id)}: must be a positive integer, as shown by "lease list"`);
}
