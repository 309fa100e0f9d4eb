import { InvalidArgumentError } from '../../errors.js';
import { ownTypeLevel, TypeLevel } from '../../serializer/type-levels.js';
import type { Model, Store } from '../model.js';
import { drain, peek, withPrefix } from '../versions/snapshot.js';

// The first row entry that needs a `TypeLevel` has it in its reply. From then on, the leader no longer asks whether all members support
// that level, so a new member delays no command, and one that lacks the level stops. The store's snapshots then have format 2, which is
// a line with the level, followed by format 1. Earlier releases refuse that line.

const LINE = /^\0\["\\u0000\w+ snapshot, format 2",(\d+)\]\n/;

/** The highest `TypeLevel` in the applied log. */
export class UsedTypes {
  level: number = TypeLevel.json;

  /** Throws if this member lacks the level. */
  record(level: number): void {
    if (level > ownTypeLevel())
      throw new InvalidArgumentError(
        level === TypeLevel.temporal
          ? 'the cluster stores Temporal values, but this runtime lacks Temporal; start this member with Node.js 26 or a global polyfill'
          : 'the cluster stores types that this release lacks; upgrade this node',
      );
    this.level = level;
  }
}

export async function readTypeLevel(
  chunks: AsyncIterable<Uint8Array>,
): Promise<{ readonly level: number; readonly body: AsyncIterable<Uint8Array> }> {
  const { from, text } = await peek(chunks);
  const [line = '', level = TypeLevel.json] = LINE.exec(text) ?? [];
  return { level: Number(level), body: from(line.length) };
}

/** Adds the level to the snapshots of a store. */
export function withUsedTypes({ isKeyed, schema }: Model, store: Store): Store {
  const used = store.rowLog?.usedTypes;
  if (used === undefined) return store;
  const api = schema ? 'defineTables' : isKeyed ? 'defineObjects' : 'defineStateMachine';
  const line = (): string =>
    used.level === TypeLevel.json ? '' : `\0["\\u0000${api} snapshot, format 2",${used.level}]\n`;
  return {
    ...store,
    snapshot: () => withPrefix(line, store.snapshot),
    limitedSnapshot: (limit) => withPrefix(line, () => store.limitedSnapshot(limit)),
    async restore(chunks) {
      const { body, level } = await readTypeLevel(chunks);
      await (level > ownTypeLevel() ? drain(body) : store.restore(body));
      used.record(level);
    },
  };
}
