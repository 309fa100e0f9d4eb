import { execFileSync, spawnSync } from 'node:child_process';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { temporaryDirectory } from '../../../tests/support/cleanup.js';
import { commandFor } from '../src/command.js';
import { escapeControls } from '../src/escape.js';
import { shellQuote } from '../src/shell-quote.js';

const printable = ['', 'a b', "it's", '$HOME', '`id`', 'a;b', 'a&b|c', '"', '\\', '*', '~', '#', '!!', '{a,b}', '=ls'];
const addresses = ['1=[::1]:7601', '键 é'];
const withControls = ['a\nb', "\u001b[2J'\\1", '\u009b7', '😀\u202e'];

// dash, the usual `sh`, does not have the `$'…'` syntax that control characters need.
it.for([
  ['sh', [...printable, ...addresses]],
  ['bash', [...printable, ...addresses, ...withControls]],
  ['zsh', [...printable, ...addresses, ...withControls]],
] as const)('%s reads quoted text as the original arguments', ([shell, texts], context) => {
  if (process.platform === 'win32' || spawnSync(shell, ['-c', ':']).error) context.skip(`needs ${shell} on Unix`);
  const words = texts.map((text) => shellQuote(text)).join(' ');
  expect(escapeControls(words)).toBe(words);
  const output = execFileSync(shell, ['-c', `printf '%s\\0' ${words}`], { encoding: 'utf8' });
  expect(output.split('\0')).toEqual([...texts, '']);
});

it.each([
  ['linux', '/var/lib/raft-1', '/var/lib/raft-1'],
  ['linux', '1=host:7601,2=host:7602', '1=host:7601,2=host:7602'],
  ['win32', 'C:\\raft\\data', 'C:\\raft\\data'],
  ['win32', 'C:\\My Data', '"C:\\My Data"'],
  ['win32', 'a:1,b:2', '"a:1,b:2"'],
] as const)('on %s, writes %s as %s', (platform, text, expected) => {
  expect(shellQuote(text, platform)).toBe(expected);
});

it('quotes the path of a program, but not its subcommand', (context) => {
  if (process.platform === 'win32') context.skip('needs a POSIX shell');
  const directory = temporaryDirectory();
  const dist = join(directory, "Ann's $clone", 'apps/server/dist');
  mkdirSync(dist, { recursive: true });
  writeFileSync(join(dist, 'cluster.js'), '');
  writeFileSync(join(dist, '../../../raft-cluster'), '#!/bin/sh\necho "$1"', { mode: 0o755 });
  const command = commandFor('raft-cluster stop', { env: {}, file: join(dist, 'main.js'), directory });
  expect(execFileSync('sh', ['-c', command], { cwd: directory, encoding: 'utf8' })).toBe('stop\n');
});
