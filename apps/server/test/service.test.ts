import { spawnSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { parse } from 'yaml';
import { temporaryDirectory } from '../../../tests/support/cleanup.js';
import { readFlags } from '../src/flags/flags.js';
import { program, readOptions } from '../src/node/options.js';

const unit = readFileSync(join(import.meta.dirname, '../deploy/raft-server.service'), 'utf8');

test('systemd accepts the unit', (context) => {
  const directory = temporaryDirectory();
  const file = join(directory, 'raft-server.service');
  // The server may not be installed on this machine.
  writeFileSync(file, unit.replace('ExecStart=raft-server', 'ExecStart=true'));
  const verified = spawnSync('systemd-analyze', ['verify', file], { encoding: 'utf8' });
  if (verified.error !== undefined) return context.skip('needs systemd-analyze (Debian package systemd)');
  expect([verified.status, verified.stderr]).toEqual([0, '']);
});

test('the unit passes valid flags to the server', async () => {
  const [, line = ''] = /^ExecStart=\S+ (.*)$/m.exec(unit) ?? [];
  const args = line.replace('--config /etc/raft/raft.yaml', '--id 1 --peers 1=127.0.0.1:7001').split(' ');
  const values = await readFlags(program, args, {}, '1');
  if (typeof values === 'string') throw new Error(values);
  expect(readOptions(values)).toMatchObject({ storageName: 'simplefile', directory: '/var/lib/raft' });
});

test('the unit restarts the server after any failure, without a limit', () => {
  expect(unit).toMatch(/^Restart=on-failure$/m);
  expect(unit).toMatch(/^StartLimitIntervalSec=0$/m);
  expect(unit).not.toContain('RestartPreventExitStatus');
});

test('every credential of the unit is optional, and its default is not a usable secret', () => {
  const names = [...unit.matchAll(/^LoadCredential=([^:]+):/gm)].map(([, name]) => name);
  expect(names).toContain('node.key');
  expect(unit.match(/^SetCredential=.*$/gm)).toEqual(names.map((name) => `SetCredential=${name}:\\n`));
});

test('the Compose file passes valid flags to three servers', async () => {
  const text = readFileSync(join(import.meta.dirname, '../deploy/compose.yaml'), 'utf8');
  const { services } = parse(text, { merge: true }) as { services: Record<string, { command: string }> };
  const nodes = Object.values(services).map(async ({ command }) => {
    const values = await readFlags(
      program,
      command.split(' '),
      { RAFT_DATA: '/data', RAFT_STORAGE: 'simplefile' },
      '1',
    );
    if (typeof values === 'string') throw new Error(values);
    return readOptions(values);
  });
  expect(await Promise.all(nodes)).toMatchObject(['1', '2', '3'].map((id) => ({ id, directory: '/data' })));
});

test('Docker Compose accepts the Compose file', (context) => {
  // These commands only read files and do not need a Docker daemon.
  const compose = [['docker-compose'], ['docker', 'compose']].find(
    ([program = '', ...args]) => spawnSync(program, [...args, 'version']).status === 0,
  );
  const [command, ...args] = compose ?? [];
  if (command === undefined) return context.skip('needs docker compose or docker-compose');
  const file = join(import.meta.dirname, '../deploy/compose.yaml');
  const checked = spawnSync(command, [...args, '-f', file, 'config', '--quiet'], { encoding: 'utf8' });
  expect([checked.status, checked.stderr]).toEqual([0, '']);
});
