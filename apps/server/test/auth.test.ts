import { chmodSync, mkdtempSync, readFileSync, renameSync, rmSync, utimesSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { describeExposure, describeHttpExposure, readAuthOptions } from '../src/auth/options.js';
import type { Exposure } from '../src/auth/options.js';
import { program as tokenProgram, readTokenOptions, runToken } from '../src/auth/token-command.js';
import { openTokenFile } from '../src/auth/token-file.js';
import { makeToken, parseTokens, tokenLine } from '../src/auth/tokens.js';
import { readFlags } from '../src/flags/flags.js';
import type { CommandLine } from '@raft/cli/internal';
import { startCommand } from '@raft/cli/internal';
import { describeRisks, program, readOptions } from '../src/node/options.js';

let directory: string;
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'raft-auth-'));
});
afterEach(() => rmSync(directory, { recursive: true }));

async function valuesOf(args: string[], env = {}, of = program): Promise<CommandLine> {
  const values = await readFlags(of, args, env, '');
  if (typeof values === 'string') throw new Error(values);
  return values;
}

describe('the file of tokens', () => {
  const [reader, writer] = [makeToken(), makeToken()];

  it('gives each token its role, and holds none of them', async () => {
    const path = join(directory, 'tokens');
    writeFileSync(
      path,
      `# made by hand\n\n${tokenLine('app', 'read', reader)} # a comment\r\n${tokenLine('job', 'admin', writer)}`,
    );
    expect(readFileSync(path, 'utf8')).not.toContain(reader.slice(5));
    const { tokens, close } = await openTokenFile(path, () => {});
    expect([tokens(reader), tokens(writer), tokens(`${reader}x`)]).toEqual([
      { name: 'app', role: 'read' },
      { name: 'job', role: 'admin' },
      undefined,
    ]);
    close();
  });

  /** Opens a file with the reader's token. The test calls `poll` in the place of the timer. */
  async function opened() {
    vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval'] });
    const path = join(directory, 'tokens');
    writeFileSync(path, tokenLine('app', 'read', reader));
    const log: string[] = [];
    const file = await openTokenFile(path, (level, message) => void log.push(`${level} ${message}`));
    onTestFinished(() => void vi.useRealTimers());
    return { ...file, path, log };
  }

  it('revokes all tokens when it has stayed without one, and is rejected so at the start', async () => {
    const { tokens, poll, path, log } = await opened();
    const grant = tokens(reader);
    writeFileSync(path, '');
    await poll();
    expect(grant?.role).toBe('read');
    await poll();
    expect([grant?.role, tokens(reader)]).toEqual([undefined, undefined]);
    expect(log).toEqual([`warn --auth-tokens ${path} has no token any more: every client is rejected`]);
    await expect(openTokenFile(path, () => {})).rejects.toThrow('has no token: make one with');
  });

  it('is tried again after a failure, which is logged once', async () => {
    const { tokens, poll, path, log } = await opened();
    // The repair leaves inode, size and time as they are, as chmod does. Modes would not stop root.
    const write = (text: string): void => {
      writeFileSync(path, text);
      utimesSync(path, 1, 1);
    };
    write(tokenLine('job', 'read', writer).replace('read', 'root'));
    for (let i = 0; i < 4; i++) await poll();
    write(tokenLine('job', 'read', writer));
    await poll();
    expect(tokens(writer)?.role).toBe('read');
    expect(log.map((line) => line.split(' ')[0])).toEqual(['error', 'info']);
  });

  it('is read again when it changes: what connections hold changes with it, and a broken file changes nothing', async () => {
    const path = join(directory, 'tokens');
    const replace = (text: string): void => {
      writeFileSync(`${path}.new`, text);
      renameSync(`${path}.new`, path);
    };
    replace([tokenLine('app', 'read', reader), tokenLine('job', 'write', writer)].join('\n'));
    const log: string[] = [];
    vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval'] });
    onTestFinished(() => void vi.useRealTimers());
    const { tokens, close } = await openTokenFile(path, (level, message) => {
      log.push(`${level} ${message}`);
    });
    const lines = async (count: number): Promise<void> =>
      vi.waitFor(() => {
        vi.advanceTimersByTime(1000);
        expect(log).toHaveLength(count);
      }, 10_000);
    const [app, job] = [tokens(reader), tokens(writer)];
    replace(tokenLine('app', 'admin', reader));
    await lines(1);
    expect([app, job, tokens(writer)]).toEqual([
      { name: 'app', role: 'admin' },
      { name: 'job', role: undefined },
      undefined,
    ]);
    replace('half a line');
    await lines(2);
    expect(tokens(reader)).toEqual({ name: 'app', role: 'admin' });
    expect(log).toEqual([
      `info read ${path} again`,
      expect.stringMatching(/^error --auth-tokens .*: line 1 is not .*; the tokens from before stay valid$/),
    ]);
    close();
  });

  it.each<[string, string]>([
    ['a token itself', `app read ${reader}`],
    ['an unknown role', tokenLine('app', 'read', reader).replace('read', 'root')],
    ['too many words', `${tokenLine('app', 'read', reader)} ${writer}`],
    ['a password', 'hunter2hunter2'],
  ])('is rejected with %s, whose line is named and not shown', (_, line) => {
    const parse = (): unknown => parseTokens(`\n${line}`, 'FILE');
    const command = `${startCommand('raft-server')} token --name NAME --role read|write|admin`;
    const message = `FILE: line 2 is not "name role hash", as \`${command}\` prints it`;
    expect(parse).toThrow(expect.objectContaining({ message }));
  });
});

describe('raft-server token', () => {
  const run = async (...args: string[]): Promise<string> =>
    runToken(readTokenOptions(await valuesOf(args, {}, tokenProgram)));

  it('prints a token, and the line that makes it valid', async () => {
    const [token = '', line = ''] = (await run('--name', 'app', '--role', 'write')).split('\n');
    // 24 random bytes.
    expect(token).toMatch(/^raft_[\w-]{32}$/);
    expect(line).toBe(tokenLine('app', 'write', token));
  });

  it('adds the line to a file', async () => {
    const path = join(directory, 'tokens');
    writeFileSync(path, tokenLine('old', 'read', makeToken()));
    const token = await run('--name', 'app', '--role', 'write', '--add-to', path);
    const { tokens, close } = await openTokenFile(path, () => {});
    expect(tokens(token)).toEqual({ name: 'app', role: 'write' });
    close();
  });

  it('needs a name and a role', async () => {
    await expect(run('--role', 'write')).rejects.toThrow('--name is missing');
    await expect(run('--name', 'app')).rejects.toThrow('--role is missing: give read, write or admin');
    await expect(run('--name', 'app', '--role', 'root')).rejects.toThrow(
      '--role "root" is unknown: use read, write or admin',
    );
    await expect(run('--name', 'a b', '--role', 'read')).rejects.toThrow('--name: "a b" cannot be a name');
  });
});

describe("the cluster's token", () => {
  it('is worth a warning where every user of the machine can read its file', async () => {
    const path = join(directory, 'open-secret');
    const risksOf = async (mode: number): Promise<string[]> => {
      writeFileSync(path, 'secret');
      chmodSync(path, mode);
      return describeRisks(
        readOptions(await valuesOf(['--id', '1', '--peers', '1=127.0.0.1:1', '--cluster-token-file', path])),
      );
    };
    expect(await risksOf(0o600)).toEqual([]);
    expect(await risksOf(0o644)).toEqual([
      `--cluster-token-file ${path} can be read by every user of this machine: chmod 600 ${path}`,
    ]);
  });

  it('comes from a file, or from the environment', async () => {
    const path = join(directory, 'secret');
    writeFileSync(path, 'a long random text\r\nthe one before\n');
    const read = async (args: string[], env = {}): Promise<unknown> =>
      readAuthOptions(await valuesOf(args, env)).clusterToken?.();
    expect(await read(['--cluster-token-file', path, '--cluster-token-optional'])).toEqual({
      tokens: ['a long random text', 'the one before'],
      optional: true,
    });
    expect(await read([], { RAFT_CLUSTER_TOKEN: '"from outside"' })).toEqual({
      tokens: ['from outside'],
      optional: false,
    });
    expect(await read([])).toBeUndefined();
    await expect(read(['--cluster-token-optional'])).rejects.toThrow('add --cluster-token-file FILE');
    writeFileSync(path, '\n');
    await expect(read(['--cluster-token-file', path])).rejects.toThrow(`--cluster-token-file ${path} is empty`);
  });

  it('is never taken from the command line, where others see it', async () => {
    await expect(valuesOf(['--cluster-token', 'my-secret'])).rejects.toThrow(
      /^--cluster-token would show the secret to others: use --cluster-token-file FILE, or the environment variable RAFT_CLUSTER_TOKEN$/,
    );
  });
});

describe('a port that strangers reach', () => {
  const open: Exposure = {
    listen: '0.0.0.0:7001',
    needsTls: false,
    insecure: false,
    authTokens: undefined,
    clusterToken: undefined,
    clusterTokenOptional: false,
  };
  const clusterToken = (): { tokens: string[]; optional: boolean } => ({ tokens: ['x'], optional: false });

  it.each<[string, Partial<Exposure>, RegExp | undefined]>([
    [
      'without anything',
      {},
      /^ANYONE who reaches 0\.0\.0\.0:7001 can read, write, remove members and connect as a peer: .*neither TLS nor --auth-tokens nor --cluster-token-file/,
    ],
    [
      'with tokens of clients only',
      { authTokens: 'f' },
      /can connect as a peer, .* neither TLS nor --cluster-token-file\./,
    ],
    [
      "with the cluster's token only",
      { clusterToken },
      /can read, write and remove members: .* neither TLS nor --auth-tokens\./,
    ],
    ['with both', { clusterToken, authTokens: 'f' }, undefined],
    [
      "with both, while the cluster's token is optional",
      { clusterToken, authTokens: 'f', clusterTokenOptional: true },
      /can connect as a peer, .*Leave out --cluster-token-optional/,
    ],
    ['with TLS', { needsTls: true }, undefined],
    ['as asked for', { insecure: true }, undefined],
    ['of a name', { listen: 'host-1:7001' }, /host-1:7001/],
    ['on loopback', { listen: '127.0.0.1:7001' }, undefined],
    ['on loopback, IPv6', { listen: '[::1]:7001' }, undefined],
    ['on loopback, by name', { listen: 'localhost:7001' }, undefined],
  ])('%s', (_, difference, warning) => {
    const text = describeExposure({ ...open, ...difference });
    if (warning === undefined) expect(text).toBeUndefined();
    else expect(text).toMatch(warning);
  });

  it.each<[string, boolean]>([
    ['--http 0.0.0.0:7101', true],
    ['--http 0.0.0.0:7101 --auth-tokens f', false],
    ['--http 0.0.0.0:7101 --insecure', false],
    ['--http 127.0.0.1:7101', false],
    ['--priority 1', false],
  ])('of the status pages: %s', async (flags, warns) => {
    const options = readOptions(await valuesOf(`--id 1 --peers 1=h:1 ${flags}`.split(' ')));
    expect(describeHttpExposure(options)?.startsWith('ANYONE who reaches --http 0.0.0.0:7101') ?? false).toBe(warns);
  });
});

it('names for the status pages are read from a list', async () => {
  const values = await valuesOf(['--id', '1', '--peers', '1=h:1', '--http-hosts', 'Status.example, other,']);
  expect(readOptions(values).httpHosts).toEqual(['status.example', 'other']);
});
