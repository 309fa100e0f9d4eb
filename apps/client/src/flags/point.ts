import type { Point } from '@raft/archive';
import { parsePoint, pointForms } from '@raft/archive/internal';
import { custom, UsageError } from '@raft/cli/internal';
import type { Flag } from '@raft/cli/internal';
import { InvalidArgumentError } from '@raft/core';
import { excerpt } from '../encoding.js';

/** A point in an archive. */
export function point(name: string, describe: string): Flag<Point | undefined> {
  return custom(name, `${describe}: ${pointForms}`, (given, source): Point => {
    try {
      return parsePoint(given, `${source} ${excerpt(given)}`);
    } catch (error) {
      throw error instanceof InvalidArgumentError ? new UsageError(error.message) : error;
    }
  });
}

/** Returns undefined unless the text is a log index that a number holds exactly. */
export function parseIndex(text: string): number | undefined {
  return /^\d+$/.test(text) && Number.isSafeInteger(Number(text)) ? Number(text) : undefined;
}
