import { spawn } from 'node:child_process';
import type { ChildProcess } from 'node:child_process';
import { closeSync, existsSync, openSync, readFileSync, renameSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { DroppedEntries } from '@raft/monitor/internal';
import { identify } from './process-identity.js';
import type { ProcessIdentity } from './process-identity.js';
import { dataFolder } from './layout.js';
import type { ClusterOptions } from './options.js';
import type { ClusterState, NodeState, TlsFlagValues } from './state.js';

/** Both commands are bundled into the same directory. */
const serverProgram = fileURLToPath(new URL('main.js', import.meta.url));
const clusterProgram = fileURLToPath(new URL('cluster.js', import.meta.url));

/** In the foreground, `raft-cluster` spawns itself with this subcommand for each node. See `supervised-node.ts`. */
export const supervisedCommand = 'supervised-node';

/** A server process of this cluster. */
export interface NodeProcess {
  readonly node: NodeState;
  readonly identity: ProcessIdentity;
  readonly logFile: string;
  /** Resolves with a description of how the process exited, such as `exit code 1` or `SIGKILL`. */
  readonly ended: Promise<string>;
  kill(signal: NodeJS.Signals): void;
  /** Partitions the node from its peers, or reconnects it. Foreground mode only. */
  setIsolated(isIsolated: boolean): void;
  /** Returns the entries that a leader most recently overwrote in this node's log. Foreground mode only. */
  dropped(): DroppedEntries | undefined;
  /** Allows this process to exit while the server keeps running. */
  release(): void;
}

/** Throws if the process cannot be started. */
export function startNode(
  node: NodeState,
  state: ClusterState,
  options: ClusterOptions,
  tls: TlsFlagValues | undefined,
): NodeProcess {
  const logFile = join(options.directory, `node-${node.id}.log`);
  if (existsSync(logFile)) renameSync(logFile, `${logFile}.1`);
  const log = openSync(logFile, 'a');
  try {
    // Run the server in a separate session, so that Ctrl-C reaches only this process, which then stops the server. The
    // server's stdin closes when this process exits for any reason, which prevents orphaned servers.
    const child = spawn(process.execPath, [...serverArguments(node, state, options), ...tlsArguments(tls)], {
      detached: true,
      stdio: options.detach ? ['ignore', log, log] : ['pipe', log, log, 'ipc'],
      env: cleanEnvironment(),
    });
    return watch(child, node, logFile);
  } finally {
    closeSync(log);
  }
}

function serverArguments(node: NodeState, state: ClusterState, options: ClusterOptions): string[] {
  const peers = state.nodes.map(({ id, address }) => `${id}=${address}`).join(',');
  return [
    ...(options.detach ? [serverProgram] : [clusterProgram, supervisedCommand]),
    ...['--id', node.id, '--peers', peers, '--cluster-id', state.clusterId, '--http', node.http],
    ...['--transport', state.transport, '--storage', state.storage],
    ...(options.durable ? ['--data', join(options.directory, dataFolder(options), `node-${node.id}`)] : []),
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

function watch(child: ChildProcess, node: NodeState, logFile: string): NodeProcess {
  const ended = new Promise<string>((resolve) => {
    child.once('error', (error) => resolve(error.message));
    child.once('exit', (code, signal) => resolve(signal ?? `exit code ${code}`));
  });
  // The pipe breaks when the child ends. Nothing is written to it.
  child.stdin?.on('error', () => {});
  let dropped: DroppedEntries | undefined;
  child.on('message', (message: DroppedEntries) => (dropped = message));
  const identity = child.pid === undefined ? undefined : identify(child.pid);
  return {
    node,
    identity: identity ?? { pid: child.pid ?? 0, started: '' },
    logFile,
    ended,
    // Signal through the child handle, which is a no-op after the child has exited.
    kill: (signal) => void child.kill(signal),
    // The message fails only if the child has ended, which `ended` reports.
    setIsolated: (isIsolated) => void child.send(isIsolated ? 'isolate' : 'reconnect', () => {}),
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
