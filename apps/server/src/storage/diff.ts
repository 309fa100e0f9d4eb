import type { Entry, LogIndex, StorageInspector, Term } from '@raft/core';
import { exitCodes } from '../usage-error.js';
import { onlyGroup } from './inspect.js';
import type { Print, StorageOptions } from './options.js';

interface Side {
  readonly directory: string;
  readonly nodeId: string | undefined;
  readonly clusterId: string | undefined;
  readonly firstIndex: LogIndex;
  readonly lastIndex: LogIndex;
  readonly lastTerm: Term;
  /** The corruption found, if any. A corrupt log may extend past its last readable entry. */
  readonly damage: string | null;
}

/** The first difference between the logs. Later ones follow from it. */
interface Difference {
  readonly index: LogIndex;
  readonly what: 'term' | 'type' | 'data';
  readonly left: string;
  readonly right: string;
}

/** Compares the logs of two nodes. The exit code is 1 if they differ, either is corrupt, or they do not overlap. */
export async function diff(
  left: StorageInspector,
  right: StorageInspector,
  { directory, other, asJson }: StorageOptions,
  print: Print,
): Promise<number> {
  const sides = [await sideOf(left, directory), await sideOf(right, other)] as const;
  const from = Math.max(sides[0].firstIndex, sides[1].firstIndex);
  const to = Math.min(sides[0].lastIndex, sides[1].lastIndex);
  const difference = from > to ? undefined : await findDifference(left, right, from, to);
  const same = from > to ? undefined : { from, to: difference === undefined ? to : difference.index - 1 };
  if (asJson)
    await print(JSON.stringify({ left: sides[0], right: sides[1], same: same ?? null, parting: difference ?? null }));
  else for (const line of describe(sides, from, to, difference)) await print(line);
  const isSame = from <= to && difference === undefined && sides.every(({ damage }) => damage === null);
  return isSame ? exitCodes.done : exitCodes.failed;
}

async function sideOf(inspector: StorageInspector, directory: string): Promise<Side> {
  const { groups, problems } = await inspector.verify();
  const { firstIndex, lastIndex, lastTerm } = onlyGroup(groups, directory) ?? {
    firstIndex: 1,
    lastIndex: 0,
    lastTerm: 0,
  };
  const { nodeId, clusterId } = inspector.identity ?? {};
  const damage = problems.find(({ kind }) => kind === 'corrupt')?.message ?? null;
  return { directory, nodeId, clusterId, firstIndex, lastIndex, lastTerm, damage };
}

async function findDifference(
  left: StorageInspector,
  right: StorageInspector,
  from: LogIndex,
  to: LogIndex,
): Promise<Difference | undefined> {
  const others = right.entries(from)[Symbol.asyncIterator]();
  try {
    for await (const one of left.entries(from)) {
      const { value: other } = (await others.next()) as { value: Entry };
      const what = (['term', 'type'] as const).find((field) => one[field] !== other[field]);
      if (what !== undefined) return { index: one.index, what, left: String(one[what]), right: String(other[what]) };
      if (Buffer.compare(one.data, other.data) !== 0) {
        return {
          index: one.index,
          what: 'data',
          left: `${one.data.length} bytes`,
          right: `${other.data.length} bytes`,
        };
      }
      // Stop here: later entries are not compared and may be corrupt.
      if (one.index === to) return undefined;
    }
    return undefined;
  } finally {
    await others.return?.();
  }
}

function describe(
  sides: readonly [Side, Side],
  from: LogIndex,
  to: LogIndex,
  difference: Difference | undefined,
): string[] {
  const lines = sides.flatMap(({ directory, nodeId, clusterId, firstIndex, lastIndex, lastTerm, damage }) => {
    const whose = nodeId === undefined ? 'identity corrupt' : `node ${nodeId} of cluster ${clusterId}`;
    const log = lastIndex < firstIndex ? 'no entries' : `entries ${firstIndex} to ${lastIndex}, last term ${lastTerm}`;
    return [
      `${directory}: ${whose}, ${log}`,
      ...(damage === null ? [] : [`CORRUPT, comparing only the entries before the corruption: ${damage}`]),
    ];
  });
  if (from > to) return [...lines, 'the logs do not overlap, so there is nothing to compare'];
  if (difference === undefined) {
    const ahead =
      sides[0].lastIndex === sides[1].lastIndex
        ? ''
        : `; one log continues to ${Math.max(...sides.map(({ lastIndex }) => lastIndex))}`;
    return [...lines, `identical from ${from} to ${to}${ahead}`];
  }
  const { index, what, left, right } = difference;
  if (index > from) lines.push(`identical from ${from} to ${index - 1}`);
  lines.push(`the logs diverge at entry ${index}: its ${what} is ${left} in the first, ${right} in the second`);
  if (sides[0].clusterId !== sides[1].clusterId)
    lines.push('the logs belong to different clusters and may be unrelated');
  else if (what !== 'term')
    lines.push('entries with the same index and term must be identical, so one of the logs is corrupt');
  return lines;
}
