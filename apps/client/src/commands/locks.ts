import type { KvClient } from '@raft/kv';
import type { CommonOptions } from '../flags/options.js';
import { formatAge } from '../output/age.js';
import { table } from '../output/print.js';
import { result } from '../output/result.js';
import type { Result } from '../output/result.js';

/** Prints one row per holder. Its lease is its fencing token, and what `lease revoke` takes. */
export async function locks(client: KvClient, options: CommonOptions): Promise<Result> {
  const all = await client.locks();
  const rows = all.flatMap(({ name, holders, waiters }) =>
    holders.length === 0
      ? [[name, '-', '-', '-', String(waiters)]]
      : holders.map(({ owner, token, heldMs }) => [
          name,
          owner || '-',
          String(token),
          formatAge(heldMs),
          String(waiters),
        ]),
  );
  const lines = table([['LOCK', 'HOLDER', 'LEASE', 'HELD', 'WAITERS'], ...rows]);
  return result(options, `${lines.join('\n')}\n`, { locks: all });
}
