import type { CheckResult, MemberCheck } from '@raft/core';
import type { KvClient } from '@raft/kv';
import type { CommonOptions } from '../flags/options.js';
import { exitCodes } from '../output/exit-codes.js';
import { table } from '../output/print.js';
import { result } from '../output/result.js';
import type { Result } from '../output/result.js';

/** Hashing a large state takes about as long as a snapshot. */
const checkTimeoutMs = 600_000;
/** Hexadecimal digits of a digest in the table. The JSON output has all of them. */
const shownDigits = 16;

/** Compares the state of all members. Fails unless every one of them took part and agrees. */
export async function check(client: Pick<KvClient, 'check'>, options: CommonOptions): Promise<Result> {
  const checked = await client.check({ timeoutMs: options.isTimeoutGiven ? options.timeoutMs : checkTimeoutMs });
  const rows = checked.members.map(({ id, status, digest, reason = '' }) => [
    id,
    status,
    digest?.slice(0, shownDigits) ?? reason,
  ]);
  const text = `${[...table([['ID', 'RESULT', 'DIGEST'], ...rows]), summaryOf(checked)].join('\n')}\n`;
  const members = checked.members.map(({ id, status, digest = null, reason = null }) => ({
    id,
    status,
    digest,
    reason,
  }));
  return result(options, text, { ...checked, members }, checked.ok ? exitCodes.done : exitCodes.failed);
}

function summaryOf({ ok, index, members }: CheckResult): string {
  if (ok) return `all members agree at index ${index}`;
  const differing = members.filter(({ status }) => status === 'differs');
  const unchecked = members.filter(({ digest }) => digest === undefined);
  const findings: string[] = [];
  if (differing.length > 0) findings.push(`state differs at index ${index} on ${nodes(differing)}`);
  if (unchecked.length > 0) findings.push(`could not check ${nodes(unchecked)}`);
  return findings.join('; ');
}

function nodes(members: readonly MemberCheck[]): string {
  return `${members.length === 1 ? 'node' : 'nodes'} ${members.map(({ id }) => id).join(', ')}`;
}
