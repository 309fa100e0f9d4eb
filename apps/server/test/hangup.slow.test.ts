import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { launch, start } from '../../../tests/process/support/programs.js';
import type { RunningProgram } from '../../../tests/process/support/programs.js';
import { temporaryDirectory } from '../../../tests/support/cleanup.js';
import { freeBasePort } from '../../../tests/support/ports.js';
import { identityOf, isRunning, sendSignal } from '../src/cluster/process-identity.js';

const env = {
  SHELL: '/bin/sh',
  NODE: process.execPath,
  DIST: fileURLToPath(new URL('../dist', import.meta.url)),
};
const single = '--id 1 --peers 1=127.0.0.1:1 --transport inmemory --storage inmemory';
const server = `"$NODE" "$DIST/main.js" ${single}`;

let directory: string;
beforeEach(() => void (directory = temporaryDirectory()));

function killAfterTest(program: RunningProgram): RunningProgram {
  onTestFinished(() => program.kill('SIGKILL'));
  return program;
}

/** Waits until a file in the test's directory matches, and returns its text. */
async function written(name: string, pattern: RegExp): Promise<string> {
  return vi.waitFor(() => {
    const text = readFileSync(join(directory, name), 'utf8');
    expect(text).toMatch(pattern);
    return text;
  });
}

const exitCode = async (): Promise<number> => Number(await written('code', /\n/));

/** Runs a command on a pseudoterminal, under a shell that forwards SIGHUP as an interactive shell does. */
async function onTerminal(command: string) {
  const lines = [
    `trap 'kill -HUP $!; interrupted=1' HUP`,
    `exec 3<&0; ${command} <&3 & echo $! >pid`,
    'wait $!; code=$?',
    'if [ "$interrupted" ]; then wait $!; code=$?; fi',
    'echo $code >code',
  ];
  const script = killAfterTest(launch('script', ['-qc', lines.join('\n'), '/dev/null'], { cwd: directory, env }));
  const pid = Number(await written('pid', /\n/));
  const identity = identityOf(pid, undefined);
  onTestFinished(() => void (isRunning(identity) && sendSignal(pid, 'SIGKILL')));
  return { ...script, pid, close: () => script.kill('SIGKILL') };
}

it('logs each SIGHUP and keeps running without a terminal', async () => {
  const program = killAfterTest(start('server', single.split(' ')));
  await program.says(/"starting"/);
  program.kill('SIGHUP');
  await program.says(/signal_ignored/);
  program.kill('SIGHUP');
  await program.says(/signal_ignored.*signal_ignored/s);
  program.kill('SIGTERM');
  expect(await program.ended).toMatchObject({ code: 0, stderr: expect.stringContaining('stopping: SIGTERM') });
});

describe('on a terminal', () => {
  beforeEach((context) => {
    if (spawnSync('script', ['--version']).status !== 0) context.skip('needs script (Debian package bsdutils)');
  });

  it('hands over leadership when the terminal closes', async () => {
    const port = await freeBasePort();
    const peers = `--transport tcp --peers 1=127.0.0.1:${port},2=127.0.0.1:${port + 1}`;
    const terminal = await onTerminal(`"$NODE" "$DIST/main.js" --id 1 ${peers}`);
    const other = killAfterTest(start('server', `--id 2 ${peers}`.split(' ')));
    await other.says(/"ready"/);
    const transfer = start('client', `transfer-leader 1 --timeout 60s ${peers}`.split(' '));
    if ((await transfer.ended).code !== 0) expect(transfer.output()).toContain('already the leader');
    const logged = other.output().length;
    terminal.close();
    expect(await exitCode()).toBe(0);
    // Node 2 cannot win an election after node 1 has exited.
    await vi.waitFor(() => expect(other.output().slice(logged)).toContain('"msg":"leader in term'));
  });

  // A named pipe stands in for `| tee log`, so that the shell reports the server's pid and exit code.
  const piped = (reader: string, command: string): string =>
    `mkfifo pipe; ${reader} <pipe >log & ${command} >pipe 2>&1`;

  it('stops when the terminal closes if its output is piped', async () => {
    const terminal = await onTerminal(piped('nohup cat', server));
    await written('log', /"up"/);
    terminal.close();
    expect(await written('log', /stopping|signal_ignored/)).toContain('stopping: SIGHUP');
    expect(await exitCode()).toBe(0);
  });

  it.each([
    ['under nohup if its output is piped', piped('nohup cat', `nohup ${server}`), 'log'],
    ['under nohup', `nohup ${server}`, 'nohup.out'],
    ['if only stdin is the terminal, as under the nohup of macOS', `${server} >log 2>&1`, 'log'],
  ])('keeps running %s', async (_, command, log) => {
    const terminal = await onTerminal(command);
    await written(log, /"up"/);
    terminal.close();
    await written(log, /signal_ignored/);
    process.kill(terminal.pid, 'SIGTERM');
    expect(await exitCode()).toBe(0);
    await written(log, /stopping: SIGTERM/);
  });

  /** Returns a flag that delivers the signals in one tick, as soon as the program listens, so startup cannot have finished. */
  function duringStartup(signals: string): string {
    const emit = `"${signals}".split(" ").forEach((name) => process.emit(name, name, 1))`;
    return `--import 'data:text/javascript,process.on("newListener", (name) => name === "SIGHUP" && queueMicrotask(() => ${emit}))'`;
  }

  it.each(['SIGHUP SIGHUP SIGTERM', 'SIGTERM SIGHUP'])('stops gracefully on %s during startup', async (signals) => {
    await onTerminal(`"$NODE" ${duringStartup(signals)} "$DIST/main.js" ${single} 2>log`);
    expect(await exitCode()).toBe(0);
    await written('log', new RegExp(`stopping: ${signals.split(' ')[0]}`));
  });

  it('raft-cluster does not count SIGHUP as a second signal', async () => {
    const flags = `--nodes 1 --data . --base-port ${await freeBasePort()}`;
    await onTerminal(`"$NODE" ${duringStartup('SIGHUP SIGHUP SIGTERM')} "$DIST/cluster.js" ${flags}`);
    expect(await exitCode()).toBe(0);
  });

  it('raft-cluster stops its nodes when the terminal closes', async () => {
    const terminal = await onTerminal(
      `"$NODE" "$DIST/cluster.js" --nodes 1 --data . --base-port ${await freeBasePort()}`,
    );
    const [, pid] = await terminal.says(/process (\d+).*stop with Ctrl-C/s);
    const node = identityOf(Number(pid), undefined);
    terminal.close();
    // The exit code reports that the last lines could not be printed.
    expect(await exitCode()).toBe(1);
    expect(isRunning(node)).toBe(false);
  });
});
