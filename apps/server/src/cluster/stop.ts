import { setTimeout as sleep } from 'node:timers/promises';
import { sendSignal, signal } from './process-identity.js';
import type { ProcessIdentity } from './process-identity.js';
import { readState, runningProcesses, stillRunning, withoutProcesses, writeState } from './state.js';
import { contact } from './stop-socket.js';

/** Milliseconds after which a server that has not stopped is killed. */
export const stopTimeoutMs = 12_000;

/** Stops only the processes of the cluster in this directory. Returns a one-line summary. */
export async function stopCluster(directory: string): Promise<string> {
  const state = await readState(directory);
  if (state === undefined) return `no cluster was started in ${directory}`;
  const { supervisor } = state;
  if (supervisor !== undefined && (await requestStop(supervisor))) {
    // The supervisor stops the nodes, which may take as long as stopping them here, and a little more.
    await waitForEnd([supervisor], stopTimeoutMs + 3000);
  }
  const nodes = await runningProcesses(state);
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

/** Returns false if the process has already exited. */
async function requestStop(known: ProcessIdentity): Promise<boolean> {
  if (known.socket !== undefined) return contact(known.socket, 'stop');
  const wasRunning = signal(known, 'SIGTERM');
  // A suspended process handles SIGTERM only after SIGCONT.
  signal(known, 'SIGCONT');
  return wasRunning;
}

/** Requests a stop, waits, and kills any remaining processes. Returns the processes that had to be killed. */
export async function stopProcesses(processes: readonly ProcessIdentity[]): Promise<ProcessIdentity[]> {
  await Promise.all(processes.map(requestStop));
  const late = await waitForEnd(processes, stopTimeoutMs);
  for (const { pid } of late) sendSignal(pid, 'SIGKILL');
  await waitForEnd(late, 5000);
  return late;
}

/** Waits for processes, which need not be children of this one. Returns those that still run after `timeoutMs`. */
async function waitForEnd(processes: readonly ProcessIdentity[], timeoutMs: number): Promise<ProcessIdentity[]> {
  const deadline = performance.now() + timeoutMs;
  let left = await stillRunning(processes);
  while (left.length > 0 && performance.now() < deadline) {
    await sleep(50);
    left = await stillRunning(left);
  }
  return left;
}
