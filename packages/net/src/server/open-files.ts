import { readdirSync, readFileSync } from 'node:fs';

/** How the open file limit of the process is divided, in file descriptors. */
export interface OpenFileBudget {
  /** The limit itself (`ulimit -n`). Infinity if there is none, as on Windows. */
  readonly limit: number;
  /** Descriptors that Node.js and one storage backend keep open. */
  readonly baseline: number;
  /** Accepted connections that have not completed their TLS or protocol handshake. */
  readonly handshakes: number;
  /** Connections to the application's HTTP port. */
  readonly http: number;
  /** Clients are admitted while fewer connections than this are established. */
  readonly clients: number;
}

const baseline = 32;
/** Files that storage opens for a short time: the next log segment, snapshots, reads for a lagging follower. */
const storageFiles = 16;
const maxHttp = 384;
/** Each peer takes up to six connections: two for messages and one for status requests, in each direction. */
const maxPeers = 512;

let budget: OpenFileBudget | undefined;

/** Returns the budget of this process. The limit is read once. */
export function openFileBudget(): OpenFileBudget {
  return (budget ??= divide(readLimit()));
}

function divide(limit: number): OpenFileBudget {
  if (limit === Infinity) return { limit, baseline, handshakes: limit, http: maxHttp, clients: limit };
  // LevelDB maps its first 1000 tables into memory, and keeps more open until they take a fifth of the limit.
  const storage = storageFiles + Math.floor(limit / 5);
  const sockets = Math.max(limit - baseline - storage, 24);
  const eighth = Math.floor(sockets / 8);
  const http = Math.min(eighth, maxHttp);
  const peers = Math.min(2 * eighth, maxPeers);
  return { limit, baseline, handshakes: eighth, http, clients: sockets - eighth - http - peers };
}

/** Node.js raises the soft limit to the hard limit when it starts, and has no getrlimit(2). */
function readLimit(): number {
  if (process.platform === 'win32') return Infinity;
  const limit = Number(limitFromProc() ?? limitFromReport());
  return limit > 0 ? limit : Infinity;
}

function limitFromProc(): string | undefined {
  try {
    return /^Max open files +(\S+)/m.exec(readFileSync('/proc/self/limits', 'latin1'))?.[1];
  } catch {
    // There is no /proc on macOS, and a sandbox may hide it.
    return undefined;
  }
}

function limitFromReport(): number | string | undefined {
  const report = process.report as NodeJS.ProcessReport & { excludeNetwork?: boolean | undefined };
  const { excludeNetwork } = report;
  // Otherwise the report blocks on a reverse DNS lookup for every open socket.
  report.excludeNetwork = true;
  try {
    const { userLimits } = report.getReport() as { userLimits?: { open_files?: { soft?: number | string } } };
    return userLimits?.open_files?.soft;
  } finally {
    report.excludeNetwork = excludeNetwork;
  }
}

/** Returns the number of open file descriptors, or 0 if the system does not list them. */
export function countOpenFiles(): number {
  try {
    return readdirSync(process.platform === 'linux' ? '/proc/self/fd' : '/dev/fd').length;
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === 'EMFILE' ? openFileBudget().limit : 0;
  }
}
