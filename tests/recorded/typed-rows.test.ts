import { expect, it } from 'vitest';
import { restoreTypes } from '../../apps/client/src/input/types.js';
import { recordingOf, releasesWith } from './recordings.js';
import { typedRows } from './release-typed-rows.mjs';

it.for(releasesWith('typedRows'))('an export of %s is imported with the types of its values', (commit) => {
  const lines = recordingOf<string>(commit, 'typedRows').trimEnd().split('\n');
  expect(lines.map((line) => restoreTypes(JSON.parse(line)))).toStrictEqual(
    Object.entries(typedRows).map(([key, row]) => ({ table: 'values', key, row })),
  );
});
