import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { freeBasePort } from '../../support/ports.js';
import { launch, plainEnv, run, start } from '../support/programs.js';
import type { RunningProgram } from '../support/programs.js';

const clientFile = fileURLToPath(new URL('../../../apps/client/dist/main.js', import.meta.url));

let directory: string;
let server: RunningProgram;
let address: string;
beforeAll(async () => {
  directory = mkdtempSync(join(tmpdir(), 'raft-terminal-'));
  address = `127.0.0.1:${await freeBasePort()}`;
  server = start('server', ['--id', '1', '--peers', `1=${address}`, '--stop-on-stdin-end']);
  await server.says(/leader in term/);
});
afterAll(async () => {
  server.kill('SIGKILL');
  await server.ended;
  rmSync(directory, { recursive: true });
});

test('raft-client starts a prompt on a terminal, which reuses its connection and saves its history', async (context) => {
  if (spawnSync('script', ['--version']).error !== undefined) context.skip('needs script (Debian package bsdutils)');
  const env = { HOME: directory, RAFT_PEERS: address, TERM: 'xterm' };
  const terminal = launch('script', ['-qec', `'${process.execPath}' '${clientFile}'`, '/dev/null'], { env });
  onTestFinished(() => terminal.kill('SIGKILL'));
  const type = async (keys: string, response: RegExp): Promise<RegExpExecArray> => {
    terminal.child.stdin?.write(keys);
    return terminal.says(response);
  };
  await terminal.says(/> /);
  const [, first] = await type('set "a key" \'a "value"\' --output json\r', /"revision":(\d+)\}/);
  await type('get "a key"\r', /^a "value"\r$/m);
  // A new connection would open a new session, which would take up a log entry and skip a revision.
  const next = Number(first) + 1;
  await type('set other 1 --output json\r', new RegExp(`"revision":${next}\\}`));
  await type('get "open\r', /raft-client: unterminated quote: missing closing "/);
  await type('transfer-l', /transfer-l/);
  await type('\t', /transfer-leader /);
  terminal.child.stdin?.write('\u0003');
  await type('watch other\r', /watch other\s+$/);
  // Ctrl-C stops the watch but not the prompt.
  await type('\u0003', /other\s+\S*> \S*$/);
  await type('get missing\r', /raft-client: key missing not found/);
  terminal.child.stdin?.write('exit\r');
  expect((await terminal.ended).code).toBe(0);
  const history = readFileSync(join(directory, '.raft_client_history'), 'utf8').split('\n');
  expect([history[1], history.at(-2)]).toEqual(['get "a key"', 'exit']);
});

test('raft-client reports a missing command if it has no arguments and no terminal', async () => {
  const { code, stdout, stderr } = await run('client', []);
  expect([code, stdout, stderr]).toEqual([
    2,
    '',
    expect.stringMatching(/^raft-client: missing command: expected one of get, /),
  ]);
});

/** Scripts that source all completions and print the candidates for the words in `$@`, the last being partial. */
const shells = {
  bash: `eval "$CLIENT"; eval "$SERVER"; eval "$CLUSTER"; COMP_WORDS=("$@"); COMP_CWORD=$(($# - 1))
    "_\${1/-/_}"; echo "\${COMPREPLY[@]}"`,
  // Stub the functions that exist only in an interactive shell.
  zsh: `compdef() { : }; compadd() { shift; print -r -- \${(M)@:#$words[CURRENT]*} }; _files() { : }
    eval "$CLIENT"; eval "$SERVER"; eval "$CLUSTER"; words=("$@"); CURRENT=$#; "_\${1/-/_}"`,
};

test.for(['bash', 'zsh'] as const)('%s completes the command lines of all three commands', async (shell, context) => {
  if (spawnSync(shell, ['--version']).error !== undefined) context.skip(`needs ${shell}`);
  const scripts = await Promise.all(
    (['client', 'server', 'cluster'] as const).map(async (name) => run(name, ['completion', shell])),
  );
  const env = { ...plainEnv(), CLIENT: scripts[0]?.stdout, SERVER: scripts[1]?.stdout, CLUSTER: scripts[2]?.stdout };
  const complete = (line: string): string => {
    const { stdout, stderr } = spawnSync(shell, ['-c', shells[shell], shell, ...line.split(' ')], {
      env,
      encoding: 'utf8',
    });
    return (stdout + stderr).trim();
  };
  expect(complete('raft-client tr')).toBe('transaction transfer-leader');
  expect(complete('raft-client lease r')).toBe('revoke');
  expect(complete('raft-client lock name --tr')).toBe('--try --transport');
  expect(complete('raft-client members add')).toBe('add add-learner');
  expect(complete('raft-client set k --val')).toBe('--value-file');
  expect(complete('raft-client --peers h:1 --tl')).toBe('--tls --tls-ca --tls-cert --tls-key --tls-crl');
  expect(complete('raft-server st')).toBe('storage');
  expect(complete('raft-server storage re')).toBe('repair recover');
  expect(complete('raft-server --id 1 --snapshot-threshold')).toBe('--snapshot-threshold --snapshot-threshold-bytes');
  expect(complete('raft-cluster --no')).toBe('--nodes');
  // File names are left to the shell's default completion.
  expect(complete('raft-client import m')).toBe('');
});

test('zsh on a terminal completes commands, flags and files with the documented setup', async (context) => {
  for (const tool of ['zsh', 'script'])
    if (spawnSync(tool, ['--version']).error !== undefined) context.skip(`needs ${tool}`);
  const home = mkdtempSync(join(directory, 'zsh-'));
  const lines = ['autoload -U compinit', 'compinit -u -D', "PS1='ready> '"];
  for (const name of ['client', 'server', 'cluster'] as const) {
    writeFileSync(join(home, name), (await run(name, ['completion', 'zsh'])).stdout);
    // Replace the command with a function that prints the completed arguments.
    lines.push(`source ~/${name}`, `raft-${name}() { print "<$*>" }`);
  }
  writeFileSync(join(home, '.zshrc'), lines.join('\n'));
  writeFileSync(join(home, 'map.jsonl'), '');
  const env = { HOME: home, ZDOTDIR: home, TERM: 'xterm' };
  const terminal = launch('script', ['-qec', 'zsh -d -i', '/dev/null'], { env, cwd: home });
  onTestFinished(() => terminal.kill('SIGKILL'));
  await terminal.says(/ready> /);
  for (const [keys, completed] of [
    ['raft-client transf\t', 'transfer-leader'],
    ['raft-client members add-\t--pee\t', 'members add-learner --peers'],
    ['raft-client import m\t', 'import map.jsonl'],
    ['raft-server st\tver\t', 'storage verify'],
    ['raft-cluster --no\t', '--nodes'],
  ]) {
    terminal.child.stdin?.write(`${keys}\r`);
    await terminal.says(new RegExp(`<${completed}>[^]*ready> `));
  }
  terminal.child.stdin?.write('exit\r');
  expect((await terminal.ended).code).toBe(0);
});
