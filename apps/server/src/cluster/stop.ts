import { setTimeout as sleep } from 'node:timers/promises';
import { isRunning, signal } from './process-identity.js';
import type { ProcessIdentity } from './process-identity.js';
import { readState, runningProcesses, withoutProcesses, writeState } from './state.js';

/** Milliseconds after which a server that has not stopped is killed. */
export const stopTimeoutMs = 12_000;

/** Stops only the processes of the cluster in this directory. Returns a one-line summary. */
export async function stopCluster(directory: string): Promise<string> {
  const state = await readState(directory);
  if (state === undefined) return `no cluster was started in ${directory}`;
  const { supervisor } = state;
  if (supervisor !== undefined && signal(supervisor, 'SIGTERM')) {
    // The supervisor stops the nodes, which may take as long as stopping them here, and a little more.
    await waitForEnd([supervisor], stopTimeoutMs + 3000);
  }
  const nodes = runningProcesses(state);
  const killed = await stopProcesses(nodes);
  const now = (await readState(directory)) ?? state;
  await writeState(directory, withoutProcesses(now));
  if (nodes.length === 0 && supervisor === undefined) return `no cluster is running in ${directory}`;
  const forced =
    killed.length === 0
      ? ''
      : `; killed processes that did not stop in time: ${killed.map(({ pid }) => pid).join(', ')}`;
  return `stopped the cluster in ${directory}${forced}`;
}

/** Sends SIGTERM, waits, and kills any remaining processes. Returns the processes that had to be killed. */
export async function stopProcesses(processes: readonly ProcessIdentity[]): Promise<ProcessIdentity[]> {
  // A paused process handles SIGTERM only after SIGCONT.
  for (const name of ['SIGTERM', 'SIGCONT'] as const) for (const known of processes) signal(known, name);
  const late = await waitForEnd(processes, stopTimeoutMs);
  for (const known of late) signal(known, 'SIGKILL');
  await waitForEnd(late, 5000);
  return late;
}

/** Waits for processes, which need not be children of this one. Returns those that still run after `timeoutMs`. */
async function waitForEnd(processes: readonly ProcessIdentity[], timeoutMs: number): Promise<ProcessIdentity[]> {
  const deadline = performance.now() + timeoutMs;
  let left = processes.filter(isRunning);
  while (left.length > 0 && performance.now() < deadline) {
    await sleep(50);
    left = left.filter(isRunning);
  }
  return left;
}
