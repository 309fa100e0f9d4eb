import { expect, it } from 'vitest';
import { commandReference } from './command-reference.js';
import { inline, table } from './markdown.js';

// `pnpm generate` runs this file with --update, which rewrites the page.
it('docs/reference/command-line.md matches the definitions of the commands and flags', async () => {
  const instruction = 'docs/reference/command-line.md is out of date; run "pnpm generate" and commit the result';
  await expect(commandReference()).toMatchFileSnapshot('../../docs/reference/command-line.md', instruction);
});

it('escapes Markdown in help text, except inside code', () => {
  expect(inline('<a> *b* [c]\n"<d>*" --e-f FILE --h or RAFT_G')).toBe(
    '\\<a> \\*b\\* \\[c\\] `<d>*` `--e-f FILE --h` or `RAFT_G`',
  );
});

it('escapes pipes in tables, and omits empty columns', () => {
  expect(table(['flag', 'default'], [['`a|b`', '']]).split('\n')).toEqual(['| flag   |', '| ------ |', '| `a\\|b` |']);
});
