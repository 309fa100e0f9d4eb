import { acceptCluster, archive } from '@raft/archive';
import { AbortedError } from '@raft/core';
import type { ClusterClient } from '@raft/service';
import type { CommandContext } from '../commands/context.js';
import type { ArchiveRequest } from '../flags/archive-request.js';
import type { CommonOptions } from '../flags/options.js';
import { logTo } from '../output/log.js';
import { noOutput, result } from '../output/result.js';
import type { Result } from '../output/result.js';
import { explainFileError } from './file-error.js';

export async function runArchiver(
  { command: _command, directory, ...options }: Extract<ArchiveRequest, { command: 'archive-run' }>,
  client: ClusterClient,
  { output }: CommonOptions,
  { interrupted, stderr }: CommandContext,
): Promise<Result> {
  const logger = logTo(stderr, output);
  const { once = false } = options;
  const signal = interrupted?.();
  /** @event archive_started The [archiver](docs/operations/archive.md#run-the-archiver) has started. */
  logger('info', `archiving to ${directory}`, { event: 'archive_started' });
  try {
    await archive(client, directory, { ...options, logger, signal });
  } catch (error) {
    throw explainFileError(error, `cannot write the archive ${directory}`);
  }
  // A script takes exit code 0 of `--once` to mean that the archive is complete.
  if (once && signal?.aborted === true) throw new AbortedError('interrupted before the archive had caught up');
  /** @event archive_stopped The archiver was stopped, or has caught up with `--once`. */
  logger('info', once ? 'the archive has caught up' : 'stopped', { event: 'archive_stopped' });
  return noOutput;
}

export async function accept(
  { directory }: ArchiveRequest,
  client: ClusterClient,
  options: CommonOptions,
): Promise<Result> {
  try {
    await acceptCluster(client, directory);
  } catch (error) {
    throw explainFileError(error, `cannot write the archive ${directory}`);
  }
  return result(options, `the archive ${directory} continues with this cluster\n`, { directory });
}
