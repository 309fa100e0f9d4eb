import { once } from 'node:events';
import type { HttpServer } from '../node/http-server.js';
import { certificatesFor } from './certificates.js';
import { ClusterError } from './cluster-error.js';
import { identityOf } from './process-identity.js';
import type { ProcessIdentity } from './process-identity.js';
import { waitForLeader } from './leader.js';
import { layOut, retireSoleFounder } from './layout.js';
import { lastLine, startNode } from './node-process.js';
import type { NodeProcess } from './node-process.js';
import { NodeProcesses } from './node-processes.js';
import { pagePortOffset } from './options.js';
import type { ClusterOptions } from './options.js';
import { describeCluster } from './report.js';
import type { Started } from './report.js';
import { withoutProcesses, writeState } from './state.js';
import type { ClusterState } from './state.js';
import { listenForStop, newStopSocket } from './stop-socket.js';
import { stopTimeoutMs } from './stop.js';

/** Time limit from spawning the first process until the members agree on a leader. */
const leaderTimeoutMs = 30_000;

/** Resolves when the line has been written or the write has failed. */
export type Print = (line: string) => Promise<void>;

/**
 * Starts the nodes, waits for a leader, writes and reads a key, and prints a summary. In the foreground, it then serves
 * the web page until `stop` aborts, and stops the nodes. In the background, it returns. On failure, it stops all nodes
 * and throws {@link ClusterError}.
 */
export async function startCluster(options: ClusterOptions, print: Print, stop: AbortSignal): Promise<void> {
  const plain = await layOut(options);
  const joins = await retireSoleFounder(options);
  const certificates = await certificatesFor(options);
  const layout = certificates === undefined ? plain : { ...plain, tls: certificates.client };
  const supervisor = options.detach ? undefined : await becomeSupervisor();
  const failed = new AbortController();
  const allEnded = new AbortController();
  const cancelled = AbortSignal.any([stop, failed.signal]);
  let isUp = false;
  let saving = Promise.resolve();
  const save = async (): Promise<void> => {
    // Serialize the saves, because each one replaces the file.
    saving = saving.then(async () => writeState(options.directory, withProcesses(layout, nodes.all, supervisor)));
    return saving;
  };
  const nodes = new NodeProcesses({
    start: (node) => startNode(node, layout, { ...options, joins }, certificates?.node(node.id)),
    onRestart: ({ node, identity }) => {
      void print(`node ${node.id} restarted (process ${identity.pid})`);
      save().catch((error: unknown) => void print(`cannot write cluster.json: ${String(error)}`));
    },
    onEnd({ node, identity, logFile }, how) {
      if (!isUp || stop.aborted) return;
      void print(`node ${node.id} (process ${identity.pid}) exited with ${how}; see ${logFile}`);
    },
    onAllEnded: () => allEnded.abort(),
  });
  let page: HttpServer | undefined;
  const stopAll = async (): Promise<void> => {
    await page?.close();
    await nodes.stop(stopTimeoutMs);
    await saving.catch(() => undefined);
    await writeState(options.directory, withoutProcesses(layout));
  };
  try {
    for (const node of layout.nodes) nodes.start(node);
    await save();
    const started = await Promise.race([bringUp(layout, nodes, cancelled), firstExit(nodes.all), aborted(stop)]);
    if (started !== undefined) {
      isUp = true;
      if (!options.detach) {
        const { servePage } = await import('./page.js');
        page = await servePage(layout, nodes, options.basePort + pagePortOffset, (level, message) => {
          if (level === 'error') void print(message);
        });
      }
      const member = layout.nodes.find(({ id }) => started.members.some((one) => one.id === id));
      const address = page?.address ?? member?.http ?? '';
      for (const line of describeCluster(layout, options, nodes.all, started, address)) await print(line);
    }
    if (options.detach && !stop.aborted) return void nodes.all.forEach((node) => node.release());
    await Promise.race([aborted(allEnded.signal), aborted(stop)]);
    if (!stop.aborted) throw new ClusterError('all nodes have exited');
  } catch (error) {
    failed.abort();
    await stopAll();
    throw error;
  }
  await print('stopping');
  await stopAll();
  await print('stopped');
}

/** Returns the identity by which `raft-cluster stop` reaches this process. */
async function becomeSupervisor(): Promise<ProcessIdentity> {
  const socket = newStopSocket();
  if (socket !== undefined) await listenForStop(socket);
  return identityOf(process.pid, socket);
}

function withProcesses(
  layout: ClusterState,
  nodes: readonly NodeProcess[],
  supervisor: ProcessIdentity | undefined,
): ClusterState {
  return {
    ...layout,
    ...(supervisor === undefined ? {} : { supervisor }),
    nodes: nodes.map(({ node, identity }) => ({ ...node, process: identity })),
  };
}

async function bringUp(
  layout: ClusterState,
  nodes: NodeProcesses,
  cancelled: AbortSignal,
): Promise<Started | undefined> {
  // The client is loaded while the nodes start.
  const [{ writeAndRead }, election] = await Promise.all([
    import('./write-and-read.js'),
    waitForLeader(nodes.all, leaderTimeoutMs, cancelled),
  ]);
  if (election === undefined || cancelled.aborted) return undefined;
  return { ...election, times: await writeAndRead(layout, election.members) };
}

/** Rejects if a node exits before the cluster is up. */
async function firstExit(nodes: readonly NodeProcess[]): Promise<never> {
  const { node, how, logFile } = await Promise.race(nodes.map(async (one) => ({ ...one, how: await one.ended })));
  throw new ClusterError(`node ${node.id} exited with ${how}: ${lastLine(logFile) || `see ${logFile}`}`);
}

async function aborted(signal: AbortSignal): Promise<void> {
  if (!signal.aborted) await once(signal, 'abort');
}
