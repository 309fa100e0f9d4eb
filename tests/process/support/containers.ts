import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { onTestFinished } from 'vitest';
import type { CleanupContext } from '../../support/cleanup.js';
import { launch } from './programs.js';
import type { RunningProgram } from './programs.js';

export interface Host {
  readonly address: string;
  /** Starts a process in the host's network. The process and its descendants are killed when the test ends. */
  start(...command: string[]): RunningProgram;
  /** Takes the host off the network, so that its address no longer responds. */
  disconnect(): void;
}

export const buildah = (...args: string[]): string => execFileSync('buildah', args, { encoding: 'utf8' }).trim();

const ip = (line: string): void => void execFileSync('ip', line.split(' '));

let namespaces = 0;

/** Creates an isolated network for the duration of the test, and returns a function that adds a host to it. */
export function isolatedNetwork(context: CleanupContext = { onTestFinished }): () => Host {
  const hub = addNamespace(context);
  ip(`-n ${hub} link add name hub up type bridge`);
  let count = 0;
  return () => {
    const link = `host${++count}`;
    const address = `10.0.0.${count}`;
    const namespace = addNamespace(context);
    ip(`-n ${hub} link add name ${link} up master hub type veth peer name eth0 netns ${namespace}`);
    ip(`-n ${namespace} address add ${address}/24 dev eth0`);
    for (const device of ['lo', 'eth0']) ip(`-n ${namespace} link set ${device} up`);
    return {
      address,
      start: (...command) => startIn(namespace, command, context),
      disconnect: () => ip(`-n ${namespace} link set eth0 down`),
    };
  };
}

function addNamespace(context: CleanupContext): string {
  const namespace = `raft-${process.pid}-${++namespaces}`;
  ip(`netns add ${namespace}`);
  context.onTestFinished(() => ip(`netns delete ${namespace}`));
  return namespace;
}

function startIn(namespace: string, command: readonly string[], context: CleanupContext): RunningProgram {
  // The kernel kills all processes in a PID namespace when the first one exits.
  const contained = ['unshare', '--pid', '--kill-child', '--mount-proc', 'timeout', '600', ...command];
  const program = launch('nsenter', [`--net=/run/netns/${namespace}`, ...contained], { input: '' });
  context.onTestFinished(async () => {
    program.kill('SIGKILL');
    await program.ended;
  });
  return program;
}

/** Sends SIGTERM to a process that a {@link Host} has started. */
export function terminate({ pid }: RunningProgram): void {
  // Skip `unshare`, which does not forward the signal, and `timeout`, which forwards it twice.
  process.kill(childOf(childOf(pid)), 'SIGTERM');
}

const childOf = (pid: number): number => Number.parseInt(readFileSync(`/proc/${pid}/task/${pid}/children`, 'utf8'), 10);

/** Creates a container for the duration of the test, and returns the command prefix that runs a process in it. */
export function container(image: string, volumes: readonly string[]): string[] {
  const name = buildah('from', '--pull-never', image);
  onTestFinished(() => void buildah('rm', name));
  // With two mounts on one path, buildah may use either, so disable its own: the image's volume and /etc/hosts.
  buildah('config', '--volume=/data-', name);
  const flags = volumes.map((volume) => `--volume=${volume}`);
  return ['buildah', 'run', '--isolation=chroot', '--no-hosts', ...flags, name, '--'];
}
