import { formatDuration } from '@raft/cli/internal';
import type { KvClient, LeaseInfo } from '@raft/kv';
import type { Encoding } from '../encoding.js';
import type { LeaseRequest } from '../flags/lock-request.js';
import type { CommonOptions } from '../flags/options.js';
import { exitCodes, NotDoneError } from '../output/exit-codes.js';
import { jsonOf, shown, table } from '../output/print.js';
import { result } from '../output/result.js';
import type { Result } from '../output/result.js';

export async function lease(request: LeaseRequest, client: KvClient, options: CommonOptions): Promise<Result> {
  if (request.action === 'revoke') return revoke(request.id, client, options);
  const { encoding } = options;
  const leases: LeaseInfo[] = [];
  for await (const one of client.leases()) leases.push(one);
  const lines = table([['ID', 'TTL', 'KEYS', 'LOCK'], ...leases.map((one) => leaseRow(one, encoding))]);
  return result(options, `${lines.join('\n')}\n`, { leases: leases.map((one) => leaseJson(one, encoding)) });
}

async function revoke(id: number, client: KvClient, options: CommonOptions): Promise<Result> {
  const { existed, revision } = await client.revokeLease(id);
  if (existed) return result(options, 'ok\n', { done: true, revision });
  if (options.output !== 'json') throw new NotDoneError(`lease ${id} not found`, exitCodes.keyNotFound);
  return result(options, '', { found: false, id }, exitCodes.keyNotFound);
}

function leaseRow({ id, ttlMs, keys, lock, holdsLock }: LeaseInfo, encoding: Encoding): string[] {
  const state = lock === undefined ? '' : `${holdsLock ? 'holds' : 'waits for'} ${shown(lock, encoding)}`;
  return [String(id), formatDuration(ttlMs), String(keys), state];
}

function leaseJson({ id, ttlMs, keys, lock, holdsLock }: LeaseInfo, encoding: Encoding): object {
  const name = lock && jsonOf({ key: lock }, encoding);
  return { id, ttlMs, keys, lock: name?.key ?? null, holdsLock, encoding: name?.encoding };
}
