import type { LogBatch } from '@raft/core';
import { FailStop } from '@raft/storage-common';
import { LogWriter } from '../append/log-writer.js';
import type { LogWriterOptions } from '../append/log-writer.js';
import type { LogPlace } from '../format/records.js';

type LogOptions = Pick<
  LogWriterOptions,
  'fileSystem' | 'directory' | 'identity' | 'frameKey' | 'segmentBytes' | 'recovered' | 'hardState'
>;

/** Appends one batch to the log of a storage that is not open. Returns the position after it. */
export async function writeLog(options: LogOptions, batch: LogBatch): Promise<LogPlace> {
  const writer = new LogWriter({
    ...options,
    failure: new FailStop(() => undefined),
    segmentStarted: () => undefined,
    mark: () => Promise.resolve(),
    savedHardState: () => undefined,
    saveHardState: () =>
      Promise.reject(
        new Error('cannot save the hard state separately: an offline repair or recovery must write it to the log'),
      ),
  });
  try {
    await writer.append(batch);
    const { id, tail } = writer.active!;
    return { segment: id, offset: tail };
  } finally {
    await writer.close();
  }
}
