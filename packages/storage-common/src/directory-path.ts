import { InvalidArgumentError } from '@raft/core';
import { checkType } from '@raft/core/internal';

/** Refuses what an unset or unexpanded variable leaves in a `directory`. Throws {@link InvalidArgumentError}. */
export function checkDirectoryPath(directory: string): void {
  checkType('directory', directory, 'string');
  if (directory === '') throw new InvalidArgumentError('directory must not be empty');
  if (!/^~($|[/\\])/.test(directory)) return;
  throw new InvalidArgumentError(
    `invalid directory ${directory}: ~ is not expanded; use the full path, or ./${directory} if the data is already in a directory named ~`,
  );
}
