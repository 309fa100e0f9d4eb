import { mkdtemp, open, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { ServerCluster } from '../../../tests/process/support/cluster.js';
import { run, version } from '../../../tests/process/support/programs.js';
import type { Outcome } from '../../../tests/process/support/programs.js';
import { freeBasePort } from '../../../tests/support/ports.js';
import { runClient } from '../src/cli.js';

let directory: string;
let server: ServerCluster;

beforeAll(async () => {
  directory = await mkdtemp(join(tmpdir(), 'raft-typed-'));
  server = new ServerCluster({
    transport: 'tcp',
    storage: 'inmemory',
    directory,
    size: 1,
    basePort: await freeBasePort(),
  });
  server.startAll();
  await server.leader();
  // A sparse 3 GB file, which is too large to read at once but uses no disk space.
  const large = await open(join(directory, 'large'), 'w');
  await large.truncate(3e9);
  await large.close();
  await typed('set k v');
});
afterAll(async () => {
  await server.killAll();
  await rm(directory, { recursive: true, force: true });
});

/**
 * Parses a command line. `ADDRESS` is replaced with the server's address and `DIR` with a directory. Variable
 * assignments may precede the command, and may use double quotes.
 */
function parse(line: string): { args: string[]; env: Record<string, string> } {
  const [address = ''] = server.addresses;
  const words = [...line.matchAll(/(?:[^ "]|"[^"]*")+/g)].map(([word]) =>
    word.replaceAll('"', '').replace('ADDRESS', address).replace('DIR', directory),
  );
  const first = words.findIndex((word) => !/^[A-Z_]+=/.test(word));
  const variables = words.slice(0, first).map((word) => [word.split('=', 1)[0] ?? '', word.replace(/^\w+=/, '')]);
  return {
    args: words.slice(first),
    env: { RAFT_PEERS: address, RAFT_TRANSPORT: 'tcp', RAFT_TIMEOUT: '60000', ...Object.fromEntries(variables) },
  };
}

async function typed(line: string): Promise<Outcome> {
  const { args, env } = parse(line);
  const outcome = { code: -1, stdout: '', stderr: '' };
  outcome.code = await runClient(args, {
    env,
    directory,
    stdout: (output) => void (outcome.stdout += Buffer.from(output).toString()),
    stderr: (text) => void (outcome.stderr += text),
  });
  return outcome;
}

/** Each command line with its exit code and output (stdout, or stderr if stdout is empty). */
const table: readonly (readonly [line: string, code: number, output: string | RegExp])[] = [
  // Alternative flag spellings
  ['-op get -key k', 0, 'v\n'],
  ['--OP=get --Key k', 0, 'v\n'],
  ['GET k', 0, 'v\n'],
  // Boolean flags
  ['cas new-1 v --absent=yes', 0, 'ok\n'],
  ['cas new-2 v --absent=TRUE --no-session=1', 0, 'ok\n'],
  ['cas new-3 v --absent=no', 2, /^raft-client: cas needs exactly one condition: /],
  ['set k v --no-session=maybe', 2, 'raft-client: invalid --no-session "maybe": must be true or false\n'],
  // Quotes and line endings left by .env files and Windows
  [`RAFT_PEERS="'1=ADDRESS'\r" get k`, 0, 'v\n'],
  [`RAFT_TRANSPORT='tcp' get k`, 0, 'v\n'],
  ['RAFT_PEERS= get k', 2, 'raft-client: RAFT_PEERS is empty; set a value\n'],
  [
    'RAFT_TIMEOUT=5d get k',
    2,
    'raft-client: invalid RAFT_TIMEOUT "5d": must be a duration from 1ms to 1h, in ms (the default), s, m, h or d\n',
  ],
  // Misspelled names
  ['gte k', 2, /^raft-client: unknown command "gte": did you mean get\?\n$/],
  ['get k --timout 500', 2, 'raft-client: unknown flag --timout: did you mean --timeout?\n'],
  ['RAFT_PEER=h:1 get none', 4, /^raft-client: .*RAFT_PEER \(did you mean RAFT_PEERS\?\)\n/],
  ['RAFT_ELECTION_TIMEOUT=500 RAFT_CLUSTER_NODES=5 get none', 4, 'raft-client: key none not found\n'],
  [
    'get k --kye --output json',
    ...[2, '{"error":{"code":null,"message":"unknown flag --kye: did you mean --key?","exitCode":2}}\n'],
  ] as const,
  // Lists
  ['get k --peers ADDRESS,', 0, 'v\n'],
  ['get k --peers "1=ADDRESS, "', 0, 'v\n'],
  ['members plan add 4=127.0.0.1:4,5=127.0.0.1:5', 0, /^after +2 +3: 1, 4, 5 /m],
  ['members plan add 4=127.0.0.1:4 4=127.0.0.1:5', 2, 'raft-client: member 4 is listed twice\n'],
  ['members plan add 4=host', 2, /^raft-client: members: invalid address "host": must be host:port, /],
  ['members plan add web:4=127.0.0.1:4', 0, /2: 1, web:4/],
  ['members plan move 1=127.0.0.1:9', 0, /^after +1 +1: 1 /m],
  [
    'members plan move 7=127.0.0.1:9',
    ...[2, 'raft-client: node 7 is not a member; add it with: members add 7=127.0.0.1:9\n'],
  ] as const,
  // Values
  ['get k --output raw', 0, 'v'],
  ['set k v --output raw', 2, 'raft-client: --output raw is only supported by get, not by set\n'],
  ['set k --value-file DIR/large', 2, /^raft-client: --value-file \S+ is larger than the limit of 2097152 bytes\n$/],
  // Help
  ['check --help', 0, /discards\s+the\s+writes\s+that\s+only\s+they\s+have,\s+even\s+acknowledged\s+ones/],
  ['-v', 0, `${version}\n`],
  ['version', 0, `${version}\n`],
  ['-h', 0, /^raft-client COMMAND … \[options\]\n/],
  ['help', 0, /^raft-client COMMAND … \[options\]\n/],
];

describe('raft-client command lines', () => {
  it.each(table)('%s', async (line, code, output) => {
    const outcome = await typed(line);
    expect([outcome.code, outcome.stdout || outcome.stderr]).toEqual([
      code,
      typeof output === 'string' ? output : expect.stringMatching(output),
    ]);
  });

  it('reports that adding an existing member at a new address moves it', async () => {
    const { code, stdout, stderr } = await typed('members plan add 1=127.0.0.1:9');
    expect([code, stderr]).toEqual([
      0,
      `raft-client: node 1 is already a member at ${server.addresses[0]}; moving it to 127.0.0.1:9\n`,
    ]);
    expect(stdout).toMatch(/^after +1 +1: 1 /m);
  });

  it('prints English hints in any locale', async () => {
    const { code, stderr } = await run('client', ['get', 'k', '--xyz'], { env: { LC_ALL: 'de_DE.UTF-8' } });
    expect([code, stderr]).toEqual([
      2,
      expect.stringMatching(/^raft-client: unknown flag --xyz: .* see \S*\/raft-client --help\n$/),
    ]);
  });
});
