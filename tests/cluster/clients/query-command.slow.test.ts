import { deserialize, serialize } from 'node:v8';
import { defineObjects, defineStateMachine, defineTables, startNode, structuredCodec, table } from '@raft/core';
import type { StateMachine } from '@raft/core';
import { joinCluster } from '@raft/embedded';
import type { JoinOptions } from '@raft/embedded';
import { nodeService } from '@raft/service';
import { memoryStorage } from '@raft/storage-memory';
import { tcpTransport } from '@raft/transport-tcp';
import { expect, it, onTestFinished } from 'vitest';
import { runClient } from '../../../apps/client/src/cli.js';
import { freeBasePort } from '../../support/ports.js';
import { temporaryDirectory } from '../../support/cleanup.js';

type Outcome = [exitCode: number, stdout: string, stderr: string];
type Run = (line: string, env?: Record<string, string>) => Promise<Outcome>;

const token = 'a-read-token-for-tests';
const printed = (text: string): Outcome => [0, `${text}\n`, ''];
const failed = (exitCode: number, text: string): Outcome => [exitCode, '', expect.stringContaining(text)];

function clientOf(address: string): Run {
  return async (line, env) => {
    let [stdout, stderr] = ['', ''];
    const exitCode = await runClient(line.split(' '), {
      env: { RAFT_PEERS: address, RAFT_TRANSPORT: 'tcp', RAFT_TIMEOUT: '1m', RAFT_TOKEN: token, ...env },
      directory: '.',
      stdout: (output) => void (stdout += String(output)),
      stderr: (text) => void (stderr += text),
    });
    return [exitCode, stdout, stderr];
  };
}

async function joined(stateMachine?: JoinOptions['stateMachine']): Promise<Run> {
  const peers = { 1: `127.0.0.1:${await freeBasePort()}` };
  const tokens = { clusterToken: 'a-cluster-token-for-tests', clientTokens: { read: token } };
  const cluster = await joinCluster({
    id: 1,
    peers,
    directory: temporaryDirectory(),
    stateMachine,
    ...tokens,
    logger() {},
  });
  onTestFinished(() => cluster.close());
  return clientOf(peers[1]);
}

async function started(stateMachine: object): Promise<Run> {
  const address = `127.0.0.1:${await freeBasePort()}`;
  const node = await startNode({
    id: '1',
    bootstrap: { 1: address },
    transport: tcpTransport,
    storage: memoryStorage(),
    stateMachine: stateMachine as StateMachine,
    service: nodeService,
    logger() {},
  });
  onTestFinished(() => node.stop());
  return clientOf(address);
}

const plain = { commands: {}, queries: { echo: (_state: unknown, ...args: unknown[]) => args } };

it('queries the tables of joinCluster with a read token', async () => {
  const run = await joined(
    defineTables({
      version: 1,
      tables: { orders: table<{ price: number }>() },
      commands: {},
      queries: { ...plain.queries, order: (db, id: string) => db.orders.get(id) },
    }),
  );
  expect(await run('query echo ada 007 42 "42" -1 null {"a":[true]} --output json -- -x')).toEqual(
    printed('{"result":["ada","007",42,"42",-1,null,{"a":[true]},"-x"]}'),
  );
  expect(await run('query order a')).toEqual(printed('undefined'));
  expect(await run('query order 1.10')).toEqual(failed(2, 'sent as a number; for a string, add --types string'));
  expect(await run('query order 1.10 --types string')).toEqual(printed('undefined'));
  expect(await run('query orders')).toEqual(failed(2, 'echo, order'));
  expect(await run('query')).toEqual(failed(2, 'needs a name'));
  expect(await run('query echo {a:1}')).toEqual(failed(2, 'is not valid JSON'));
  expect(await run('query echo 9007199254740993')).toEqual(failed(2, 'too large'));
  expect(await run('query echo', { RAFT_TOKEN: 'another-token-for-tests' })).toEqual(failed(1, 'token'));
  expect(await run('get a')).toEqual(failed(4, 'query NAME'));
});

it('passes each argument as typed, or rejects it', async () => {
  const run = await started(defineStateMachine({ ...plain, initial: {} })());
  const echo = (args: string): Promise<Outcome> => run(`query echo ${args} --output json`);
  expect(await echo(`1.10 {"max":1e300,"id":"1234567890123456789"} [0.12345678901234568] 'tis`)).toEqual(
    printed(`{"result":[1.1,{"max":1e+300,"id":"1234567890123456789"},[0.12345678901234568],"'tis"]}`),
  );
  expect(await echo(`1.10 2 1234567890123456789 {a '42' 3 --types string,json,string,string,string`)).toEqual(
    printed(`{"result":["1.10",2,"1234567890123456789","{a","'42'",3]}`),
  );
  for (const word of ['{"id":1234567890123456789}', '["\\"",[-9007199254740993]]', '[1e999]'])
    expect(await echo(word)).toEqual(failed(2, 'too large for an exact number'));
  for (const word of ['0.1234567890123456789', '[1e-999]'])
    expect(await echo(word)).toEqual(failed(2, 'too precise for an exact number'));
  expect(await echo('{"a":1,"a":2}')).toEqual(failed(2, 'twice'));
  expect(await echo('['.repeat(30_000) + ']'.repeat(30_000))).toEqual(failed(2, 'is nested more than'));
  expect(await echo('9'.repeat(100))).toEqual(failed(2, 'add --types string'));
  // cmd.exe turns '"42"' and '{"limit": 10}' into these.
  for (const words of [`'42'`, `'-1.10'`, `'{limit: 10}'`])
    expect(await echo(words)).toEqual(failed(2, 'single quotes'));
  const literals = [`'[x]done'`, `'1.2.3'`, `'10.0.0.1'`, `'007'`, `'1.'`, `'...'`];
  expect(await echo(literals.join(' '))).toEqual(printed(JSON.stringify({ result: literals })));
  expect(await echo('ada --types json')).toEqual(failed(2, 'is not valid JSON'));
  expect(await echo('1 --types text')).toEqual(failed(2, 'each type must be one of string, json, bigint'));
  expect(await echo('1 --types string,string')).toEqual(failed(2, 'more types than'));
});

it('queries the objects of startNode', async () => {
  const run = await started(defineObjects({ ...plain, initial: {} })());
  expect(await run('query echo key 1')).toEqual(printed('[ 1 ]'));
  expect(await run('query $keys {"limit":10}')).toEqual(printed('{ keys: [] }'));
  expect(await run('query $keys --consistency at-least=9000000000000000 --timeout 50ms')).toEqual(failed(1, ''));
  expect(await run('get a')).toEqual(failed(2, 'raft-client query'));
});

it('prints the values of structuredCodec', async () => {
  const cycle = new Set<unknown>();
  const values = [new Map([[1n, new Date(0)]]), new Set([Infinity]), Uint8Array.of(255)];
  const queries = { values: () => values, cycle: () => cycle.add(cycle) };
  const run = await started(defineStateMachine({ initial: {}, commands: {}, queries, codec: structuredCodec() })());
  expect((await run('query values'))[1]).toContain('Map(1) { 1n => 1970-01-01T00:00:00.000Z }');
  expect(await run('query values --output json')).toEqual(
    printed(
      '{"result":[[["1","1970-01-01T00:00:00.000Z"]],["Infinity"],"/w=="],"$types":{"/result/0":"Map","/result/0/0/0":"bigint",' +
        '"/result/0/0/1":"Date","/result/1":"Set","/result/1/0":"number","/result/2":"Uint8Array"}}',
    ),
  );
  expect(await run('query cycle --output json')).toEqual(failed(1, 'circular'));
});

it('reports a custom codec, and a server without an application', async () => {
  const codec = { encode: serialize, decode: deserialize };
  const custom = await started(defineStateMachine({ ...plain, initial: {}, codec })());
  expect(await custom('query echo')).toEqual(failed(2, 'custom codec'));
  const raw = await started({
    apply: () => [],
    query: (bytes: Uint8Array) => bytes,
    async *snapshot() {},
    restore() {},
  });
  expect(await raw('query echo')).toEqual(failed(1, 'custom codec'));
  const store = await joined();
  expect(await store('query echo')).toEqual(failed(2, 'no application state machine'));
  expect(await store('get a')).toEqual([4, '', 'raft-client: key a not found\n']);
});
