import { spawn } from 'node:child_process';
import type { ChildProcess } from 'node:child_process';
import { closeSync, existsSync, openSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { constants } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { DroppedEntries } from '@raft/monitor/internal';
import { identityOf } from './process-identity.js';
import type { ProcessIdentity } from './process-identity.js';
import { dataDirectory } from './layout.js';
import type { ClusterOptions } from './options.js';
import type { ClusterState, NodeState, TlsFlagValues } from './state.js';
import { newStopSocket, stopSocketVariable } from './stop-socket.js';

/** Both commands are bundled into the same directory. */
const serverProgram = fileURLToPath(new URL('main.js', import.meta.url));
const clusterProgram = fileURLToPath(new URL('cluster.js', import.meta.url));

/**
 * `raft-cluster` spawns itself with this subcommand for each node that runs in the foreground or needs a stop socket.
 * See `supervised-node.ts`.
 */
export const supervisedCommand = 'supervised-node';

/** A message to a node in the foreground. A paused node cannot receive messages, so it polls for a file instead. */
export type NodeMessage = { readonly isIsolated: boolean } | { readonly pauseWhileExists: string };

/** A server process of this cluster. */
export interface NodeProcess {
  readonly node: NodeState;
  readonly identity: ProcessIdentity;
  readonly logFile: string;
  /** Resolves with a description of how the process exited, such as `exit code 1` or `SIGKILL`. */
  readonly ended: Promise<string>;
  kill(signal: NodeJS.Signals): void;
  /** Starts a graceful shutdown, even if the node is paused. */
  stop(): void;
  /** Blocks or unblocks the node's event loop. Foreground mode only. */
  setPaused(isPaused: boolean): void;
  /** Partitions the node from its peers, or reconnects it. Foreground mode only. */
  setIsolated(isIsolated: boolean): void;
  /** Returns the entries that a leader most recently overwrote in this node's log. Foreground mode only. */
  dropped(): DroppedEntries | undefined;
  /** Allows this process to exit while the server keeps running. */
  release(): void;
}

interface NodeOptions extends ClusterOptions {
  /** Whether the node gets `--join` instead of `--peers`. */
  readonly joins: boolean;
}

/** Throws if the process cannot be started. */
export function startNode(
  node: NodeState,
  state: ClusterState,
  options: NodeOptions,
  tls: TlsFlagValues | undefined,
): NodeProcess {
  const logFile = join(options.directory, `node-${node.id}.log`);
  if (existsSync(logFile)) renameSync(logFile, `${logFile}.1`);
  const socket = newStopSocket();
  const program = options.detach && socket === undefined ? [serverProgram] : [clusterProgram, supervisedCommand];
  // Other flags of Node.js, such as --inspect, are meant for this process only.
  const nodeFlags = process.execArgv.filter((flag) => flag === '--tls-min-v1.3');
  const log = openSync(logFile, 'a', 0o600);
  try {
    // Run the server in a separate session, so that Ctrl-C reaches only this process, which then stops the server. The
    // server's stdin closes when this process exits for any reason, which prevents orphaned servers.
    const child = spawn(
      process.execPath,
      [...nodeFlags, ...program, ...serverArguments(node, state, options), ...tlsArguments(tls)],
      {
        detached: true,
        windowsHide: true,
        stdio: options.detach ? ['ignore', log, log] : ['pipe', log, log, 'ipc'],
        env: { ...cleanEnvironment(), ...(socket && { [stopSocketVariable]: socket }) },
      },
    );
    return watch(child, node, logFile, socket);
  } finally {
    closeSync(log);
  }
}

function serverArguments(node: NodeState, state: ClusterState, options: NodeOptions): string[] {
  const peers = state.nodes.map(({ id, address }) => `${id}=${address}`).join(',');
  return [
    ...(options.joins ? ['--join', '--listen', node.address] : ['--peers', peers]),
    ...['--id', node.id, '--cluster-id', state.clusterId, '--http', node.http],
    ...['--transport', state.transport, '--storage', state.storage],
    ...(options.durable ? ['--data', dataDirectory(options, node.id)] : []),
    ...(options.detach ? [] : ['--stop-on-stdin-end']),
    ...options.serverArguments,
  ];
}

export function tlsArguments(tls: TlsFlagValues | undefined): string[] {
  return Object.entries(tls ?? {}).flatMap(([flag, file]) => [`--${flag}`, file]);
}

/** Returns the environment for the cluster's servers, without the variables meant for a standalone server. */
function cleanEnvironment(): NodeJS.ProcessEnv {
  return Object.fromEntries(Object.entries(process.env).filter(([name]) => !name.startsWith('RAFT_')));
}

function watch(child: ChildProcess, node: NodeState, logFile: string, socket: string | undefined): NodeProcess {
  const ended = new Promise<string>((resolve) => {
    child.once('error', (error) => resolve(error.message));
    child.once('exit', (code, signal) => resolve(signal ?? `exit code ${code}`));
  });
  // The pipe breaks and messages fail only if the child has ended, which `ended` reports.
  child.stdin?.on('error', () => {});
  const send = (message: NodeMessage): void => void child.send(message, () => {});
  const pauseFile = logFile.replace(/log$/, 'paused');
  const resume = (): void => rmSync(pauseFile, { force: true });
  let dropped: DroppedEntries | undefined;
  child.on('message', (message: DroppedEntries) => (dropped = message));
  return {
    node,
    identity: identityOf(child.pid ?? 0, socket),
    logFile,
    ended,
    // Signal through the child handle, which is a no-op after the child has exited.
    kill: (signal) => void child.kill(signal),
    stop() {
      // On Windows, SIGTERM kills a process immediately, so prefer the end of stdin.
      if (child.stdin) child.stdin.end();
      else child.kill('SIGTERM');
      resume();
      // A user may have suspended the process.
      if ('SIGCONT' in constants.signals) child.kill('SIGCONT');
    },
    setPaused(isPaused) {
      if (!isPaused) return resume();
      writeFileSync(pauseFile, '');
      send({ pauseWhileExists: pauseFile });
    },
    setIsolated: (isIsolated) => send({ isIsolated }),
    dropped: () => dropped,
    release: () => child.unref(),
  };
}

/** Returns the last line of a log file, which says why the server exited, or an empty string. */
export function lastLine(file: string): string {
  try {
    return readFileSync(file, 'utf8').trimEnd().split('\n').at(-1) ?? '';
  } catch {
    return '';
  }
}
