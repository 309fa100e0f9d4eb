import { formatDuration } from '@raft/cli/internal';
import type { KvClient, LeaseInfo } from '@raft/kv';
import type { Encoding } from '../encoding.js';
import type { LeaseRequest } from '../flags/lock-request.js';
import type { CommonOptions } from '../flags/options.js';
import { exitCodes, NotDoneError } from '../output/exit-codes.js';
import { formatAge } from '../output/age.js';
import { jsonOf, shown, table } from '../output/print.js';
import { result } from '../output/result.js';
import type { Result } from '../output/result.js';

export async function lease(
  request: LeaseRequest,
  client: KvClient,
  options: CommonOptions,
  note: (text: string) => void,
): Promise<Result> {
  if (request.action === 'revoke') return revoke(request.id, client, options, note);
  const { encoding } = options;
  const leases = await Array.fromAsync(client.leases());
  const lines = table([['ID', 'TTL', 'KEYS', 'LOCK', 'OWNER', 'AGE'], ...leases.map((one) => leaseRow(one, encoding))]);
  return result(options, `${lines.join('\n')}\n`, { leases: leases.map((one) => leaseJson(one, encoding)) });
}

async function revoke(
  id: number,
  client: KvClient,
  options: CommonOptions,
  note: (text: string) => void,
): Promise<Result> {
  const lock = await lockHeldBy(id, client);
  const { existed, revision } = await client.revokeLease(id);
  if (existed && lock !== undefined) {
    note(
      `warning: lease ${id} held lock ${shown(lock, options.encoding)}; its job may still be running when the next holder starts`,
    );
  }
  if (existed) return result(options, 'ok\n', { done: true, revision });
  if (options.output !== 'json') throw new NotDoneError(`lease ${id} not found`, exitCodes.keyNotFound);
  return result(options, '', { found: false, id }, exitCodes.keyNotFound);
}

async function lockHeldBy(id: number, client: KvClient): Promise<Uint8Array | undefined> {
  for await (const one of client.leases()) {
    if (one.id >= id) return one.id === id && one.holdsLock ? one.lock : undefined;
  }
  return undefined;
}

function leaseRow({ id, ttlMs, keys, lock, holdsLock, owner, ageMs }: LeaseInfo, encoding: Encoding): string[] {
  const state = lock === undefined ? '' : `${holdsLock ? 'holds' : 'waits for'} ${shown(lock, encoding)}`;
  return [String(id), formatDuration(ttlMs), String(keys), state, owner || '-', formatAge(ageMs)];
}

function leaseJson({ id, ttlMs, keys, lock, holdsLock, owner, ageMs, heldMs }: LeaseInfo, encoding: Encoding): object {
  const name = lock && jsonOf({ key: lock }, encoding);
  return { id, ttlMs, keys, lock: name?.key ?? null, holdsLock, encoding: name?.encoding, owner, ageMs, heldMs };
}
