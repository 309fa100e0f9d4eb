import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import type { CommandLine, Environment } from '@raft/cli/internal';
import { program as cluster } from '../src/cluster/options.js';
import { readFlags } from '../src/flags/flags.js';
import { program } from '../src/node/options.js';

const directory = mkdtempSync(join(tmpdir(), 'raft-warnings-'));
afterAll(() => rmSync(directory, { recursive: true }));

async function warningsOf(config: string, args: readonly string[] = [], env: Environment = {}): Promise<string[]> {
  const file = join(directory, 'raft.yaml');
  writeFileSync(file, config);
  return ((await readFlags(program, ['--config', file, ...args], env, '1')) as CommandLine).warnings();
}

test('a duration without a unit gets a warning that names its source', async () => {
  expect(
    await warningsOf('session-timeout: 3600', ['--election-timeout', '5-10'], { RAFT_PEER_TIMEOUT: '"3"' }),
  ).toEqual([
    expect.stringContaining('--election-timeout 5-10 means'),
    expect.stringContaining('raft.yaml: session-timeout 3600 means'),
    expect.stringContaining('RAFT_PEER_TIMEOUT 3 means'),
  ]);
  const line = (await readFlags(cluster, [], { RAFT_CLUSTER_HEARTBEAT_INTERVAL: '1' }, '1')) as CommandLine;
  expect(line.warnings()).toEqual([expect.stringContaining('RAFT_CLUSTER_HEARTBEAT_INTERVAL 1 means')]);
});

test('usual milliseconds and overridden values get no warning', async () => {
  const config = 'heartbeat-interval: 50\nelection-timeout: 150-300\nidle-timeout: 10\ntls-ca: null\nhttp: null';
  expect(await warningsOf(config, ['--idle-timeout', '10s'], { RAFT_TLS_CA: 'ca.pem' })).toEqual([]);
});

test.each(['tls-ca', 'tls-cert', 'tls-key', 'tls-client-auth', 'auth-tokens', 'cluster-token-file'])(
  'a null %s gets a warning',
  async (name) => {
    for (const config of [`${name}: ~`, `{"${name}": null}`]) {
      expect(await warningsOf(config)).toEqual([expect.stringContaining(`${name} is null`)]);
    }
  },
);
