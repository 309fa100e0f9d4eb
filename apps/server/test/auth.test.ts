import { chmodSync, readFileSync, renameSync, utimesSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { temporaryDirectory } from '../../../tests/support/cleanup.js';
import { checkPorts, describeOpenPorts } from '../src/auth/exposure.js';
import { readAuthOptions } from '../src/auth/options.js';
import { program as tokenProgram, readTokenOptions, runToken } from '../src/auth/token-command.js';
import { openTokenFile } from '../src/auth/token-file.js';
import { makeToken, parseTokens, tokenLine } from '../src/auth/tokens.js';
import { readFlags } from '../src/flags/flags.js';
import type { CommandLine } from '@raft/cli/internal';
import { startCommand } from '@raft/cli/internal';
import { describeRisks, program, readOptions } from '../src/node/options.js';

let directory: string;
beforeEach(() => void (directory = temporaryDirectory()));

async function valuesOf(args: string[], env = {}, of = program): Promise<CommandLine> {
  const values = await readFlags(of, args, env, '');
  if (typeof values === 'string') throw new Error(values);
  return values;
}

describe('the token file', () => {
  const [reader, writer] = [makeToken(), makeToken()];

  it('maps each token to its role without storing the token', async () => {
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

  /** Opens a file that contains the reader's token. The test calls `poll` instead of the timer. */
  async function opened() {
    vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval'] });
    const path = join(directory, 'tokens');
    writeFileSync(path, tokenLine('app', 'read', reader));
    const log: string[] = [];
    const file = await openTokenFile(path, (level, message) => void log.push(`${level} ${message}`));
    onTestFinished(() => void vi.useRealTimers());
    return { ...file, path, log };
  }

  it('revokes all tokens when the file stays empty, and rejects an empty file at startup', async () => {
    const { tokens, poll, path, log } = await opened();
    const grant = tokens(reader);
    writeFileSync(path, '');
    await poll();
    expect(grant?.role).toBe('read');
    await poll();
    expect([grant?.role, tokens(reader)]).toEqual([undefined, undefined]);
    expect(log).toEqual([`warn --auth-tokens ${path} no longer contains any tokens: all clients will be rejected`]);
    await expect(openTokenFile(path, () => {})).rejects.toThrow('contains no tokens; create one with');
  });

  it('retries a failed reload and logs the failure once', async () => {
    const { tokens, poll, path, log } = await opened();
    // Keep the inode, size and mtime unchanged, as a chmod fix would. File modes cannot be used: root ignores them.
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

  it('reloads on change, updates the grants of open connections, and ignores an invalid file', async () => {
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
      });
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
      `info reloaded ${path}`,
      expect.stringMatching(/^error --auth-tokens .*: line 1 is invalid: .*; keeping the previous tokens$/),
    ]);
    close();
  });

  it.each<[string, string]>([
    ['a raw token', `app read ${reader}`],
    ['an unknown role', tokenLine('app', 'read', reader).replace('read', 'root')],
    ['too many words', `${tokenLine('app', 'read', reader)} ${writer}`],
    ['a password', 'hunter2hunter2'],
  ])('rejects %s, reporting the line number but not the content', (_, line) => {
    const parse = (): unknown => parseTokens(`\n${line}`, 'FILE');
    const command = `${startCommand('raft-server')} token --name NAME --role read|write|admin`;
    const message = `FILE: line 2 is invalid: expected "name role hash", as printed by \`${command}\``;
    expect(parse).toThrow(expect.objectContaining({ message }));
  });
});

describe('raft-server token', () => {
  const run = async (...args: string[]): Promise<string> =>
    runToken(readTokenOptions(await valuesOf(args, {}, tokenProgram)));

  it('prints a token and its line for the token file', async () => {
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

  it('requires a name and a role', async () => {
    await expect(run('--role', 'write')).rejects.toThrow('--name is required');
    await expect(run('--name', 'app')).rejects.toThrow('--role is required: specify read, write or admin');
    await expect(run('--name', 'app', '--role', 'root')).rejects.toThrow(
      'invalid --role "root": must be read, write or admin',
    );
    await expect(run('--name', 'a b', '--role', 'read')).rejects.toThrow('--name: invalid name "a b"');
  });
});

describe('the cluster token', () => {
  it('triggers a warning if its file is world-readable', async () => {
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
      `--cluster-token-file ${path} is readable by all users; run chmod 600 ${path}`,
    ]);
  });

  it('is read from a file or from the environment', async () => {
    const path = join(directory, 'secret');
    writeFileSync(path, 'a long random text\r\nthe one before it\n');
    const read = async (args: string[], env = {}): Promise<unknown> =>
      readAuthOptions(await valuesOf(args, env)).clusterToken?.();
    expect(await read(['--cluster-token-file', path, '--cluster-token-optional'])).toEqual({
      tokens: ['a long random text', 'the one before it'],
      optional: true,
    });
    expect(await read([], { RAFT_CLUSTER_TOKEN: '"from the environment"' })).toEqual({
      tokens: ['from the environment'],
      optional: false,
    });
    expect(await read([])).toBeUndefined();
    await expect(read(['--cluster-token-optional'])).rejects.toThrow('add --cluster-token-file FILE');
    writeFileSync(path, '\n');
    await expect(read(['--cluster-token-file', path])).rejects.toThrow(`--cluster-token-file ${path} is empty`);
  });

  it('is rejected on the command line, where other users could see it', async () => {
    await expect(valuesOf(['--cluster-token', 'my-secret'])).rejects.toThrow(
      /^--cluster-token would expose the secret to other users; use --cluster-token-file FILE, or the environment variable RAFT_CLUSTER_TOKEN$/,
    );
  });
});

describe('a port that is allowed but open', () => {
  const tls = '--tls-ca a --tls-cert b --tls-key c';
  const tokens = '--auth-tokens f --cluster-token-file g';

  it.each<[string, RegExp[]]>([
    [tokens, []],
    [tls, []],
    [`${tls} --tls-optional ${tokens}`, []],
    ['--insecure --http 0.0.0.0:7101', []],
    ['--listen 127.0.0.1:1 --http 127.0.0.1:7101', []],
    ['--transport inmemory', []],
    [`${tokens} --http 0.0.0.0:7101`, []],
    [`${tokens} --cluster-token-optional`, [/^ANYONE who can reach h:1 .* Remove --cluster-token-optional once/]],
    [`${tls} --tls-optional --etcd-listen h:2`, [/reach h:1 .* Remove --tls-optional once/, /reach --etcd-listen h:2/]],
    [`${tls} --http 0.0.0.0:7101`, [/^ANYONE who can reach --http 0\.0\.0\.0:7101/]],
  ])('with %s, logs %s', async (flags, warnings) => {
    const options = readOptions(await valuesOf(`--id 1 --peers 1=h:1 ${flags}`.split(' ')));
    checkPorts(options);
    expect(describeOpenPorts(options)).toEqual(warnings.map((warning) => expect.stringMatching(warning)));
  });
});

it('parses --http-hosts as a list of host names', async () => {
  const values = await valuesOf(['--id', '1', '--peers', '1=h:1', '--http-hosts', 'Status.example, other,']);
  expect(readOptions(values).httpHosts).toEqual(['status.example', 'other']);
});
