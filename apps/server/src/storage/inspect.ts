import { EntryType } from '@raft/core';
import type { GroupVerification, IndexRange, StorageInspector, StorageRecord, Verification } from '@raft/core';
import { exitCodes, UsageError } from '../usage-error.js';
import type { Print, StorageOptions } from './options.js';

const typeNames = new Map<number | undefined, string>(Object.entries(EntryType).map(([name, type]) => [type, name]));

/** Prints one line per record. The exit code is 1 if any record is corrupt. */
export async function dump(inspector: StorageInspector, { asJson }: StorageOptions, print: Print): Promise<number> {
  if (!asJson) await print(line(['FILE', 'OFFSET', 'SIZE', 'STATE', 'KIND', 'INDEX', 'TERM', 'TYPE', 'NOTE']));
  let damaged = 0;
  for await (const record of inspector.records()) {
    if (record.state === 'damaged') damaged++;
    await print(asJson ? JSON.stringify({ ...record, type: typeNames.get(record.type) }) : describeRecord(record));
  }
  return damaged === 0 ? exitCodes.done : exitCodes.failed;
}

function describeRecord({ file, offset, size, state, kind, index, term, type, note }: StorageRecord): string {
  const number = (value: number | undefined): string => (value === undefined ? '-' : String(value));
  const numbers = [number(index), number(term), typeNames.get(type) ?? '-'];
  return line([file, String(offset), String(size), state, kind, ...numbers, note ?? '']);
}

/** Uses fixed-width columns because the output is streamed. An oversized cell shifts the rest of its line. */
function line(cells: readonly string[]): string {
  const widths = [24, 10, 8, 8, 10, 16, 6, 14];
  return cells
    .map((cell, at) => cell.padEnd(widths[at] ?? 0))
    .join(' ')
    .trimEnd();
}

/** Checks the whole storage. The exit code is 1 for a problem that the next start does not repair. */
export async function verify(inspector: StorageInspector, { asJson }: StorageOptions, print: Print): Promise<number> {
  const found = await inspector.verify();
  const { identity } = inspector;
  const hasProblem = found.problems.some(({ kind }) => kind !== 'torn');
  if (asJson) await print(JSON.stringify({ ok: !hasProblem, identity: identity ?? null, ...found }));
  else for (const text of describeVerification(inspector, found)) await print(text);
  return hasProblem ? exitCodes.failed : exitCodes.done;
}

const advice: Readonly<Record<Verification['problems'][number]['kind'], string>> = {
  torn: 'no acknowledged data is missing, and the next start truncates the torn write',
  snapshot: 'the log is intact, and the node will fetch a snapshot from its peers',
  corrupt: 'the node will refuse to start; let it rejoin with an empty directory, or see `storage repair`',
};

/** Returns the only group, or undefined if there is none. Throws {@link UsageError} for several. */
export function onlyGroup(groups: Verification['groups'], directory: string): GroupVerification | undefined {
  if (groups.length <= 1) return groups[0];
  throw new UsageError(
    `${directory} contains multiple groups (${groups.map(({ groupId }) => groupId).join(', ')}); select one with --group`,
  );
}

function describeIdentity({ identity }: StorageInspector, { problems, groups }: Verification): string {
  if (groups.length > 1) return `of ${groups.length} groups`;
  if (identity) return `node ${identity.nodeId} of cluster ${identity.clusterId}, store ${identity.storeId}`;
  return problems.length === 0 ? 'none (nothing has been written yet)' : 'corrupt';
}

function describeVerification(inspector: StorageInspector, found: Verification): string[] {
  const { groups, problems } = found;
  return [
    `identity   ${describeIdentity(inspector, found)}`,
    ...groups.flatMap(describeGroup),
    ...problems.map(
      ({ kind, message }) => `${kind === 'torn' ? 'torn      ' : 'CORRUPT   '} ${message}; ${advice[kind]}`,
    ),
    `${counted(found.records, 'record')}, ${problems.length === 0 ? 'no problems' : counted(problems.length, 'problem')}`,
  ];
}

function describeGroup({ groupId, hardState, firstIndex, lastIndex, lastTerm, snapshot }: GroupVerification): string[] {
  return [
    `group      ${groupId ?? 'unknown'}`,
    `hard state term ${hardState.term}, voted for ${hardState.votedFor ?? 'nobody'}, commit index ${hardState.commitIndex}`,
    `log        ${lastIndex < firstIndex ? 'empty' : `entries ${firstIndex} to ${lastIndex}, last term ${lastTerm}`}`,
    `snapshot   ${snapshot === undefined ? 'none' : `index ${snapshot.index}, term ${snapshot.term}`}`,
  ];
}

function counted(count: number, what: string): string {
  return `${count} ${what}${count === 1 ? '' : 's'}`;
}

export function describeRange({ from, to }: IndexRange): string {
  if (to === undefined) return `entries from ${from} on`;
  return from === to ? `entry ${from}` : `entries ${from} to ${to}`;
}
