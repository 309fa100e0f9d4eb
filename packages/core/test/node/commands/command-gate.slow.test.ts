import { afterEach, describe, expect, test } from 'vitest';
import { defineStateMachine } from '../../../src/index.js';
import type { NodeId, ProposeOptions } from '../../../src/index.js';
import { testCluster } from '../support/cluster.js';
import type { Options, TestCluster } from '../support/cluster.js';
import { watch } from '../support/outcome.js';

let cluster: TestCluster;
afterEach(() => cluster.end());

/** Each command returns its position among the applied commands. `versioned` needs a version that is enabled on demand. */
function app(...names: string[]): Partial<Options> {
  const commands = Object.fromEntries(names.map((name) => [name, (state: string[]) => state.push(name)]));
  return {
    stateMachine: defineStateMachine({ initial: [] as string[], commands, queries: {} })() as never,
    commandVersions: { latest: 1, automatic: 0, of: ([name]) => (name === 'versioned' ? 1 : 0) },
  };
}

async function upgrade(id: NodeId): Promise<void> {
  const options = { ...app('add', 'versioned', 'named'), electionTimeoutMs: { min: 2000, max: 4000 } };
  await (await cluster.recreate(id, options)).node.start();
}

/** Returns a node just after an election, while node 3 is down and has not been upgraded. */
async function afterElection(role: string) {
  cluster = testCluster({ options: () => app('add', 'versioned') });
  await cluster.elect();
  await cluster.member('3').node.stop();
  for (const id of ['1', '2']) await upgrade(id);
  const nodes = ['1', '2'].map((id) => cluster.member(id).node);
  for (let step = 0; step < 200 && nodes.some((node) => node.status().leaderId === undefined); step++)
    await cluster.clock.advance(100);
  const node = nodes.find((each) => each.status().role === role)!;
  const registering = node.registerSession();
  await cluster.clock.advance(100);
  const id = await registering;
  return {
    node,
    propose: (name: string, options?: ProposeOptions) => watch(node.propose([name] as never, options)),
    ordered: (sequence: number) => ({ session: { id, sequence, ordered: true } }),
  };
}

describe.each([
  ['named', 'leader'],
  ['named', 'follower'],
  ['versioned', 'leader'],
  ['versioned', 'follower'],
])('a %s command that waits for a member on a %s', (name, role) => {
  test('lets other clients pass, and is rejected after a second', async () => {
    const { propose, ordered } = await afterElection(role);
    const [waiting, other] = [propose(name, ordered(1)), propose('add')];
    await cluster.clock.advance(20);
    expect(other.end).toBe('done');
    await cluster.clock.advance(1000);
    expect(waiting.end).toBe('RAFT_COMMAND_VERSION');
  });

  test('delays the writes of its own client by 200 ms, and only once', async () => {
    const { propose } = await afterElection(role);
    for (const ms of [220, 20]) {
      const calls = [propose(name), propose('add')];
      await cluster.clock.advance(ms);
      expect(calls.map(({ end }) => end)).toEqual(['RAFT_COMMAND_VERSION', 'done']);
    }
  });

  test('delays the rest of its batch by 200 ms', async () => {
    const { node, ordered } = await afterElection(role);
    const batch = node.proposeMany([['add'], [name]] as never, ordered(1)).catch((error: unknown) => error);
    await cluster.clock.advance(220);
    expect(await Promise.race([batch, Promise.resolve('pending')])).toMatchObject({
      outcomes: [{ value: 1 }, { reason: { code: 'RAFT_COMMAND_VERSION' } }],
    });
  });

  test('keeps call order if the member reports in time', async () => {
    const { node, ordered } = await afterElection(role);
    const results = Promise.allSettled([
      node.propose([name] as never, ordered(1)),
      node.propose(['add'] as never, ordered(2)),
      node.propose(['add'] as never),
    ]);
    await cluster.clock.advance(20);
    await upgrade('3');
    await cluster.clock.advance(2000);
    expect(await results).toMatchObject([{ value: 2 }, { value: 3 }, { value: 1 }]);
  });
});
