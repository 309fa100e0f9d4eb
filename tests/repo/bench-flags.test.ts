import { spawnSync } from 'node:child_process';
import { expect, it } from 'vitest';
import { root } from './files.js';

it.each([
  ['table --rounds 0.5', '--callers and --rounds are whole numbers above 0'],
  ['table --transport udp', '--transport is tcp or grpc'],
  ['table --etcd', '--etcd needs etcd on the PATH (Debian package etcd-server)'],
  ['table --quik', "Unknown option '--quik': see --help"],
  ['also --seconds x', '--seconds is a number above 0'],
  ['also --warm-up 0', '--warm-up is a number above 0'],
  [
    'profile',
    'needs perf on the PATH (Debian package linux-perf), and kernel.perf_event_paranoid of at most 1 or root',
  ],
])('bench:%s ends with one line, before anything is measured', (line, message) => {
  const [name, ...args] = line.split(' ');
  const options = { cwd: root, env: { PATH: root }, encoding: 'utf8' } as const;
  expect(spawnSync(process.execPath, [`scripts/bench-${name}.mjs`, ...args], options)).toMatchObject({
    status: 2,
    stderr: `bench:${name}: ${message}\n`,
  });
});
