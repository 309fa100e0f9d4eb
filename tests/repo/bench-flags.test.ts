import { spawnSync } from 'node:child_process';
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { root } from './files.js';

function bench(line: string) {
  const options = { cwd: root, env: { PATH: root }, encoding: 'utf8' } as const;
  return spawnSync(process.execPath, ['bench/main.mjs', ...line.split(' ')], options);
}

it.each([
  ['tabel', 'unknown benchmark "tabel"; see pnpm bench --help'],
  ['table --rounds 0.5', 'invalid --rounds "0.5": must be a positive integer'],
  ['table --callers 1,,4', 'invalid --callers "1,,4": must be positive integers separated by commas'],
  ['table --transport udp', 'invalid --transport "udp": must be one of tcp, grpc'],
  ['table --etcd', '--etcd requires etcd on the PATH (Debian package etcd-server)'],
  ['coordination --redis', '--redis requires redis-server on the PATH (Debian package redis-server)'],
  ['table --against nothing', 'commit nothing is not in this clone'],
  ['deploy --against docs', 'docs is not a built checkout'],
  ['table --quik', "Unknown option '--quik'; see --help"],
  ['embedded --round-trips 0,,1', 'invalid --round-trips "0,,1": must be non-negative integers separated by commas'],
  ['overload --seconds x', 'invalid --seconds "x": must be a positive number'],
  ['table --warm-up 0', 'invalid --warm-up "0": must be a positive number'],
  ['micro --build docs', 'docs is not a built checkout'],
])('pnpm bench %s fails with one line, before it measures anything', (line, message) => {
  expect(bench(line)).toMatchObject({ status: 2, stderr: `bench: ${message}\n` });
});

it('lists every benchmark in --help', () => {
  const modules = readdirSync(join(root, 'bench')).filter((name) => name.endsWith('.mjs') && name !== 'main.mjs');
  const listed = [...bench('--help').stdout.matchAll(/^ {2}(\S+)/gm)].map(([, name]) => name);
  expect(listed.map((name) => `${name}.mjs`).toSorted()).toEqual(modules.toSorted());
});

it('shows the flags of a benchmark with their defaults', () => {
  expect(bench('table --help').stdout).toMatch(/^ {2}--callers N,N +.* \(default: 1,16,64,256,1000\)$/m);
});
