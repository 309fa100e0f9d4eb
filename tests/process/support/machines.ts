import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, realpathSync, renameSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join, posix } from 'node:path';
import type { TestContext } from 'vitest';
import { root } from '../../repo/files.js';
import { temporaryDirectory } from '../../support/cleanup.js';
import { isolatedNetwork, terminate } from './containers.js';
import type { Host } from './containers.js';
import { fileOf } from './programs.js';
import type { RunningProgram } from './programs.js';

export type Variables = Readonly<Record<string, string>>;

const home = '/srv/application';
const bin = `${home}/node_modules/.bin`;

/**
 * A machine with its own address, host names and root directory, so that a command line can run exactly as it is
 * documented. The system's commands and this checkout are mounted read-only.
 */
export class Machine {
  readonly address: string;
  /** Every process that has run here, by its command line. */
  readonly history: (readonly [string, RunningProgram])[] = [];
  readonly #host: Host;
  readonly #root = temporaryDirectory();

  constructor(host: Host) {
    this.#host = host;
    this.address = host.address;
    // A copy of the checkout may link to the third-party packages of the original.
    const [installed = root] = realpathSync(join(root, 'node_modules/protobufjs')).split('/node_modules/');
    const shared = ['/usr', '/bin', '/sbin', '/lib', '/lib64', dirname(process.execPath), installed, root];
    const mounts = [
      ...shared.filter((path) => existsSync(path)).map((path) => [path, path, 'none bind,ro']),
      ['/dev', '/dev', 'none rbind'],
      ['proc', '/proc', 'proc defaults'],
    ] as const;
    for (const path of ['/tmp', ...mounts.map(([, target]) => target)])
      mkdirSync(this.pathOf(path), { recursive: true });
    const escape = (path: string): string => path.replaceAll(' ', '\\040');
    const table = mounts.map(([from, to, how]) => `${escape(from)} ${escape(this.pathOf(to))} ${how}\n`);
    this.write('/etc/fstab', table.join(''));
    this.write('/etc/passwd', `root:x:0:0::${home}:/bin/sh\n`);
    this.write('/etc/nsswitch.conf', 'hosts: files\n');
    this.write('/etc/host.conf', 'multi on\n');
    for (const name of ['server', 'client'] as const)
      this.write(`${bin}/raft-${name}`, `#!/bin/sh\nexec node "${fileOf(name)}" "$@"\n`, 0o755);
    symlinkSync(process.execPath, this.pathOf(`${bin}/node`));
    for (const name of ['@raft', 'express', 'express-session'])
      symlinkSync(join(root, 'node_modules', name), this.pathOf(`node_modules/${name}`));
    this.write('package.json', '{ "type": "module" }');
  }

  /** Returns where the test finds a file of this machine. A relative path starts at the working directory. */
  pathOf(file: string): string {
    return join(this.#root, posix.resolve(home, file));
  }

  write(file: string, content: string | Uint8Array, mode = 0o600): void {
    mkdirSync(dirname(this.pathOf(file)), { recursive: true });
    writeFileSync(this.pathOf(file), content, { mode });
  }

  /** Starts one command, which {@link stop} can signal. It is killed when the test ends. */
  start(command: string, variables: Variables = {}): RunningProgram {
    return this.#shell(`exec env ${command}`, variables);
  }

  /** Runs a shell script, expects it to succeed, and returns its output. */
  async run(script: string, variables: Variables = {}): Promise<string> {
    const { code, stdout, stderr } = await this.#shell(script, variables).ended;
    assert.equal(code, 0, `${script}\n${stderr}`);
    return stdout;
  }

  #shell(script: string, variables: Variables): RunningProgram {
    const env = Object.entries({ PATH: `${bin}:/usr/sbin:/usr/bin:/sbin:/bin`, HOME: home, ...variables });
    // The mounts exist only in the process's own mount namespace, so deleting the root directory cannot reach them.
    const enter = ['sh', '-c', 'mount --all --fstab "$0/etc/fstab" && exec chroot "$0" "$@"', this.#root];
    const shell = ['env', '-i', '-C', home, ...env.map((entry) => entry.join('=')), 'sh', '-ec', script];
    const program = this.#host.start(...enter, ...shell);
    this.history.push([script, program]);
    return program;
  }
}

/** Machines on an isolated network, for the duration of a test. Skips the test where namespaces are unavailable. */
export class Network {
  readonly #addHost: () => Host;
  readonly #machines: Machine[] = [];
  #records = [{ address: '127.0.0.1', name: 'localhost' }];

  constructor({ skip, onTestFailed }: TestContext) {
    const probe = spawnSync('unshare', ['--net', '--pid', '--fork', '--mount-proc', 'chroot', '/', 'ip', 'link']);
    skip(probe.status !== 0, 'needs root, unshare and iproute2 to create network and mount namespaces');
    this.#addHost = isolatedNetwork();
    onTestFailed(() => {
      for (const { address, history } of this.#machines)
        for (const [script, { output }] of history) console.error(`${address}$ ${script}\n${output().slice(-3000)}`);
    });
  }

  /** Adds a machine that has these host names. Several machines can share a name. */
  add(...names: string[]): Machine {
    const machine = new Machine(this.#addHost());
    this.#machines.push(machine);
    this.publish(machine.address, ...names);
    return machine;
  }

  /** Makes the names resolve to the address on every machine. */
  publish(address: string, ...names: string[]): void {
    this.#records.push(...names.map((name) => ({ address, name })));
    this.#writeHosts();
  }

  /** Removes the names of these machines, so that others can take them. */
  unpublish(machines: readonly Machine[]): void {
    this.#records = this.#records.filter((record) => machines.every(({ address }) => address !== record.address));
    this.#writeHosts();
  }

  #writeHosts(): void {
    const text = this.#records.map(({ address, name }) => `${address} ${name}\n`).join('');
    for (const machine of this.#machines) {
      // A server may be reading the file.
      machine.write('/etc/hosts.new', text);
      renameSync(machine.pathOf('/etc/hosts.new'), machine.pathOf('/etc/hosts'));
    }
  }
}

/** Sends SIGTERM to a command that a {@link Machine} has started, and expects a clean exit. */
export async function stop(program: RunningProgram): Promise<void> {
  terminate(program);
  assert.equal((await program.ended).code, 0, program.output().slice(-3000));
}
