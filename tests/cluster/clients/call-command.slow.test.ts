import { deepStrictEqual } from 'node:assert';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { defineStateMachine, defineTables, startNode, structuredCodec, table } from '@raft/core';
import type { Codec } from '@raft/core';
import { joinCluster } from '@raft/embedded';
import { nodeService } from '@raft/service';
import { memoryStorage } from '@raft/storage-memory';
import { tcpTransport } from '@raft/transport-tcp';
import { expect, it, onTestFinished } from 'vitest';
import { runClient } from '../../../apps/client/src/cli.js';
import { temporaryDirectory } from '../../support/cleanup.js';
import { freeBasePort } from '../../support/ports.js';

type Outcome = [exitCode: number, stdout: string, stderr: string];
type Item = { key: string; row: object };

const printed = (text: string): Outcome => [0, `${text}\n`, ''];
const failed = (exitCode: number, text: string): Outcome => [exitCode, '', expect.stringContaining(text)];

const define = (codec?: Codec<unknown>, replicate: 'rows' | 'commands' = 'rows') =>
  defineTables({
    version: 1,
    replicate,
    ...(codec && { codec }),
    tables: { users: table<object>() },
    commands: {
      echo: (_db, ...args: unknown[]) => args,
      put(db, items: Item[]) {
        for (const { key, row } of items) db.users.set(key, row);
      },
      putResult: (db, key: string, { result }: { result: object }) => void db.users.set(key, result),
      remove: (db, key: string) => void db.users.delete(key),
      refuse() {
        throw Object.assign(new Error('no funds'), { code: 'NO_FUNDS' });
      },
    },
    queries: { get: (db, key: string) => db.users.get(key) },
  });

/** `input` becomes the value of `--file`. */
function clientOf(address: string) {
  const file = join(temporaryDirectory(), 'input');
  return async (line: string | string[], input?: string, env?: Record<string, string>): Promise<Outcome> => {
    const args = typeof line === 'string' ? line.split(' ') : line;
    if (input !== undefined) writeFileSync(file, input);
    let [stdout, stderr] = ['', ''];
    const exitCode = await runClient(input === undefined ? args : [...args, '--file', file], {
      env: { RAFT_PEERS: address, RAFT_TRANSPORT: 'tcp', RAFT_TIMEOUT: '1m', ...env },
      directory: '.',
      stdout: (output) => void (stdout += String(output)),
      stderr: (text) => void (stderr += text),
    });
    return [exitCode, stdout, stderr];
  };
}

async function started(stateMachine = define()) {
  const address = `127.0.0.1:${await freeBasePort()}`;
  const node = await startNode({
    id: '1',
    bootstrap: { 1: address },
    transport: tcpTransport,
    storage: memoryStorage(),
    stateMachine,
    service: nodeService,
    // A single voter cannot lose an election, however busy the machine is.
    heartbeatIntervalMs: 20,
    electionTimeoutMs: { min: 100, max: 150 },
    logger() {},
  });
  onTestFinished(() => node.stop());
  return { node, run: clientOf(address) };
}

it('calls a command of joinCluster with a write token, and not with a read token', async () => {
  const peers = { 1: `127.0.0.1:${await freeBasePort()}` };
  const clientTokens = { read: 'a-read-token-for-tests', write: 'a-write-token-for-tests' };
  const options = { id: 1, peers, directory: temporaryDirectory(), clientTokens, logger() {} };
  const cluster = await joinCluster({ ...options, clusterToken: 'a-cluster-token-for-tests', stateMachine: define() });
  onTestFinished(() => cluster.close());
  const run = (line: string, RAFT_TOKEN = clientTokens.write) => clientOf(peers[1])(line, undefined, { RAFT_TOKEN });

  expect(await run('call put [{"key":"ada","row":{}}]', clientTokens.read)).toEqual(failed(1, 'role'));
  expect(await cluster.app.read(['get', 'ada'])).toBeUndefined();
  expect(await run('call put [{"key":"ada","row":{"age":36}}]')).toEqual(printed('ok'));
  expect(await cluster.app.read(['get', 'ada'])).toEqual({ age: 36 });
  expect(await run('call refuse')).toEqual(failed(1, 'refuse rejected the call: no funds (NO_FUNDS)'));
  expect(await run('call nothing')).toEqual(failed(2, 'echo, put'));
});

it.each(['rows', 'commands'] as const)('reports the result, a rejection or a usage error with %s', async (mode) => {
  const { run } = await started(define(undefined, mode));
  expect(await run('call echo 42 007 42 --types string')).toEqual(printed("[ '42', '007', 42 ]"));
  expect(await run('call echo {"a":[true]} --output json')).toEqual(printed('{"result":[{"a":[true]}]}'));
  expect(await run('call remove ada --output json')).toEqual(printed('{}'));
  const [exitCode, , stderr] = await run('call refuse --output json');
  expect([exitCode, JSON.parse(stderr)]).toMatchObject([
    1,
    { error: { code: 'RAFT_COMMAND_REJECTED', exitCode: 1, cause: { code: 'NO_FUNDS' } } },
  ]);
  expect(await run('call remove 7')).toEqual(failed(1, 'add --types string'));
  expect(await run('call')).toEqual(failed(2, 'call needs a name'));
  expect(await run('call nothing')).toEqual(failed(2, 'echo, put'));
  expect(await run('call echo --skip 3')).toEqual(failed(2, '--skip needs --lines'));
  expect(await run('call echo 12345678901234567.89')).toEqual(failed(2, 'would become 12345678901234568'));
  expect(await run('call echo caf\ufffd')).toEqual(failed(2, 'in a JSON string'));
  expect(await run('call echo key --lines --batch 2', '1\n2\n"3"')).toEqual(
    printed("[ 'key', [ 1, 2 ] ]\n[ 'key', [ '3' ] ]\napplied 3 lines in 2 calls"),
  );
});

const plain = {
  numbers: [-0, 6.02e23, 0.1 + 0.2, 1234567890123456800],
  text: ['\0Date', '\ud800', '\ufffd', '\ufeff', '\u2028', 'NaN', '2001-09-09T01:46:40.000Z'],
  names: Object.assign(Object.create(null) as object, { ['__proto__']: 1, '': -0 }),
  $types: { '/text/6': 'Date' },
};
const unusual = {
  ...plain,
  roles: new Set(['admin', 7n, new Date(5)]),
  limits: new Map<unknown, unknown>([
    ['eur', 5],
    [new Date(1), new Map([[1n, undefined]])],
  ]),
  'a/b~1': [new Date(1e12), new Date(Number.NaN), Uint8Array.of(1, 2), new Uint8Array(), Number.NaN, -Infinity],
  missing: undefined,
  sparse: Object.assign([undefined, null], { 3: 1 }),
};

it.each([
  ['the default codec', undefined, plain],
  ['structuredCodec', structuredCodec(), unusual],
])('imports exactly the rows that it has exported, with %s', async (_, codec, row) => {
  const { node, run } = await started(define(codec));
  await node.propose(['put', [{ key: 'ada', row }]]);
  for (const command of ['rows users', 'rows users --all']) {
    const [, exported] = await run(command);
    await node.propose(['remove', 'ada']);
    expect(await run('call put --lines', exported)).toEqual(printed('applied 1 line in 1 call'));
    deepStrictEqual(await node.read(['get', 'ada']), row);
  }
});

it.each([
  ['rows', 'line 3 (applied 2 lines; continue with --skip 2)', {}],
  ['commands', 'lines 1-4 (nothing was applied before)', undefined],
] as const)('names the rejected lines of an import with %s', async (mode, where, first) => {
  const { node, run } = await started(define(undefined, mode));
  const lines = ['a', 'b', null, 'd'].map((key) => JSON.stringify({ key, row: {} }));
  expect(await run('call put --lines', lines.join('\n'))).toEqual(failed(1, `stopped at ${where}`));
  expect([await node.read(['get', 'a']), await node.read(['get', 'd'])]).toEqual([first, undefined]);
});

it('names the rejected line of an import into a definition without a version', async () => {
  const { node, run } = await started(
    defineStateMachine({
      initial: { added: [] as number[] },
      commands: {
        add(state, numbers: number[]) {
          state.added.push(...numbers);
          if (numbers.includes(3)) throw new Error('bad');
        },
      },
      queries: { added: (state) => state.added },
    }) as never,
  );
  expect(await run('call add --lines', '1\n2\n3\n4')).toEqual(failed(1, 'stopped at line 3 '));
  expect(await node.read(['added'] as never)).toEqual([1, 2]);
});

it('passes and prints values of the types that --types names', async () => {
  const { run } = await started();
  const cases = [
    ['bigint', '5', '5n'],
    ['Date', '2027-01-04T13:00+01:00', '2027-01-04T12:00:00.000Z'],
    ['Buffer', 'AQEB'.repeat(20), `<Buffer${' 01'.repeat(60)}>`],
    ['Temporal.Instant', '2027-01-04T13:00+01:00', 'Temporal.Instant <2027-01-04T12:00:00Z>'],
    ['Temporal.PlainDateTime', '2027-01-04 13:00', 'Temporal.PlainDateTime <2027-01-04T13:00:00>'],
    ['Temporal.PlainTime', '13:00:00.500', 'Temporal.PlainTime <13:00:00.5>'],
  ];
  const column = (at: number): string[] => cases.map((each) => each[at]!);
  expect(await run(['call', 'echo', ...column(1), '--types', column(0).join()])).toEqual(
    printed(`[\n  ${column(2).join(',\n  ')}\n]`),
  );
});

it('passes the result of a query to a command unchanged', async () => {
  const { node, run } = await started(define(structuredCodec()));
  await node.propose(['put', [{ key: 'ada', row: unusual }]]);
  const [, result] = await run('query get ada --output json');
  expect(await run(['call', 'putResult', 'copy', result])).toEqual(printed('ok'));
  deepStrictEqual(await node.read(['get', 'copy']), unusual);
});

it('refuses a Date for logged commands without a codec', async () => {
  const { node, run } = await started(define(undefined, 'commands'));
  const line = '{"key":"ada","row":{"at":"2001-09-09T01:46:40.000Z"},"$types":{"/row/at":"Date"}}';
  expect(await run('call put --lines', line)).toEqual(failed(2, 'Date'));
  expect(await node.read(['get', 'ada'])).toBeUndefined();
});

it('does not report a failure for an applied command whose result it cannot print', async () => {
  const codec: Codec<unknown> = {
    encode: (value) => Buffer.from(JSON.stringify(Object.hasOwn(Object(value), 'result') ? ['own', value] : value)),
    decode: (bytes) => [JSON.parse(Buffer.from(bytes).toString())].map((v) => (v?.[0] === 'own' ? v[1] : v))[0],
  };
  const { run } = await started(define(codec));
  expect(await run('call echo 1')).toEqual([0, 'ok\n', expect.stringContaining('the command was applied, but')]);
});
