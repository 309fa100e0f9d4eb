import type { Logger } from '@raft/core';
import { checkOptions } from '@raft/core/internal';

export { callOptionNames, checkOptions as rejectUnknownOptions, noOptions } from '@raft/core/internal';

export function warnUnknownOptions(logger: Logger, where: string, options: object, known: readonly string[]): void {
  checkOptions(where, options, known, logger);
}
