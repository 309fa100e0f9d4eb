import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { unpack } from '../../../tests/recorded/directories.mjs';
import { read } from '../../../tests/repo/files.js';
import { temporaryDirectory } from '../../../tests/support/cleanup.js';
import { settleDirectory } from '../src/flags/directory.js';
import { readFlags } from '../src/flags/flags.js';
import { checkEarlierData, hasData } from '../src/node/earlier-data.js';
import { program } from '../src/node/options.js';

const files: Record<string, string> = JSON.parse(read('tests/recorded/simplefile.json'));

it.for([
  ['~/raft-test-data', '~'],
  ['raft-test-data\r', 'a line ending'],
])('finds the data in the literal path %j, with %s', async ([literal]) => {
  const root = temporaryDirectory();
  unpack(files, join(root, literal!));
  const line = await readFlags(program, ['--id', '1', '--join'], { RAFT_DATA: literal }, '1.2.3');
  if (typeof line === 'string') throw new Error(`shown: ${line}`);
  expect(await settleDirectory(line, (path) => hasData(join(root, path)))).toEqual({
    directory: literal,
    note: expect.stringContaining('the data is in the literal path'),
  });
});

it('resumes with --join from a directory that has no FOUNDED marker', async () => {
  const directory = unpack(files, temporaryDirectory());
  const options = { id: '1', clusterId: 'recorded', peers: undefined, directory };
  expect(await checkEarlierData(options)).toBe('some');
  writeFileSync(join(directory, 'FOUNDED'), '1=one:1\n');
  await expect(checkEarlierData(options)).rejects.toThrow('cannot use --join');
});
