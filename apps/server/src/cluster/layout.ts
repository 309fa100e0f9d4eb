import { readdir, rm } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { makeDirectory } from '../node/data-directory.js';
import { markName } from '../node/earlier-data.js';
import { UsageError } from '../usage-error.js';
import { httpPortOffset } from './options.js';
import type { ClusterOptions } from './options.js';
import { busyAddresses } from './ports.js';
import { readState, runningProcesses, stateFile } from './state.js';
import type { ClusterState } from './state.js';

export const clusterId = 'local';

/** The files that a cluster creates in its directory. */
const ownFile = /^(cluster\.json(\.new)?|node-\d\.(log(\.1)?|paused)|\d-nodes-\d+|certs)$/;

/**
 * Returns the nodes' data directory. The log records the members and their addresses, so each combination of cluster
 * size and base port needs a separate directory.
 */
export function dataFolder({ nodes, basePort }: ClusterOptions): string {
  return `${nodes}-nodes-${basePort}`;
}

export function dataDirectory(options: ClusterOptions, id: string): string {
  return join(options.directory, dataFolder(options), `node-${id}`);
}

/**
 * Turns the only node into a joining node once it has a log, and returns whether it did. With only itself in `--peers`,
 * the node would refuse the voters that a user adds.
 */
export async function retireSoleFounder(options: ClusterOptions): Promise<boolean> {
  if (options.nodes > 1 || !options.durable) return false;
  const directory = dataDirectory(options, '1');
  const { openStorage } = await import('../storage/open.js');
  // This fails if the directory is new, or has a problem that the node will report.
  const inspector = await openStorage(directory, { storage: undefined, groupId: undefined }).catch(() => undefined);
  if (inspector === undefined) return false;
  try {
    const { groups } = await inspector.verify();
    if (!groups.some(({ lastIndex, snapshot }) => lastIndex > 0 || snapshot !== undefined)) return false;
  } finally {
    await inspector.close();
  }
  // The mark makes a founder refuse `--join`.
  await rm(join(directory, markName), { force: true });
  return true;
}

/**
 * Assigns the ports to the nodes, and checks that they are free and that no earlier cluster runs in the directory.
 * Throws {@link UsageError}.
 */
export async function layOut(options: ClusterOptions): Promise<ClusterState> {
  const { directory } = options;
  await makeDirectory(directory).catch((error: NodeJS.ErrnoException) => {
    throw new UsageError(`cannot create --data ${directory} (${error.code}); choose another directory`);
  });
  const earlier = await readState(directory);
  const pids = earlier === undefined ? [] : (await runningProcesses(earlier)).map(({ pid }) => pid);
  if (pids.length > 0) {
    throw new UsageError(
      `a cluster is already running in ${directory} (process ${pids.join(', ')}); stop it first, or choose another --data and --base-port`,
    );
  }
  if (options.fresh) await wipe(directory, earlier !== undefined);
  const state = makeState(options);
  const busy = await busyAddresses(state.nodes.flatMap(({ address, http }) => [address, http]));
  if (busy.length > 0) {
    throw new UsageError(
      `${busy.join(', ')} already in use; stop the process that is listening there, or choose another --base-port`,
    );
  }
  return state;
}

function makeState({ nodes, basePort, transport, storage }: ClusterOptions): ClusterState {
  return {
    version: 1,
    clusterId,
    transport,
    storage,
    nodes: Array.from({ length: nodes }, (_, at) => ({
      id: String(at + 1),
      address: `127.0.0.1:${basePort + at}`,
      http: `127.0.0.1:${basePort + httpPortOffset + at}`,
    })),
  };
}

/** Removes only the files that a cluster creates. */
async function wipe(directory: string, known: boolean): Promise<void> {
  const names = await readdir(directory);
  const unexpected = names.filter((name) => !ownFile.test(name));
  if (unexpected.length > 0 && !known) {
    throw new UsageError(
      `refusing to clear ${directory}: it does not look like a cluster directory (it contains ${unexpected[0]}, and ${basename(stateFile(''))} is missing); --fresh only removes cluster data`,
    );
  }
  for (const name of names.filter((name) => ownFile.test(name))) {
    await rm(join(directory, name), { recursive: true, force: true });
  }
}
