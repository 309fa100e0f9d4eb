import { spawnSync } from 'node:child_process';
import { chmodSync, mkdtempSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import type { TestContext } from 'vitest';
import { freeBasePort } from '../../support/ports.js';
import { launch, run, start, startLine } from '../support/programs.js';
import type { Outcome, RunningProgram } from '../support/programs.js';

const clientFile = fileURLToPath(new URL('../../../apps/client/dist/main.js', import.meta.url));
const controls = '\u001b[2J\u007f\u009b\u2028\u202e.';
const escaped = String.raw`\u001b[2J\u007f\u009b\u2028\u202e.`;
const rawControl = /(?![\n\t])[\p{Cc}\u2028-\u202e]/u;
const secretName = "it's a $secret; really";

let directory: string;
let server: RunningProgram;
let env: Record<string, string>;
beforeAll(async () => {
  directory = mkdtempSync(join(tmpdir(), 'raft-text-'));
  const address = `127.0.0.1:${await freeBasePort()}`;
  env = { RAFT_PEERS: address, RAFT_TRANSPORT: 'tcp', HOME: directory, TERM: 'xterm' };
  const secret = join(directory, secretName);
  writeFileSync(secret, 'a-secret-that-is-long-enough-0123456789');
  chmodSync(secret, 0o644);
  const flags = ['--transport', 'tcp', '--cluster-token-file', secret, '--stop-on-stdin-end'];
  server = start('server', ['--id', '1', '--peers', `1=${address}`, ...flags]);
  await server.says(/leader in term/);
  await run('client', ['set', `k${controls}`, controls], { env });
});
afterAll(async () => {
  server.kill('SIGKILL');
  await server.ended;
  rmSync(directory, { recursive: true });
});

/** Runs a line in a shell, in which `$e` is a Latin-1 "é". Node.js cannot pass that byte to a process. */
async function shell(line: string): Promise<Outcome> {
  return startLine(`e=$(printf '\\351')\n${line}`, { env, cwd: directory, input: '' }).ended;
}

function promptOn(context: TestContext): RunningProgram {
  if (spawnSync('script', ['--version']).error !== undefined) context.skip('needs script (Debian package bsdutils)');
  const terminal = launch('script', ['-qec', `'${process.execPath}' '${clientFile}'`, '/dev/null'], { env });
  onTestFinished(() => terminal.kill('SIGKILL'));
  return terminal;
}

describe('control characters', () => {
  it.concurrent.for([
    ['a listing', 'client', ['list', '--prefix', 'k']],
    ['a JSON listing', 'client', ['list', '--prefix', 'k', '--output', 'json']],
    ['a node ID in an error', 'client', ['snapshot', controls]],
    ['a path in an error', 'server', ['--config', controls]],
    ['a path in a JSON error', 'server', ['storage', 'verify', '--data', controls, '--output', 'json']],
    ['a path in a result', 'server', ['certs', '--out', controls, '--peers', '1=localhost:1']],
    ['a flag value in an error', 'cluster', ['--nodes', controls]],
  ] as const)('are escaped in %s of raft-%s', async ([, program, args], { expect }) => {
    const { stdout, stderr } = await run(program, args, { env: program === 'client' ? env : {}, cwd: directory });
    expect(stdout + stderr).toContain(escaped);
    expect(stdout + stderr).not.toMatch(rawControl);
  });

  it('are unchanged in a piped value and in parsed JSON', async () => {
    expect((await run('client', ['get', `k${controls}`], { env })).stdout).toBe(`${controls}\n`);
    const { stdout } = await run('client', ['get', `k${controls}`, '--output', 'json'], { env });
    expect(JSON.parse(stdout)).toMatchObject({ key: `k${controls}`, value: controls });
  });

  it('are escaped in a value on a terminal, and are not recalled from the history', async (context) => {
    await run('client', ['set', 'plain', controls], { env });
    writeFileSync(join(directory, '.raft_client_history'), `get plain --output raw\nget ${controls}\n`);
    const terminal = promptOn(context);
    await terminal.says(/> /);
    terminal.child.stdin?.write('\u001b[A\r');
    const { input } = await terminal.says(/\\u202e\./);
    expect(input).toContain(escaped);
    expect(input).not.toContain('\u009b');
  });

  it('are escaped when the prompt echoes pasted text', async (context) => {
    const terminal = promptOn(context);
    await terminal.says(/> /);
    terminal.child.stdin?.write('get a\u009b\u202eb\r');
    expect((await terminal.says(/get (\S*)\s[^]*not found/))[1]).toBe(String.raw`a\u009b\u202eb`);
  });
});

describe('text that is not UTF-8', () => {
  it.concurrent.for([
    ['a key', 'raft-client set caf$e 1', /argument "caf\ufffd" is not valid UTF-8.*--encoding base64/],
    ['a value', 'raft-client set key --value=$e', /not valid UTF-8.*--encoding base64/],
    ['a key that looks like its value', 'raft-client set $e \ufffd', /not valid UTF-8/],
    ['a key that npx has decoded', 'raft-client set \ufffd 1', /contains U\+FFFD/],
    ['an argument for a locked command', 'raft-client lock job -- echo $e', /not valid UTF-8.*in a script/],
    ['a directory', 'raft-server certs --peers 1=localhost:1 --out $e', /not valid UTF-8/],
    ['a variable', 'RAFT_CLUSTER_DATA=$e raft-cluster stop', /: RAFT_CLUSTER_DATA is not valid UTF-8/],
  ] as const)('is rejected in %s', async ([, line, message], { expect }) => {
    expect(await shell(line)).toEqual({ code: 2, stdout: '', stderr: expect.stringMatching(message) });
  });

  it('is rejected at the prompt', async (context) => {
    const terminal = promptOn(context);
    await terminal.says(/> /);
    terminal.child.stdin?.write(Buffer.from('set café 1\r', 'latin1'));
    expect((await terminal.says(/not valid UTF-8|\bok\b/))[0]).toBe('not valid UTF-8');
  });

  it('causes a warning in a variable that lock passes on', async () => {
    const { code, stderr } = await shell('OTHER=$e raft-client lock job -- true');
    expect([code, stderr]).toEqual([0, expect.stringContaining('warning: OTHER is not valid UTF-8')]);
  });

  it('leaves base64 as the way to pass a real U+FFFD', async () => {
    const outcome = await run('client', ['set', '77+9', 'MQ==', '--encoding', 'base64'], { env });
    expect(outcome).toEqual({ code: 0, stdout: 'ok\n', stderr: '' });
  });
});

describe('a suggested command works in a shell', () => {
  it('for the permissions of a secret', async () => {
    const [, inJson] = await server.says(/run (chmod [^"]*)"/);
    expect((await shell(JSON.parse(`"${inJson}"`) as string)).code).toBe(0);
    expect(statSync(join(directory, secretName)).mode & 0o777).toBe(0o600);
  });

  it('for a member with an IPv6 address', async () => {
    const { stderr } = await run('client', ['members', 'move', '2=[::1]:1'], { env });
    // Unquoted, the brackets would match this file.
    writeFileSync(join(directory, '2=1:1'), '');
    expect((await shell(`echo ${stderr.split('add it with: ')[1]}`)).stdout).toBe('members add 2=[::1]:1\n');
  });

  it('for a cluster in a directory with special characters', async () => {
    const data = join(directory, "Ann's data; 1");
    const flags = ['--nodes', '1', '--tls', '--data', data, '--base-port', String(await freeBasePort())];
    const cluster = start('cluster', flags, { cwd: directory });
    onTestFinished(() => cluster.kill('SIGTERM'));
    const [, set = '', stop = ''] = await cluster.says(/^try: (.*)\n.*\nstop with Ctrl-C, or with: (.*)\n/m);
    expect(await shell(set)).toMatchObject({ code: 0, stdout: 'ok\n' });
    expect((await shell(stop)).code).toBe(0);
    await cluster.ended;
  });
});
