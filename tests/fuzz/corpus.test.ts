import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { parseCorpusText } from './corpus.js';
import { examine } from './examine.js';
import { parsers } from './parsers/index.js';

const folder = join(import.meta.dirname, 'corpus');

test.each(readdirSync(folder))('the parser handles the regression input %s as documented', async (file) => {
  const { name, bytes } = parseCorpusText(readFileSync(join(folder, file), 'utf8'));
  const parser = parsers.find((each) => each.name === name);
  expect(parser, `unknown parser "${name}"`).toBeDefined();
  expect(await examine(parser!, { bytes, original: undefined })).toBeUndefined();
});
