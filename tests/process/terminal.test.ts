import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { freeBasePort } from '../support/ports.js';
import { launch, run, start } from './support/programs.js';
import type { RunningProgram } from './support/programs.js';

const clientFile = fileURLToPath(new URL('../../apps/client/dist/main.js', import.meta.url));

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

test('raft-client on a terminal without arguments is a prompt, which keeps its connection and its history', async (context) => {
  if (spawnSync('script', ['--version']).error !== undefined) context.skip('needs script (Debian package bsdutils)');
  const env = { HOME: directory, RAFT_PEERS: address, TERM: 'xterm' };
  const terminal = launch('script', ['-qec', `'${process.execPath}' '${clientFile}'`, '/dev/null'], { env });
  onTestFinished(() => terminal.kill('SIGKILL'));
  const type = async (keys: string, answer: RegExp): Promise<RegExpExecArray> => {
    terminal.child.stdin?.write(keys);
    return terminal.says(answer);
  };
  await terminal.says(/> /);
  const [, first] = await type('set "a key" \'a "value"\' --output json\r', /"revision":(\d+)\}/);
  await type('get "a key"\r', /^a "value"\r$/m);
  // Another connection would have a session of its own, whose beginning is an entry too.
  const next = Number(first) + 1;
  await type('set other 1 --output json\r', new RegExp(`"revision":${next}\\}`));
  await type('get "open\r', /raft-client: the text after " has no end/);
  await type('transfer-l', /transfer-l/);
  await type('\t', /transfer-leader /);
  terminal.child.stdin?.write('\u0003');
  await type('watch other\r', /watch other\s+$/);
  // Ends the watch, and not the prompt.
  await type('\u0003', /other\s+\S*> \S*$/);
  await type('get missing\r', /raft-client: the key missing is not there/);
  terminal.child.stdin?.write('exit\r');
  expect((await terminal.ended).code).toBe(0);
  const history = readFileSync(join(directory, '.raft_client_history'), 'utf8').split('\n');
  expect([history[1], history.at(-2)]).toEqual(['get "a key"', 'exit']);
});

test('raft-client without arguments and without a terminal says what it needs', async () => {
  const { code, stdout, stderr } = await run('client', []);
  expect([code, stdout, stderr]).toEqual([2, '', expect.stringMatching(/^raft-client: say what to do: one of get, /)]);
});

/** Sources all scripts, and shows what a function of them offers for the words in `$@`, of which the last is not complete. */
const shells = {
  bash: `eval "$CLIENT"; eval "$SERVER"; eval "$CLUSTER"; COMP_WORDS=("$@"); COMP_CWORD=$(($# - 1))
    "_\${1/-/_}"; echo "\${COMPREPLY[@]}"`,
  // Only an interactive shell has these functions.
  zsh: `compdef() { : }; compadd() { shift; print -r -- \${(M)@:#$words[CURRENT]*} }; _files() { : }
    eval "$CLIENT"; eval "$SERVER"; eval "$CLUSTER"; words=("$@"); CURRENT=$#; "_\${1/-/_}"`,
};

test.for(['bash', 'zsh'] as const)('%s completes the command lines of the three programs', async (shell, context) => {
  if (spawnSync(shell, ['--version']).error !== undefined) context.skip(`needs ${shell}`);
  const scripts = await Promise.all(
    (['client', 'server', 'cluster'] as const).map(async (name) => run(name, ['completion', shell])),
  );
  const env = { ...process.env, CLIENT: scripts[0]?.stdout, SERVER: scripts[1]?.stdout, CLUSTER: scripts[2]?.stdout };
  const complete = (line: string): string => {
    const { stdout, stderr } = spawnSync(shell, ['-c', shells[shell], shell, ...line.split(' ')], {
      env,
      encoding: 'utf8',
    });
    return (stdout + stderr).trim();
  };
  expect(complete('raft-client tr')).toBe('transfer-leader');
  expect(complete('raft-client members add')).toBe('add add-learner');
  expect(complete('raft-client set k --val')).toBe('--value-file');
  expect(complete('raft-client --peers h:1 --tl')).toBe('--tls-ca --tls-cert --tls-key');
  expect(complete('raft-server st')).toBe('storage');
  expect(complete('raft-server storage re')).toBe('repair recover');
  expect(complete('raft-server --id 1 --snapshot-threshold')).toBe('--snapshot-threshold --snapshot-threshold-bytes');
  expect(complete('raft-cluster --no')).toBe('--nodes');
  // The name of a file is up to the shell.
  expect(complete('raft-client import m')).toBe('');
});

test('zsh on a terminal completes commands, flags and files, set up as the manual says', async (context) => {
  for (const tool of ['zsh', 'script'])
    if (spawnSync(tool, ['--version']).error !== undefined) context.skip(`needs ${tool}`);
  const home = mkdtempSync(join(directory, 'zsh-'));
  const lines = ['autoload -U compinit', 'compinit -u -D', "PS1='ready> '"];
  for (const name of ['client', 'server', 'cluster'] as const) {
    writeFileSync(join(home, name), (await run(name, ['completion', 'zsh'])).stdout);
    // In place of the program, a function shows what the line has become.
    lines.push(`source ~/${name}`, `raft-${name}() { print "<$*>" }`);
  }
  writeFileSync(join(home, '.zshrc'), lines.join('\n'));
  writeFileSync(join(home, 'map.jsonl'), '');
  const env = { HOME: home, ZDOTDIR: home, TERM: 'xterm' };
  const terminal = launch('script', ['-qec', 'zsh -d -i', '/dev/null'], { env, cwd: home });
  onTestFinished(() => terminal.kill('SIGKILL'));
  await terminal.says(/ready> /);
  for (const [keys, completed] of [
    ['raft-client tr\t', 'transfer-leader'],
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
