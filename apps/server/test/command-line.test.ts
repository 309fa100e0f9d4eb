import { homedir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { flagsOf, variables } from '@raft/cli/internal';
import { program as clusterProgram, readClusterOptions } from '../src/cluster/options.js';
import { readFlags } from '../src/flags/flags.js';
import { program, readOptions } from '../src/node/options.js';
import { program as storageProgram } from '../src/storage/options.js';

/** Splits text into words like a shell, without expanding variables. */
function split(text: string): string[] {
  return [...text.matchAll(/(?:"[^"]*"|'[^']*'|[^\s"'])+/g)].map(([word]) =>
    word.replaceAll(/"([^"]*)"|'([^']*)'/g, '$1$2'),
  );
}

/** Parses `NAME=value … arguments` as a command line. `\r` in a value stands for a carriage return. */
async function read(text: string): Promise<Record<string, unknown> | string> {
  const words = split(text);
  const at = words.findIndex((word) => !/^[A-Z_]+=/.test(word));
  const env = Object.fromEntries(
    words
      .slice(0, at < 0 ? undefined : at)
      .map((word) => [word.replace(/=.*/s, ''), word.replace(/^\w+=/, '').replaceAll('\\r', '\r')]),
  );
  try {
    const given = await readFlags(program, at < 0 ? [] : words.slice(at), env, '1.2.3');
    return typeof given === 'string' ? given : { ...readOptions(given) };
  } catch (error) {
    return (error as Error).message;
  }
}

describe('raft-server', () => {
  const one = '--id 1 --peers 1=a:1';
  const disk = `${one} --storage level`;
  /** Each command line with its expected options or error message. */
  const table: [typed: string, result: Record<string, unknown> | string | RegExp][] = [
    [`${one} --auto-check`, { autoCheck: true }],
    [`${one} --auto-check=false`, { autoCheck: false }],
    [`RAFT_AUTO_CHECK=false ${one}`, { autoCheck: false }],
    [`${one} --lease-reads`, { leaseReads: true }],
    [`${one} --lease-reads=yes`, { leaseReads: true }],
    [`${one} --lease-reads=1`, { leaseReads: true }],
    [`${one} --lease-reads=TRUE`, { leaseReads: true }],
    [`${one} --lease-reads on`, { leaseReads: true }],
    [`${one} --lease-reads=no`, { leaseReads: false }],
    [`${one} --lease-reads=maybe`, 'invalid --lease-reads "maybe": must be true or false'],
    [`RAFT_LEASE_READS=yes ${one}`, { leaseReads: true }],
    [`RAFT_LEASE_READS=Off ${one}`, { leaseReads: false }],
    [`RAFT_LEASE_READS=maybe ${one}`, 'invalid RAFT_LEASE_READS "maybe": must be true or false'],
    ['--id 4 --join=1 --listen a:4', { peers: undefined }],
    ['-id 1 -peers=1=a:1', { id: '1' }],
    [`${one} --Lease_Reads`, { leaseReads: true }],
    [
      '--id 1 --peers 1=a:1,2=b:2,',
      {
        peers: new Map([
          ['1', 'a:1'],
          ['2', 'b:2'],
        ]),
      },
    ],
    ['--id 1 --peers 1=a:1,,2=b:2', '--peers: invalid peer ""; use --peers "1=host:port,2=host:port"'],
    ['--id 1 --peers 1=a:1;2=b:2', '--peers: invalid peer "1=a:1;2=b:2"; use --peers "1=host:port,2=host:port"'],
    [
      '--id 1 --peers 1=localhost:7001,2=127.0.0.1:7001',
      '--peers: address 127.0.0.1:7001 is listed twice, first as localhost:7001',
    ],
    ['--id 1 --peers 1=127.0.0.1:7001,2=[::1]:7001', { id: '1' }],
    ['--id 1 --peers 1=local-test --transport inmemory', { listen: 'local-test' }],
    ['--id 1 --peers 1=local-test', '--peers: invalid address "local-test": must be host:port, such as 127.0.0.1:7601'],
    [`${disk} --data=~/raft`, { directory: join(homedir(), 'raft') }],
    [`RAFT_DATA=/data\\r ${disk}`, { directory: '/data' }],
    [`RAFT_DATA='"/data"' ${disk}`, { directory: '/data' }],
    [`RAFT_DATA="'/data'" ${disk}`, { directory: '/data' }],
    [`RAFT_ID='"1"\\r' RAFT_PEERS="'1=a:1'" --log-level=warn`, { id: '1', logLevel: 'warn' }],
    [`${one} --elction-timeout 5-9`, 'unknown flag --elction-timeout: did you mean --election-timeout?'],
    [`${one} --heartbeat 5`, 'unknown flag --heartbeat: did you mean --heartbeat-interval?'],
    [`${one} --verbose`, /^unknown flag --verbose: see .*--help$/],
    [`${one} -x`, /^unknown flag -x: see .*--help$/],
    [`${one} start`, /^unknown argument "start": see .*--help$/],
    ['-h', /^raft-server --id ID --peers PEERS/],
    ['help', /^raft-server --id ID --peers PEERS/],
    ['-v', '1.2.3'],
    ['version', '1.2.3'],
  ];
  it.each(table)('%s', async (typed, result) => {
    const found = await read(typed);
    if (typeof result === 'string') expect(found).toBe(result);
    else if (result instanceof RegExp) expect(found).toMatch(result);
    else expect(found).toMatchObject(result);
  });

  it('prints English messages in any locale', async () => {
    const { LC_ALL } = process.env;
    process.env['LC_ALL'] = 'de_DE.UTF-8';
    try {
      expect(await read('--id')).toBe('--id needs a value (use = if the value starts with -)');
      expect(await read('--help')).toContain('[default: ');
    } finally {
      if (LC_ALL === undefined) delete process.env['LC_ALL'];
      else process.env['LC_ALL'] = LC_ALL;
    }
  });

  it('recognizes the environment variables of all commands', () => {
    const own = [program, storageProgram, clusterProgram].flatMap((one) =>
      flagsOf(one).map(({ name }) => `${one.envPrefix}${name.toUpperCase().replaceAll('-', '_')}`),
    );
    expect(own.filter((name) => !variables.includes(name.replace(/^RAFT_/, '')))).toEqual([]);
  });
});

describe('raft-cluster', () => {
  it.each([
    ['', 'start'],
    ['start', 'start'],
    ['stop', 'stop'],
  ])('%s', async (typed, command) => {
    const given = await readFlags(clusterProgram, split(typed), {}, '');
    if (typeof given === 'string') throw new Error(given);
    expect(readClusterOptions(given).command).toBe(command);
  });
});
