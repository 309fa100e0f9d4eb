import { InvalidArgumentError } from '@raft/core';
import type { CheckResult } from '@raft/core';
import type { KvClient } from '@raft/kv';
import type { CommonOptions } from '../flags/options.js';
import { exitCodes, NotDoneError } from '../output/exit-codes.js';
import { table } from '../output/print.js';
import { result } from '../output/result.js';
import type { Result } from '../output/result.js';

/** Hashing a large state takes about as long as a snapshot. */
const checkTimeoutMs = 600_000;
/** Hexadecimal digits of a digest in the table. The JSON output has all of them. */
const shownDigits = 16;

/** Compares the state of all members. Fails unless every one of them took part and agrees. */
export async function check(repair: boolean, client: Pick<KvClient, 'check'>, options: CommonOptions): Promise<Result> {
  const timeoutMs = options.isTimeoutGiven ? options.timeoutMs : checkTimeoutMs;
  const checked = await client.check({ timeoutMs, repair }).catch((error: unknown) => {
    // A repair is refused because of the cluster's state, so this is not a usage error.
    throw repair && error instanceof InvalidArgumentError ? new NotDoneError(error.message, exitCodes.failed) : error;
  });
  const rows = checked.members.map(({ id, status, digest, reason = '' }) => [
    id,
    status,
    digest?.slice(0, shownDigits) ?? reason,
  ]);
  const text = `${[...table([['ID', 'RESULT', 'DIGEST'], ...rows]), ...conclusionOf(checked)].join('\n')}\n`;
  const members = checked.members.map(({ id, status, digest = null, reason = null }) => ({
    id,
    status,
    digest,
    reason,
  }));
  return result(options, text, { ...checked, members }, checked.ok ? exitCodes.done : exitCodes.failed);
}

function conclusionOf(checked: CheckResult): string[] {
  const { repaired, members } = checked;
  const lines: string[] = [];
  if (repaired !== undefined)
    lines.push(repaired.length === 0 ? 'no member was repaired' : `${nodes(repaired)} loaded the leader's state`);
  lines.push(summaryOf(checked));
  if (members.some(({ status }) => status === 'differs'))
    lines.push(
      'fix the cause, make a member with the right state the leader, then run "raft-client check --repair"',
      'a repair discards the writes that only the replaced members have, even acknowledged ones; see docs/operations/backups.md#check-and-repair-replicas',
    );
  return lines;
}

function summaryOf({ ok, index, members }: CheckResult): string {
  if (ok) return `all members agree at index ${index}`;
  const differing = members.filter(({ status }) => status === 'differs').map(({ id }) => id);
  const unchecked = members.filter(({ digest }) => digest === undefined).map(({ id }) => id);
  const findings: string[] = [];
  if (differing.length > 0) findings.push(`state differs at index ${index} on ${nodes(differing)}`);
  if (unchecked.length > 0) findings.push(`could not check ${nodes(unchecked)}`);
  return findings.join('; ');
}

function nodes(ids: readonly string[]): string {
  return `${ids.length === 1 ? 'node' : 'nodes'} ${ids.join(', ')}`;
}
