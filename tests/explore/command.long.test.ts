import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { temporaryDirectory } from '../support/cleanup.js';
import { explore } from './command.js';

test.for([
  ['a search that is cut short', 'lease --max-states 100', 1, 'CUT SHORT'],
  ['a bound that hides the planted bug', 'lease --bound timeouts=0', 1, 'NOT FOUND'],
  ['an unknown bound', 'lease --bound timeout=1', 2, 'invalid bound "timeout=1"'],
] as const)('%s does not pass', async ([, args, code, text]) => {
  expect(await explore(args)).toEqual({ code, output: expect.stringContaining(text) });
});

test('a violation prints steps that reproduce it only while the bug is there', async () => {
  const directory = temporaryDirectory();
  const { output } = await explore('lease-transfer --bug', directory);
  const [, violation, args] = /(VIOLATION of one lease holder.*)\nTo replay: pnpm explore (.*)/.exec(output)!;
  expect(output).toContain('node 1 transfers leadership to 2');
  expect(await explore(args!, directory)).toEqual({ code: 1, output: expect.stringContaining(violation!) });
  expect(await explore(args!.replace('--bug', ''), directory)).toMatchObject({ code: 0 });
  const file = join(directory, args!.split(' ').at(-1)!);
  writeFileSync(file, readFileSync(file, 'utf8').replace('timeoutNow', 'typo'));
  expect(await explore(args!, directory)).toEqual({ code: 2, output: expect.stringContaining('cannot replay line') });
});
