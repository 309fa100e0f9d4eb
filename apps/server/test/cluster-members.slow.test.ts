import { join } from 'node:path';
import { beforeEach, expect, it, onTestFinished, vi } from 'vitest';
import { run, start } from '../../../tests/process/support/programs.js';
import { stopAfterTest, temporaryDirectory } from '../../../tests/support/cleanup.js';
import { freeBasePort } from '../../../tests/support/ports.js';
import { waitForLeader } from '../src/cluster/leader.js';
import { readState } from '../src/cluster/state.js';
import { stopCluster, stopProcesses } from '../src/cluster/stop.js';

let directory: string;
let basePort: number;
beforeEach(async () => {
  directory = temporaryDirectory();
  basePort = await freeBasePort();
  onTestFinished(async () => void (await stopCluster(directory)));
});

const address = (id: number): string => `127.0.0.1:${basePort + id - 1}`;

/** Starts the cluster in the background, and returns its summary. */
async function startCluster(nodes: number): Promise<string> {
  const flags = `--detach --transport tcp --nodes ${nodes} --base-port ${basePort}`.split(' ');
  const { code, stdout, stderr } = await run('cluster', [...flags, '--data', directory]);
  expect([code, stderr]).toEqual([0, '']);
  return stdout;
}

async function client(through: number, line: string, errors = /^$/): Promise<void> {
  const flags = ['--transport', 'tcp', '--timeout', '60s', '--peers', address(through)];
  expect((await run('client', [...line.split(' '), ...flags])).stderr).toMatch(errors);
}

const rolesIn = (summary: string): string[] =>
  [...summary.matchAll(/^ {2}node \d +\S+ +(\w+)/gm)].map(([, role]) => role!);

it('restarts with a removed leader, a node that missed its removal, and a demoted node', async () => {
  await startCluster(4);
  await stopProcesses([(await readState(directory))!.nodes[1]!.process!]);
  await client(3, 'members remove 2');
  await client(3, `members add-learner 4=${address(4)}`);
  await client(3, 'transfer-leader 1', /^$|already the leader/);
  await client(3, 'members remove 1');
  await stopCluster(directory);

  const summary = await startCluster(4);
  expect(rolesIn(summary)).toEqual(['removed', 'removed', 'leader', 'learner']);
  expect(summary).toContain('node 3 is the leader');
  expect(summary).toContain(`look: http://127.0.0.1:${basePort + 102}\n`);
  expect(summary).toContain(`--peers ${address(3)},${address(4)}\n`);
});

it('restarts with a node that it does not manage, and names that node if the election needs it', async () => {
  const flags = `--id 2 --join --listen ${address(2)} --cluster-id local --transport tcp --storage simplefile`;
  const startAdded = () => stopAfterTest(start('server', [...flags.split(' '), '--data', join(directory, 'added')]));
  const added = startAdded();
  await startCluster(1);
  await client(1, `members add 2=${address(2)}`, /cannot add voter 2: .* list all members in --peers, and restart/);
  await stopCluster(directory);
  await startCluster(1);
  await client(1, `members add 2=${address(2)}`);
  added.kill('SIGKILL');
  await added.ended;
  await stopCluster(directory);

  const restarted = startCluster(1);
  await expectFailure(`raft-cluster does not start the voters that were added (node 2 at ${address(2)}): start them`);
  startAdded();
  expect(await restarted).toMatch(RegExp(`node 2 +${address(2)} +(leader|follower) +not managed\n`));

  await client(2, 'members remove 1');
  await expectFailure(`all nodes that raft-cluster manages were removed; use the remaining voters (node 2 at `);
});

/** Checks what a start of one node would report, without waiting for its timeout. */
async function expectFailure(message: string): Promise<void> {
  const node = { id: '1', address: address(1), http: `127.0.0.1:${basePort + 100}` };
  const { signal } = new AbortController();
  await vi.waitFor(() => expect(waitForLeader([{ node, logFile: 'log' }], 0, signal)).rejects.toThrow(message));
}
