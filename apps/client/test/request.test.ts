import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { MembershipChange } from '@raft/core';
import { UsageError, variables } from '@raft/cli';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { flagsOf, parseCommandLine, startCommand } from '@raft/cli/internal';
import type { CommandLine, Environment } from '@raft/cli/internal';
import { localPlaces } from '../src/connection/local-clusters.js';
import { readCommon } from '../src/flags/options.js';
import { program as client, readRequest } from '../src/flags/commands.js';
import type { Request } from '../src/flags/request.js';

const program = startCommand('raft-client');

async function parse(args: readonly string[], env: Environment = {}): Promise<CommandLine> {
  const line = await parseCommandLine(client, args, env, '');
  if (typeof line === 'string') throw new Error(`shown: ${line}`);
  return line;
}

const bytes = (text: string): Uint8Array => Buffer.from(text);

async function request(...args: string[]): Promise<Request> {
  return readRequest(await parse(args), 'utf8');
}

function changed(
  change: MembershipChange,
  {
    expected,
    failIfBehind = false,
    dryRun = false,
  }: { expected?: number; failIfBehind?: boolean; dryRun?: boolean } = {},
): Request {
  return { command: 'members', action: 'change', dryRun, change, expected, failIfBehind, allowUnreachable: false };
}

describe('a command of raft-client', () => {
  const good: [args: string[], request: Request][] = [
    [['get', 'k'], { command: 'get', key: bytes('k'), level: undefined }],
    [['--op', 'get', '--key', 'k'], { command: 'get', key: bytes('k'), level: undefined }],
    [['get', '--key', ''], { command: 'get', key: bytes(''), level: undefined }],
    [['set', 'k', 'hello raft'], { command: 'set', key: bytes('k'), value: { bytes: bytes('hello raft') } }],
    [
      ['--op', 'set', '--key', 'k', '--value', 'hello raft'],
      { command: 'set', key: bytes('k'), value: { bytes: bytes('hello raft') } },
    ],
    [['set', '007', '1e3'], { command: 'set', key: bytes('007'), value: { bytes: bytes('1e3') } }],
    [['set', 'k', '--', '--x'], { command: 'set', key: bytes('k'), value: { bytes: bytes('--x') } }],
    [['set', 'k', '--value=--x'], { command: 'set', key: bytes('k'), value: { bytes: bytes('--x') } }],
    [['set', 'k', '--value', ''], { command: 'set', key: bytes('k'), value: { bytes: bytes('') } }],
    [['set', 'k', '--value-file', '-'], { command: 'set', key: bytes('k'), value: { file: '-' } }],
    [['delete', 'k'], { command: 'delete', key: bytes('k') }],
    [
      ['cas', 'k', 'v', '--absent'],
      { command: 'cas', key: bytes('k'), value: { bytes: bytes('v') }, expected: { absent: true } },
    ],
    [
      ['cas', 'k', 'v', '--expect', 'u'],
      { command: 'cas', key: bytes('k'), value: { bytes: bytes('v') }, expected: { value: bytes('u') } },
    ],
    [
      ['cas', 'k', 'v', '--expect-revision', '7'],
      { command: 'cas', key: bytes('k'), value: { bytes: bytes('v') }, expected: { revision: 7 } },
    ],
    [['list'], { command: 'list', prefix: bytes(''), limit: 1000, after: undefined, level: undefined }],
    [
      ['list', 'p', '--limit', '2', '--after', 'pa'],
      { command: 'list', prefix: bytes('p'), limit: 2, after: bytes('pa'), level: undefined },
    ],
    [['get', 'k', '--consistency', 'at-least=7'], { command: 'get', key: bytes('k'), level: { atLeast: 7 } }],
    [
      ['list', '--consistency', 'bounded-staleness=500', '--limit', '1'],
      { command: 'list', prefix: bytes(''), limit: 1, after: undefined, level: { boundedStalenessMs: 500 } },
    ],
    [['watch', 'k'], { command: 'watch', select: { key: bytes('k') }, from: undefined, limit: undefined }],
    [
      ['watch', '--prefix', '', '--from-revision', '9', '--limit', '2'],
      { command: 'watch', select: { prefix: bytes('') }, from: 9, limit: 2 },
    ],
    [['export'], { command: 'export', prefix: bytes('') }],
    [['import'], { command: 'import', file: '-', fromLine: 1 }],
    [['import', 'map.jsonl', '--from-line', '7'], { command: 'import', file: 'map.jsonl', fromLine: 7 }],
    [['check'], { command: 'check' }],
    [['transfer-leader'], { command: 'transfer-leader', server: undefined }],
    [['transfer-leader', '2'], { command: 'transfer-leader', server: '2' }],
    [['snapshot', '127.0.0.1:1'], { command: 'snapshot', server: '127.0.0.1:1' }],
    [['configure'], { command: 'configure', server: undefined, changes: {} }],
    [
      ['configure', '2', 'heartbeat-interval=200', '--', '--election-timeout=1000-2000'],
      {
        command: 'configure',
        server: '2',
        changes: { heartbeatIntervalMs: 200, electionTimeoutMs: { min: 1000, max: 2000 } },
      },
    ],
    [
      ['configure', '--all', 'snapshot-threshold=0'],
      { command: 'configure', server: undefined, changes: { snapshotThresholdEntries: 0 } },
    ],
    [
      ['members'],
      { command: 'members', action: 'list', expected: undefined, failIfBehind: false, allowUnreachable: false },
    ],
    [
      ['members', 'add', '4=h:4', '5=h:5', '--expected', '0'],
      changed({ add: ['4', '5'], addresses: { 4: 'h:4', 5: 'h:5' } }, { expected: 0 }),
    ],
    [['members', 'add-learner', '4=h:4'], changed({ learners: ['4'], addresses: { 4: 'h:4' } })],
    [['members', 'promote', '4', '--fail-if-behind'], changed({ add: ['4'] }, { failIfBehind: true })],
    [['members', 'remove', '1', '2'], changed({ remove: ['1', '2'] })],
    [['members', 'plan', 'remove', '1'], changed({ remove: ['1'] }, { dryRun: true })],
    [['members', 'replace', '1', '4=h:4'], changed({ add: ['4'], remove: ['1'], addresses: { 4: 'h:4' } })],
    [['status'], { command: 'status' }],
    [
      ['bench', '--clients', '256', '--duration', '0.5', '--reads', '0.25'],
      { command: 'bench', clients: 256, valueSize: 256, durationMs: 500, warmUpMs: 1000, keys: 10_000, reads: 0.25 },
    ],
  ];
  it.each(good)('is read from %j', async (args, expected) => {
    expect(await request(...args)).toEqual(expected);
  });

  it('takes keys and values in base64', async () => {
    expect(readRequest(await parse(['set', '/w==', 'AAE']), 'base64')).toEqual({
      command: 'set',
      key: Buffer.from([255]),
      value: { bytes: Buffer.from([0, 1]) },
    });
    const invalid = await parse(['get', 'a b']);
    expect(() => readRequest(invalid, 'base64')).toThrow(
      new UsageError('the key "a b" is not base64: correct it, or use --encoding utf8'),
    );
  });

  const all =
    'get, set, delete, cas, list, watch, export, import, status, members, transfer-leader, snapshot, check, configure, bench';
  const bad: [args: string[], message: string][] = [
    [[], `say what to do: one of ${all}; see ${program} --help`],
    [['put', 'k'], `unknown command "put": use one of ${all}`],
    [['--op', 'toString'], `unknown command "toString": use one of ${all}`],
    [['get'], `get needs a key: ${program} get KEY`],
    [
      ['get', 'k', '--consistency', 'at-least'],
      '--consistency "at-least" is unknown: use linearizable, lease, local, at-least=REVISION or bounded-staleness=MS',
    ],
    [['watch'], `watch needs a key or --prefix P, one of them: ${program} watch KEY`],
    [['watch', 'k', '--prefix', 'p'], `watch needs a key or --prefix P, one of them: ${program} watch KEY`],
    [
      ['configure', 'max-pending=5'],
      `configure needs a server for its changes: ${program} configure ID|HOST:PORT NAME=VALUE, or --all`,
    ],
    [['configure', '2', '--all'], '2 and --all: name one server, or all'],
    [['configure', '2', '3'], 'configure has no use for "3": name one server, or --all; settings are NAME=VALUE'],
    [
      ['configure', '2', 'hartbeat-interval=5'],
      '"hartbeat-interval" is no setting that can change while a server runs: did you mean heartbeat-interval?',
    ],
    [['configure', '2', 'max-pending=x'], 'max-pending is "x": give a whole number'],
    [['configure', '2', 'max-pending=1', 'max-pending=2'], 'max-pending is given twice: give it once'],
    [
      ['configure', '2', 'election-timeout=500'],
      'election-timeout is "500": give min-max in milliseconds, such as 500-1000',
    ],
    [['members', 'list', '1'], 'members list has no use for "1": leave it out'],
    [['members', 'add', '4'], 'invalid member "4": write ID=HOST:PORT, such as 4=127.0.0.1:7604'],
    [['members', 'remove', '1=h:1'], '"1=h:1" is no id of a node: give the id alone, such as 4'],
    [['members', 'remove', '1', '1'], '1 is named twice: name each member once'],
    [
      ['members', 'replace', '1', '1=h:4'],
      'node 1 cannot take its own place: give the new node an id that was never used, or members move 1=HOST:PORT',
    ],
    [
      ['members', 'replace', '1'],
      'members replace needs the old node and the new one: members replace OLD NEW=HOST:PORT',
    ],
    [['get', 'a', 'b'], 'unexpected argument "b"; quote values that contain spaces'],
    [['get', 'a', '--value', 'b'], 'get has no flag --value: leave it out'],
    [['get', 'a', '--key', 'b'], 'the key is given twice, also as --key: give it once'],
    [['get', 'a', '--kye', 'b'], 'unknown flag --kye: did you mean --key?'],
    [['set', 'k', '-xyz'], `unknown flag --xyz: put -- before a text that starts with -, or see ${program} --help`],
    [['get', '--key'], '--key needs a value (use = if the value starts with -)'],
    [['get', '--key', 'a', '--key', 'b'], '--key is given 2 times: give it once'],
    [['set', 'k'], `set needs a value: ${program} set KEY VALUE, or --value-file FILE`],
    [['set', 'k', 'v', '--value-file', 'f'], 'a value and --value-file: give one of them'],
    [['cas', 'k', 'v'], 'cas needs to know what must be there: one of --absent, --expect VALUE, --expect-revision N'],
    [
      ['cas', 'k', 'v', '--absent', '--expect', 'u'],
      'cas needs to know what must be there: one of --absent, --expect VALUE, --expect-revision N',
    ],
    [
      ['cas', 'k', 'v', '--expect-revision', '1.5'],
      '--expect-revision is "1.5": give a whole number from 1 to 9007199254740991',
    ],
    [['bench', '--clients', '0'], '--clients is "0": give a whole number from 1 to 100000'],
    [['bench', '--reads', '2'], '--reads is "2": give a number from 0 to 1'],
  ];
  it.each(bad)('is refused: %j', async (args, message) => {
    await expect(request(...args)).rejects.toThrow(new UsageError(message));
  });
});

describe('the options of raft-client', () => {
  let directory: string;
  beforeEach(async () => {
    directory = await mkdtemp(join(tmpdir(), 'raft-client-'));
  });
  afterEach(async () => rm(directory, { recursive: true, force: true }));

  it('have their defaults, and leave the cluster to be found', async () => {
    expect(readCommon(await parse([]))).toEqual({
      addresses: undefined,
      transport: undefined,
      timeoutMs: 5000,
      isTimeoutGiven: false,
      output: 'text',
      encoding: 'utf8',
    });
  });

  it('come from the environment, unless told otherwise', async () => {
    const env = { RAFT_PEERS: '1=h:1, 2=[::1]:2', RAFT_TRANSPORT: 'tcp' };
    expect(readCommon(await parse([], env))).toMatchObject({ addresses: ['h:1', '[::1]:2'], transport: 'tcp' });
    expect(readCommon(await parse(['--peers', 'g:1'], env))).toMatchObject({ addresses: ['g:1'], transport: 'tcp' });
    const wrong = await parse([], { RAFT_PEERS: 'host' });
    expect(() => readCommon(wrong)).toThrow(/^RAFT_PEERS: "host" is not an address: /);
  });

  it('have variables that no program calls unknown', () => {
    expect(variables).toEqual(
      expect.arrayContaining(flagsOf(client, []).map(({ name }) => name.toUpperCase().replaceAll('-', '_'))),
    );
  });

  it('look for the cluster that raft-cluster has noted, then at the usual ports', async () => {
    const usual = ['127.0.0.1:7601-7603', '127.0.0.1:50051-50053', '127.0.0.1:8001-8003'];
    expect(localPlaces(directory).map(({ name }) => name)).toEqual(usual);
    await mkdir(join(directory, '.raft-cluster'));
    const file = join(directory, '.raft-cluster', 'cluster.json');
    await writeFile(file, '{"version":1,"transport":"tcp","nodes":[{"id":"1","address":"127.0.0.1:9"}]}');
    const [noted, ...others] = localPlaces(directory);
    expect(noted).toEqual({
      name: join('.raft-cluster', 'cluster.json'),
      addresses: ['127.0.0.1:9'],
      transport: 'tcp',
    });
    expect(others.map(({ name }) => name)).toEqual(usual);
    await writeFile(file, '{}');
    expect(() => localPlaces(directory)).toThrow(/cluster.json names no cluster: /);
  });

  const bad: [args: string[], message: string][] = [
    [['--peers', 'host'], '--peers: "host" is not an address: write host:port, such as 127.0.0.1:7601'],
    [['--peers', ','], '--peers: "" is not an address: write host:port, such as 127.0.0.1:7601'],
    [['--peers', '1=h:1,1=h:2'], '--peers names node 1 twice: name each server once'],
    [['--peers', 'h:70000'], '--peers: invalid port 70000 in "h:70000": must be 1-65535'],
    [['--peers', '1=h:1,2=h:1'], '--peers names h:1 twice: name each server once'],
    [['--peers', ''], '--peers is empty: give it a value or leave it out'],
    [['--transport', 'inmemory'], '--transport "inmemory" is unknown: use grpc or tcp'],
    [['--output', 'xml'], '--output "xml" is unknown: use text, json or raw'],
    [['--encoding', 'hex'], '--encoding "hex" is unknown: use utf8 or base64'],
    [['--timeout', '5s'], '--timeout is "5s": give a whole number from 1 to 3600000'],
  ];
  it.each(bad)('refuse %j', async (args, message) => {
    const line = await parse(args);
    expect(() => readCommon(line)).toThrow(new UsageError(message));
  });
});
