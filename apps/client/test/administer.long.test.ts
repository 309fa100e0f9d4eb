import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { run, start } from '../../../tests/process/support/programs.js';
import { ServerCluster } from '../../../tests/process/support/cluster.js';
import { freeBasePort } from '../../../tests/support/ports.js';
import { runClient } from '../src/cli.js';
import { makeSteady, steadyTimeout } from './steady.js';

let directory: string;
let cluster: ServerCluster;
let env: Record<string, string>;

beforeAll(async () => {
  directory = await mkdtemp(join(tmpdir(), 'raft-administer-'));
  const flags = ['--heartbeat-interval', '50'];
  cluster = new ServerCluster({
    transport: 'grpc',
    storage: 'inmemory',
    directory,
    basePort: await freeBasePort(),
    flags,
  });
  const { peers } = cluster;
  cluster.startAll();
  env = { RAFT_PEERS: Object.values(peers).join(','), RAFT_TRANSPORT: 'grpc', RAFT_TIMEOUT: '60000' };
  await cluster.latestLeader();
  await makeSteady(Object.values(peers), 'grpc');
  // The first leader may have stepped down before the timeout was raised.
  await cluster.latestLeader();
});
afterAll(async () => {
  await cluster.killAll();
  await rm(directory, { recursive: true, force: true });
});

async function client(...args: string[]): Promise<{ code: number; stdout: string; stderr: string }> {
  const outcome = { code: -1, stdout: '', stderr: '' };
  outcome.code = await runClient(args, {
    env,
    directory,
    stdout: (output) => void (outcome.stdout += Buffer.from(output).toString()),
    stderr: (line) => void (outcome.stderr += line),
  });
  return outcome;
}

/** Starts a node and waits for it, because a new member must be reachable before it is added. */
async function startJoining(id: string): Promise<void> {
  cluster.start(id);
  await cluster.eventually(`node ${id} is not up`, 60_000, (all) => all.find((one) => one.id === id));
  await makeSteady([cluster.address(id)], 'grpc');
}

interface Listed {
  readonly membership: { readonly index: number; readonly voters: string[]; readonly learners: string[] };
}

async function members(): Promise<Listed['membership']> {
  return (JSON.parse((await client('members', 'list', '--output', 'json')).stdout) as Listed).membership;
}

describe('cluster administration with raft-client', () => {
  it('previews a change, adds a learner, promotes it, and removes a member', async () => {
    await startJoining('4');
    const { index } = await members();
    const plan = await client('members', 'plan', 'add', `4=${cluster.address('4')}`);
    expect([plan.code, plan.stderr]).toEqual([0, '']);
    expect(plan.stdout).toMatch(/^before +2 +3: 1, 2, 3 +-\nafter +3 +4: 1, 2, 3, 4 +-$/m);
    expect(plan.stdout).toMatch(/nothing was changed\n$/);
    expect((await members()).index).toBe(index);

    const learner = await client('members', 'add-learner', `4=${cluster.address('4')}`, '--expected', String(index));
    expect([learner.code, learner.stderr]).toEqual([0, '']);
    expect(await members()).toMatchObject({ voters: ['1', '2', '3'], learners: ['4'] });
    const late = await client('members', 'promote', '4', '--expected', String(index), '--output', 'json');
    expect(late.code).toBe(1);
    expect(JSON.parse(late.stderr)).toMatchObject({ error: { code: 'RAFT_CONFIGURATION_CONFLICT', exitCode: 1 } });

    expect((await client('members', 'promote', '4')).stdout).toMatch(/^4 +voter +127/m);
    expect((await client('members', 'remove', '1')).code).toBe(0);
    expect((await members()).voters).toEqual(['2', '3', '4']);
    // Node 4 is discovered even though it is not in --peers.
    expect((await client('status')).stdout).toMatch(new RegExp(`^${cluster.address('4')} +4 +`, 'm'));
    expect((await client('set', 'k', 'v')).code).toBe(0);
  });

  it('moves a member to a new address only if it is reachable there', async () => {
    const before = cluster.address('5');
    const after = cluster.address('6');
    await startJoining('5');
    expect((await client('members', 'add-learner', `5=${before}`)).code).toBe(0);
    await cluster.kill('5');
    const early = await client('members', 'move', `5=${after}`, '--timeout', '2000');
    expect([early.code, early.stderr]).toEqual([1, expect.stringMatching(/^raft-client: node 5 cannot be reached: /)]);
    const flags = ['--transport', 'grpc', '--storage', 'inmemory', '--stop-on-stdin-end'];
    const moved = start('server', ['--id', '5', '--join', '--listen', after, ...flags]);
    try {
      await moved.says(/up, on/);
      const { code, stdout, stderr } = await client('members', 'add-learner', `5=${after}`);
      expect([code, stderr]).toEqual([
        0,
        `raft-client: node 5 is already a member at ${before}; moving it to ${after}\n`,
      ]);
      expect(stdout).toMatch(new RegExp(`^5 +learner +${after}$`, 'm'));
      expect((await client('members', 'remove', '5')).code).toBe(0);
    } finally {
      moved.kill('SIGKILL');
      await moved.ended;
    }
  });

  it('transfers leadership and takes snapshots', async () => {
    const { voters } = await members();
    const leader = await cluster.latestLeader();
    const target = voters.find((id) => id !== leader) ?? '';
    const outcome = await client('transfer-leader', target);
    expect(outcome).toEqual({ code: 0, stdout: 'ok\n', stderr: '' });
    expect(await cluster.latestLeader()).toBe(target);
    const [server] = voters;
    const { code, stdout } = await client('snapshot', cluster.address(server ?? ''));
    expect([code, stdout]).toEqual([0, expect.stringMatching(/^ADDRESS +INDEX +OUTCOME\n\S+ +\d+ +ok\n$/)]);
  });

  it('confirms that all members have the same state', async () => {
    const { code, stdout } = await client('check');
    expect([code, stdout]).toEqual([0, expect.stringMatching(/\nall members agree at index \d+\n$/)]);
    expect(stdout.match(/^\w+ +agrees +[\da-f]{16}$/gm)).toHaveLength((await members()).voters.length);
  });

  it('changes the settings of one or all running servers, and shows the resulting values', async () => {
    const [id = '', ...others] = (await members()).voters;
    const settingsOf = async (...args: string[]): Promise<unknown> => {
      const { servers } = JSON.parse((await client('configure', ...args, '--output', 'json')).stdout);
      return servers.map(({ settings }: { settings: Record<string, unknown> }) => settings['maxPending']);
    };
    const changed = await client('configure', id, 'max-pending=5000', 'heartbeat-interval=60');
    expect([changed.code, changed.stderr]).toEqual([0, '']);
    expect(changed.stdout).toMatch(new RegExp(`^heartbeat-interval +60\nelection-timeout +${steadyTimeout}\n`, 'm'));
    expect(changed.stdout).toMatch(/\nchanges last until a server restarts and reverts to its flags\n$/);
    expect(await settingsOf(id)).toEqual([5000]);
    expect(await settingsOf(others[0] ?? '')).toEqual([100_000]);
    expect((await client('configure', '--all', 'max-pending=6000')).code).toBe(0);
    expect(new Set((await settingsOf()) as number[])).toEqual(new Set([6000]));
  });

  it('changes nothing if one server rejects a setting, and uses command-line names in the error', async () => {
    const [id = ''] = (await members()).voters;
    expect((await client('configure', id, 'election-timeout=4000-5000')).code).toBe(0);
    const reasons = {
      'heartbeat-interval=2100': `election-timeout.min must be at least twice heartbeat-interval (4200), not 4000 (${cluster.address(id)})`,
      'heartbeat-interval=0': 'heartbeat-interval must be between 1 and 600000 at runtime, not 0',
    };
    const { stdout: before } = await client('configure');
    for (const [change, reason] of Object.entries(reasons)) {
      const { code, stdout, stderr } = await client('configure', '--all', change);
      expect([code, stdout]).toEqual([2, '']);
      expect(stderr).toContain(`raft-client: ${reason}`);
    }
    expect((await client('configure')).stdout).toBe(before);
    expect((await client('configure', id, `election-timeout=${steadyTimeout}`)).code).toBe(0);
  });

  it('takes a snapshot by node ID, and rejects an unknown ID', async () => {
    const [id = ''] = (await members()).voters;
    const { code, stdout } = await client('snapshot', id);
    expect([code, stdout]).toEqual([0, expect.stringMatching(`\n${cluster.address(id)} +\\d+ +ok\n$`)]);
    const unknown = await client('snapshot', '99');
    expect([unknown.code, unknown.stderr]).toEqual([
      2,
      expect.stringMatching('no reachable server knows the address of node 99'),
    ]);
  });

  it('refuses to promote a node that is not a member', async () => {
    const before = await members();
    for (const words of [
      ['promote', '77'],
      ['plan', 'promote', '77'],
    ]) {
      const { code, stderr } = await client('members', ...words);
      expect([code, stderr]).toEqual([2, expect.stringMatching('node 77 is not a member; add it with')]);
    }
    expect(await members()).toEqual(before);
  });

  it('reads at every consistency level from any server', async () => {
    await client('set', 'level', 'v');
    const { stdout } = await client('get', 'level', '--output', 'json');
    const { revision } = JSON.parse(stdout) as { revision: number };
    for (const level of ['linearizable', 'lease', `at-least=${revision}`, 'bounded-staleness=5000']) {
      for (const id of (await members()).voters) {
        const found = await client('get', 'level', '--consistency', level, '--peers', cluster.address(id));
        expect([level, id, found.code, found.stdout]).toEqual([level, id, 0, 'v\n']);
      }
    }
    expect((await client('list', 'level', '--consistency', 'local')).code).toBe(0);
  });

  it('watches a key until interrupted, and resumes from a revision', async () => {
    // The client waits a quarter of the timeout for each unresponsive server, and the first one has been removed.
    const quickly = ['--timeout', '4000'];
    const watching = start('client', ['watch', 'watched', '--output', 'json', ...quickly], { env, input: '' });
    await client('set', 'other', '1');
    // A watch only sees changes made after it starts, so keep writing until one appears.
    for (let n = 0; !watching.output().includes('watched'); n++) {
      await client('set', 'watched', String(n));
    }
    const [first = ''] = watching.output().split('\n');
    watching.kill('SIGINT');
    expect(await watching.ended).toMatchObject({ code: 0, stderr: '' });
    const { revision, ...change } = JSON.parse(first) as { revision: number; value: string };
    expect(change).toMatchObject({ type: 'put', key: 'watched', encoding: 'utf8' });
    await client('delete', 'watched');
    const from = ['watch', ...quickly, '--prefix', 'watch', '--from-revision'];
    const again = await client(...from, String(revision), '--limit', '1');
    expect(again).toEqual({ code: 0, stdout: `${revision}\tput\twatched\t${change.value}\n`, stderr: '' });
  });

  it('reports a timeout with its error code if a watch cannot reach any server', async () => {
    // No server listens at this address, and the client knows no other.
    const { code, stderr } = await run('client', ['watch', 'k', '--from-revision', '1', '--output', 'json'], {
      env: { ...env, RAFT_PEERS: cluster.address('9'), RAFT_TIMEOUT: '300' },
    });
    expect([code, (JSON.parse(stderr) as { error: { code: string } }).error.code]).toEqual([1, 'RAFT_TIMEOUT']);
  });

  it('reports a missing leader without waiting for the longer membership change timeout', async () => {
    const [first = '', ...others] = (await members()).voters;
    // The node must notice the loss of its leader or its quorum well before the client times out.
    expect((await client('configure', first, 'election-timeout=500-1000')).code).toBe(0);
    await Promise.all(others.map(async (id) => cluster.kill(id)));
    const args = ['members', 'remove', first, '--peers', cluster.address(first)];
    const outcome = { stderr: '' };
    // Do not set a timeout, because an explicit one would also apply to the membership change.
    const code = await runClient(args, {
      env: { RAFT_TRANSPORT: 'grpc' },
      directory,
      stdout: () => {},
      stderr: (line) => void (outcome.stderr += line),
    });
    expect([code, outcome.stderr]).toEqual([
      1,
      expect.stringMatching(
        /^raft-client: timed out after 5000 ms: no known leader; see the server logs for which votes/,
      ),
    ]);
  });
});
