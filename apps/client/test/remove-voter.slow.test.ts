import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { ServerCluster } from '../../../tests/process/support/cluster.js';
import { freeBasePort } from '../../../tests/support/ports.js';
import { runClient } from '../src/cli.js';
import { makeSteady } from './steady.js';

test('with one of three servers killed, only the dead voter can be removed', async () => {
  const directory = await mkdtemp(join(tmpdir(), 'raft-remove-voter-'));
  const basePort = await freeBasePort();
  const cluster = new ServerCluster({ transport: 'tcp', storage: 'simplefile', directory, basePort });
  onTestFinished(async () => {
    await cluster.killAll();
    await rm(directory, { recursive: true, force: true });
  });
  cluster.startAll();
  await cluster.latestLeader();
  await makeSteady(Object.values(cluster.peers), 'tcp');
  const leader = await cluster.latestLeader();
  const [dead, healthy] = Object.keys(cluster.peers).filter((id) => id !== leader) as [string, string];

  async function client(...args: string[]) {
    const outcome = { code: -1, stdout: '', stderr: '' };
    outcome.code = await runClient(args, {
      env: { RAFT_PEERS: cluster.address(healthy), RAFT_TRANSPORT: 'tcp', RAFT_TIMEOUT: '60000' },
      directory,
      stdout: (output) => void (outcome.stdout += Buffer.from(output).toString()),
      stderr: (line) => void (outcome.stderr += line),
    });
    return outcome;
  }

  expect(await client('set', 'before', '1')).toMatchObject({ code: 0 });
  await cluster.kill(dead);
  const refused = [await client('members', 'remove', healthy), await client('members', 'plan', 'remove', healthy)];
  const refusal = { code: 1, stderr: expect.stringContaining(`node ${dead} is not responding`) };
  expect(refused).toMatchObject([refusal, refusal]);
  expect(await client('set', 'during', '1')).toMatchObject({ code: 0 });

  expect(await client('members', 'plan', 'remove', dead)).toMatchObject({ code: 0 });
  const { stdout } = await client('members', 'remove', dead, '--output', 'json');
  expect(JSON.parse(stdout).membership.voters).toEqual([leader, healthy].sort());
  expect(await client('set', 'after', '1')).toMatchObject({ code: 0 });
}, 120_000);
