import { createContext, runInContext } from 'node:vm';
import { rolldown } from 'rolldown';
import { expect, test } from 'vitest';
import { root } from '../../repo/files.js';

const page = `
import { defineStateMachine, defineTables, startNode, table } from '@raft/core';
import { encodeSet, KvStateMachine } from '@raft/kv';
import { connect, nodeService } from '@raft/service';
import { memoryStorage } from '@raft/storage-memory';
import { runScenario, simulate } from '@raft/testkit';
import { memoryNetwork } from '@raft/transport-memory';

export async function replicate() {
  const { transport } = memoryNetwork();
  const bootstrap = { 1: 'one', 2: 'two', 3: 'three' };
  const nodes = await Promise.all(
    Object.keys(bootstrap).map((id) =>
      startNode({ id, bootstrap, transport, storage: memoryStorage(), stateMachine: new KvStateMachine() }),
    ),
  );
  await nodes[0].propose(encodeSet('key', 'välue'));
  await nodes[0].snapshot();
  const key = new TextEncoder().encode('key');
  const answers = await Promise.all(nodes.map((node) => node.read({ type: 'get', key })));
  for (const node of nodes) await node.stop();
  return answers.map(({ found }) => new TextDecoder().decode(found.value));
}

export async function serve() {
  const { transport, connector } = memoryNetwork();
  const counter = defineStateMachine({ initial: { n: 0 }, commands: { add: (state, n) => (state.n += n) }, queries: {} });
  const parts = { transport, storage: memoryStorage(), stateMachine: counter(), service: nodeService };
  const node = await startNode({ id: '1', bootstrap: { 1: '1' }, ...parts });
  const client = connect({ peers: ['1'], connector: connector(), stateMachine: counter });
  const result = await client.propose(['add', 7]);
  client.close();
  await node.stop();
  return result;
}

export async function rank() {
  const game = defineTables({
    version: 1,
    tables: { players: table().index('byScore', (player) => [player.score]) },
    commands: { score: (db, name, score) => db.players.set(name, { score }) },
    queries: { page: (db, after) => db.players.list({ index: 'byScore', after, limit: 1 }) },
  });
  const storage = memoryStorage();
  const start = () =>
    startNode({ id: '1', bootstrap: { 1: '1' }, transport: memoryNetwork().transport, storage, stateMachine: game() });
  const old = await start();
  await old.proposeMany([['score', 'ada', 2], ['score', 'zoë', 1]]);
  const first = await old.read(['page', undefined]);
  await old.snapshot();
  await old.stop();
  const node = await start();
  const second = await node.read(['page', first.next]);
  await node.stop();
  return [...first.items, ...second.items].map(({ key }) => key);
}

export async function play() {
  runScenario('voters 1 2 3\\nelect 1\\npropose 1 x\\nsettle\\nexpect 3 applied x');
  const { failure, operations } = await simulate({ seed: 1, nodes: 3 });
  if (failure !== undefined) throw failure;
  return operations;
}
`;

/** The web globals that a page has. The array types come from the outer realm, to match what TextEncoder returns. */
const web = {
  AbortController,
  AbortSignal,
  atob,
  btoa,
  clearTimeout,
  console,
  crypto,
  DOMException,
  MessageChannel,
  performance,
  setTimeout,
  queueMicrotask,
  structuredClone,
  TextDecoder,
  TextEncoder,
  ArrayBuffer,
  Uint8Array,
};

test('a browser bundle can replicate a key-value store on three nodes, and run tables, the simulator and scenarios', async () => {
  const bundle = await rolldown({
    input: import.meta.filename,
    cwd: root,
    platform: 'browser',
    resolve: { conditionNames: ['@raft/source', 'browser', 'import', 'default'] },
    plugins: [{ name: 'page', load: (id) => (id === import.meta.filename ? page : undefined) }],
  });
  const { output } = await bundle.generate({ format: 'iife', name: 'page' });
  expect(output).toHaveLength(1);
  expect(output[0].imports).toEqual([]);
  const context = createContext({ ...web });
  runInContext(output[0].code, context);
  expect(await runInContext('page.replicate()', context)).toEqual(['välue', 'välue', 'välue']);
  expect(await runInContext('page.serve()', context)).toBe(7);
  expect(await runInContext('page.rank()', context)).toEqual(['zoë', 'ada']);
  expect(await runInContext('page.play()', context)).toBeGreaterThan(0);
});
