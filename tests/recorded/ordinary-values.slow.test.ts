import { describe, expect, it } from 'vitest';
import { read } from '../repo/files.js';
import { temporaryDirectory } from '../support/cleanup.js';
import { variants } from '../support/tier.js';
import { unpack } from './directories.mjs';
import { patient } from './library.mjs';
import { library, thisCheckout } from './recordings.js';
import { kinds, recordOrdinaryValues, startOrdinaryValues, steps } from './release-ordinary-values.mjs';

describe.each(['ordinary-values.json', thisCheckout])('dates, bigints, collections and bytes of %s', (source) => {
  it.for(source === thisCheckout ? variants(kinds) : kinds)(
    'are restored with their types from the snapshot and the log: %s',
    async (kind) => {
      const files =
        source === thisCheckout
          ? await recordOrdinaryValues(library, kind, temporaryDirectory())
          : JSON.parse(read(`tests/recorded/${source}`))[kind];
      await using node = await startOrdinaryValues(library, kind, unpack(files, temporaryDirectory()));
      const restored = await node.read(['get', 'k'], patient);
      expect(restored).toStrictEqual(steps);
      expect(restored.temporal.map(String)).toEqual(steps.temporal.map(String));
    },
  );
});
