import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { CommandLine, Environment } from '@raft/cli/internal';
import { expect, it } from 'vitest';
import { temporaryDirectory } from '../../../tests/support/cleanup.js';
import { describeConfig } from '../src/flags/config-file.js';
import { readFlags } from '../src/flags/flags.js';
import { readZone } from '../src/node/discovery-options.js';
import { program, readOptions } from '../src/node/options.js';
import type { ServerOptions } from '../src/node/options.js';
import { UsageError } from '../src/usage-error.js';

async function parse(args: string, env: Environment = {}): Promise<ServerOptions> {
  const given = await readFlags(program, args.split(' '), env, '1.2.3');
  if (typeof given === 'string') throw new Error(`shown: ${given}`);
  return readOptions(given);
}

it('reads the settings from flags, the environment and a config file', async () => {
  const folder = temporaryDirectory();
  const file = join(folder, 'raft.yaml');
  writeFileSync(file, 'discover: [a:7001, b:7001]\nremove-after: 2m\nephemeral: true\n');
  // RAFT_PEERS is meant for raft-client.
  const env = { RAFT_CONFIG: file, RAFT_BOOTSTRAP_EXPECT: '0', RAFT_PEERS: 'a:7001' };
  expect(await parse('--voters 5 --zone east', env)).toMatchObject({
    peers: undefined,
    discovery: { addresses: ['a:7001', 'b:7001'], voters: 5, zone: 'east', bootstrapExpect: 0, removeAfterMs: 120_000 },
  });
});

it.each([
  ['--ephemeral', '', true],
  ['--storage simplefile --data /d --ephemeral', '/d', true],
  ['--storage simplefile --data /d', '/d', false],
])('accepts --discover with %s', async (args, directory, ephemeral) => {
  expect(await parse(`--discover a:1 ${args}`)).toMatchObject({ directory, discovery: { ephemeral } });
});

it.each([
  ['--discover a:1 --peers 1=a:1', 'remove --peers and keep --data'],
  ['--discover a:1 --join', 'use --bootstrap-expect 0'],
  ['--discover 1=a:1', 'takes addresses without IDs'],
  ['--discover a', '--discover'],
  ['--discover a:1', '--discover requires --data or --ephemeral'],
  ['--discover a:1 --storage inmemory --ephemeral=false', '--discover requires --data or --ephemeral'],
  ['--discover a:1 --storage level --ephemeral', '--storage level requires a data directory'],
  ['--discover a:1 --ephemeral --id 1', 'remove --id'],
  ['--discover a:1 --voters 0', 'invalid --voters'],
  ['--discover a:1 --listen a:0', '--listen'],
  ['--discover a:1 --transport inmemory', 'use grpc or tcp'],
  ['--id 1 --peers 1=a:1 --remove-after 5m', '--remove-after requires --discover'],
  ['--id 1 --peers 1=a:1 --leave-on-stop', '--leave-on-stop requires --discover'],
  ['--id 1 --peers 1=a:1 --zone east', '--zone requires --discover'],
  ['--discover a:1 --zone a\tb', '--zone must not have control characters'],
  ['--id 1 --peers 1=a:1 --ephemeral', '--ephemeral requires --discover'],
  ['--discover a:1 --storage level --data d --ephemeral --id 1', 'remove --id'],
])('rejects %s', async (args, message) => {
  await expect(parse(args)).rejects.toThrow(UsageError);
  await expect(parse(args)).rejects.toThrow(message);
});

it.each([
  ['--id 1 --peers 1=a:1', 'it requires --discover', 'east'],
  ['--discover a:1 --ephemeral', 'it is empty', ''],
  ['--discover a:1 --ephemeral', 'it must be at most 255 characters, got 256', 'z'.repeat(256)],
])('with %s, ignores RAFT_ZONE with the warning that %s', async (args, reason, zone) => {
  const line = (await readFlags(program, args.split(' '), { RAFT_ZONE: zone }, '1.2.3')) as CommandLine;
  expect(readOptions(line).discovery?.zone).toBeUndefined();
  expect(readZone(line).warning).toBe(`ignoring RAFT_ZONE: ${reason}`);
  expect(describeConfig(program, line, ['zone'])).toContain('# zone: none');
});
