import type { Applied, LogIndex } from '../../../src/index.js';
import { recorder } from './recorder.js';
import type { Recorder } from './recorder.js';

/** A recorder's persistent state and applied index, which survive a restart. */
export interface RecorderDisk {
  index: LogIndex;
  applied: readonly Applied<string>[];
  /** The indexes of the snapshots that replaced the state. */
  readonly restored: (LogIndex | undefined)[];
}

export const recorderDisk = (): RecorderDisk => ({ index: 0, applied: [], restored: [] });

/** Returns a recorder that saves its state to `disk` and resumes from it. `before` works as in {@link recorder}. */
export function durableRecorder(disk: RecorderDisk, before?: Parameters<typeof recorder>[0]): Recorder {
  const inner = recorder(before);
  const save = (index: LogIndex): void => void Object.assign(disk, { index, applied: [...inner.applied] });
  return {
    ...inner,
    appliedIndex() {
      inner.applied.splice(0, inner.applied.length, ...disk.applied);
      return disk.index;
    },
    async apply(entries) {
      const results = await inner.apply(entries);
      save(entries.at(-1)?.index ?? disk.index);
      return results;
    },
    async restore(chunks, index) {
      await inner.restore(chunks);
      disk.restored.push(index);
      save(index ?? 0);
    },
  };
}
