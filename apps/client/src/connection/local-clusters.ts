import { readFileSync } from 'node:fs';
import { connect } from 'node:net';
import { join, relative } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { TimeoutError } from '@raft/core';
import type { TlsFileNames, TlsFiles, TlsFlag } from '@raft/cli/internal';
import { openTlsFiles, readTlsFlags, startCommand, UsageError } from '@raft/cli/internal';
import { parseServers } from '../flags/addresses.js';
import { suggestsOtherTransport, otherTransport, shortReason, probeServer } from './transports.js';
import type { Cluster, TransportName } from './transports.js';

/** Candidate addresses of a local cluster, with their default transport. */
export interface Candidate extends Cluster {
  readonly name: string;
  /** The certificates with which `raft-cluster` has started it. */
  readonly certificates?: TlsFileNames | undefined;
}

const onPorts = (name: string, transport: TransportName, ...ports: number[]): Candidate => ({
  name,
  transport,
  addresses: ports.map((port) => `127.0.0.1:${port}`),
});

/** The defaults of `raft-cluster`, and the addresses in the manual. */
const defaultCandidates: readonly Candidate[] = [
  onPorts('127.0.0.1:7601-7603', 'grpc', 7601, 7602, 7603),
  onPorts('127.0.0.1:50051-50053', 'grpc', 50_051, 50_052, 50_053),
  onPorts('127.0.0.1:8001-8003', 'tcp', 8001, 8002, 8003),
];

const connectMs = 250;
const pauseMs = 100;
const othersMs = 100;

/**
 * Returns the cluster that `raft-cluster` recorded in the working directory, followed by the default addresses. Throws
 * {@link UsageError}.
 */
export function localCandidates(directory: string): readonly Candidate[] {
  const recorded = recordedCandidate(join(directory, '.raft-cluster', 'cluster.json'), directory);
  if (recorded === undefined) return defaultCandidates;
  return [
    recorded,
    ...defaultCandidates.filter(({ addresses }) => !addresses.some((one) => recorded.addresses.includes(one))),
  ];
}

interface RecordedCluster {
  readonly transport: unknown;
  readonly nodes: readonly { readonly address: unknown }[];
  /** The files for clients, by their flags. */
  readonly tls?: Readonly<Record<TlsFlag, string>>;
}

function recordedCandidate(file: string, directory: string): Candidate | undefined {
  const name = relative(directory, file);
  let text: string;
  try {
    text = readFileSync(file, 'utf8');
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    if (code === 'ENOENT') return undefined;
    throw new UsageError(`cannot read ${name} (${code}); specify the servers with --peers`);
  }
  try {
    const { transport, nodes, tls } = JSON.parse(text) as RecordedCluster;
    const addresses = parseServers(nodes.map(({ address }) => String(address)).join(','));
    const certificates = tls && readTlsFlags((flag) => ({ name: `${name}:`, path: tls[flag] }));
    if (transport === 'grpc' || transport === 'tcp') return { name, addresses, transport, certificates };
  } catch {
    // An invalid file is reported below.
  }
  throw new UsageError(`${name} is not a valid cluster state file; remove it, or specify the servers with --peers`);
}

/** Loads each candidate's certificates, unless others are given. Rejects with a {@link UsageError}. */
export async function withCertificates(
  candidates: readonly Candidate[],
  given: TlsFiles | undefined,
): Promise<readonly Candidate[]> {
  return Promise.all(
    candidates.map(async (candidate) => {
      const { certificates } = candidate;
      return { ...candidate, tls: given ?? (certificates && (await openTlsFiles(certificates))) };
    }),
  );
}

export interface Search {
  readonly candidates: readonly Candidate[];
  /** The required transport; undefined for either. */
  readonly transport: TransportName | undefined;
  /** How long to wait for a cluster, which may still be starting. */
  readonly timeoutMs: number;
  /** Receives a notice if the chosen cluster may not be the one that the user expects. */
  note(text: string): void;
}

/** The last error of each server, unless nothing listens at its address. */
type Failures = Map<
  string,
  { readonly why: string; readonly isRejection: boolean; readonly isOtherTransport?: boolean }
>;

/** Returns the first candidate cluster that responds. Rejects with {@link TimeoutError}. */
export async function findCluster({ candidates, transport, timeoutMs, note }: Search): Promise<Cluster> {
  const deadline = performance.now() + timeoutMs;
  const failures: Failures = new Map();
  for (;;) {
    const [first, second] = await checkCandidates(candidates, transport, failures);
    if (first !== undefined) {
      const chosen = `using the cluster at ${first.name} (${first.transport})`;
      const recorded = candidates.find(({ name }) => name.endsWith('.json'))?.name ?? first.name;
      if (second !== undefined) note(`${chosen}; another is running at ${second.name}: choose one with --peers`);
      else if (first.name !== recorded) note(`${chosen}; the cluster in ${recorded} is not responding`);
      return first;
    }
    if (performance.now() + pauseMs >= deadline) break;
    await sleep(pauseMs);
  }
  const over = transport === undefined ? '' : ` over ${transport}`;
  const reason = await explain(candidates, transport, failures);
  throw new TimeoutError(`timed out after ${timeoutMs} ms: no cluster found on this machine${over}; ${reason}`);
}

async function explain(
  candidates: readonly Candidate[],
  transport: TransportName | undefined,
  failures: Failures,
): Promise<string> {
  const rejections = [...failures].filter(([, { isRejection }]) => isRejection);
  if (rejections.length > 0)
    return rejections.map(([address, { why }]) => `${address} rejected the connection: ${why}`).join(', ');
  const speakOther = candidates.filter(({ addresses }) =>
    addresses.some((address) => failures.get(address)?.isOtherTransport === true),
  );
  const [other] =
    transport === undefined ? [] : await checkCandidates(speakOther, otherTransport[transport], new Map());
  if (other !== undefined)
    return `the cluster at ${other.name} uses ${other.transport}: add --transport ${other.transport}`;
  const names = candidates.map(({ name }) => name).join(', ');
  const reasons = [...failures].map(([address, { why }]) => `${address} (${why})`).join(', ');
  return `${reasons && `${reasons}; `}tried ${names}; start a cluster with ${startCommand('raft-cluster')}, or specify one with --peers HOST:PORT,HOST:PORT`;
}

/** Returns the candidate clusters that respond, in the given order. */
async function checkCandidates(
  candidates: readonly Candidate[],
  transport: TransportName | undefined,
  failures: Failures,
): Promise<readonly Candidate[]> {
  const enough = new AbortController();
  try {
    const checks = candidates.map(async (candidate) => checkCandidate(candidate, transport, failures, enough.signal));
    for (const [at, check] of checks.entries()) {
      const first = await check;
      if (first === undefined) continue;
      // An unrelated process may be listening on the other addresses and never respond.
      const rest = Promise.all(checks.slice(at + 1));
      const others = (await Promise.race([rest, sleep(othersMs, undefined, { ref: false })])) ?? [];
      return [first, ...others.filter((one) => one !== undefined)];
    }
    return [];
  } finally {
    enough.abort();
  }
}

async function checkCandidate(
  candidate: Candidate,
  given: TransportName | undefined,
  failures: Failures,
  signal: AbortSignal,
): Promise<Candidate | undefined> {
  const listening = await Promise.all(candidate.addresses.map(async (address) => listens(address, failures)));
  for (const address of candidate.addresses.filter((_, at) => listening[at])) {
    for (const transport of given === undefined
      ? [candidate.transport, otherTransport[candidate.transport]]
      : [given]) {
      const error = await probeServer(address, { transport, tls: candidate.tls }, signal);
      if (error === undefined) return { ...candidate, transport };
      failures.set(address, {
        why: shortReason(error, address),
        isRejection: error.code === 'RAFT_CHANNEL_REFUSED',
        isOtherTransport: suggestsOtherTransport(error),
      });
      if (!suggestsOtherTransport(error)) break;
    }
  }
  return undefined;
}

async function listens(address: string, failures: Failures): Promise<boolean> {
  const [, host = '', port] = /^\[?(.*?)\]?:(\d+)$/.exec(address) ?? [];
  return new Promise((resolve) => {
    const socket = connect({ host, port: Number(port), timeout: connectMs });
    const end = (isOpen: boolean, why?: string): void => {
      socket.destroy();
      if (why === undefined) failures.delete(address);
      else failures.set(address, { why, isRejection: false });
      resolve(isOpen);
    };
    socket.once('connect', () => end(true));
    socket.once('error', ({ code, message }: NodeJS.ErrnoException) =>
      end(false, code === 'ECONNREFUSED' ? undefined : message.replace(` ${address}`, '') || code),
    );
    socket.once('timeout', () => end(false, `no connection within ${connectMs} ms`));
  });
}
