import { readFileSync } from 'node:fs';
import { connect } from 'node:net';
import { join, relative } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { TimeoutError } from '@raft/core';
import { openTlsFiles, readTlsFlags, UsageError } from '@raft/cli';
import type { TlsFileNames, TlsFiles, TlsFlag } from '@raft/cli';
import { startCommand } from '@raft/cli/internal';
import { parseServers } from '../flags/addresses.js';
import { suggestsOtherTransport, otherTransport, shortReason, probeServer } from './transports.js';
import type { Cluster, TransportName } from './transports.js';

/** Candidate addresses of a local cluster, with their default transport. */
export interface Place extends Cluster {
  readonly name: string;
  /** The certificates with which `raft-cluster` has started it. */
  readonly certificates?: TlsFileNames | undefined;
}

const onPorts = (name: string, transport: TransportName, ...ports: number[]): Place => ({
  name,
  transport,
  addresses: ports.map((port) => `127.0.0.1:${port}`),
});

/** The defaults of `raft-cluster`, and the addresses in the manual. */
const defaultPlaces: readonly Place[] = [
  onPorts('127.0.0.1:7601-7603', 'grpc', 7601, 7602, 7603),
  onPorts('127.0.0.1:50051-50053', 'grpc', 50_051, 50_052, 50_053),
  onPorts('127.0.0.1:8001-8003', 'tcp', 8001, 8002, 8003),
];

const connectMs = 250;
const pauseMs = 100;
const othersMs = 100;

/**
 * Returns the cluster that `raft-cluster` has recorded in the working directory, followed by the usual places. Throws
 * {@link UsageError}.
 */
export function localPlaces(directory: string): readonly Place[] {
  const recorded = recordedPlace(join(directory, '.raft-cluster', 'cluster.json'), directory);
  if (recorded === undefined) return defaultPlaces;
  return [
    recorded,
    ...defaultPlaces.filter(({ addresses }) => !addresses.some((one) => recorded.addresses.includes(one))),
  ];
}

interface RecordedCluster {
  readonly transport: unknown;
  readonly nodes: readonly { readonly address: unknown }[];
  /** The files for clients, by their flags. */
  readonly tls?: Readonly<Record<TlsFlag, string>>;
}

function recordedPlace(file: string, directory: string): Place | undefined {
  const name = relative(directory, file);
  let text: string;
  try {
    text = readFileSync(file, 'utf8');
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    if (code === 'ENOENT') return undefined;
    throw new UsageError(`${name} cannot be read (${code}): name the servers with --peers`);
  }
  try {
    const { transport, nodes, tls } = JSON.parse(text) as RecordedCluster;
    const addresses = parseServers(nodes.map(({ address }) => String(address)).join(','));
    const certificates = tls && readTlsFlags((flag) => ({ name: `${name}:`, path: tls[flag] }));
    if (transport === 'grpc' || transport === 'tcp') return { name, addresses, transport, certificates };
  } catch {
    // An invalid file is reported below.
  }
  throw new UsageError(`${name} names no cluster: name the servers with --peers, or remove it`);
}

/** Loads each candidate's certificates, unless others are given. Rejects with a {@link UsageError}. */
export async function withCertificates(
  places: readonly Place[],
  given: TlsFiles | undefined,
): Promise<readonly Place[]> {
  return Promise.all(
    places.map(async (place) => {
      const { certificates } = place;
      return { ...place, tls: given ?? (certificates && (await openTlsFiles(certificates))) };
    }),
  );
}

export interface Search {
  readonly places: readonly Place[];
  /** The required transport; undefined for either. */
  readonly transport: TransportName | undefined;
  /** How long to wait for a cluster, which may still be starting. */
  readonly timeoutMs: number;
  /** Receives a remark if the chosen cluster is not the obvious one. */
  note(text: string): void;
}

/** The last error of each server, unless nothing listens at its address. */
type Failures = Map<
  string,
  { readonly why: string; readonly isRejection: boolean; readonly isOtherTransport?: boolean }
>;

/** Returns the first candidate cluster that responds. Rejects with {@link TimeoutError}. */
export async function findCluster({ places, transport, timeoutMs, note }: Search): Promise<Cluster> {
  const deadline = performance.now() + timeoutMs;
  const failures: Failures = new Map();
  for (;;) {
    const [first, second] = await checkPlaces(places, transport, failures);
    if (first !== undefined) {
      const chosen = `uses the cluster at ${first.name} (${first.transport})`;
      const recorded = places.find(({ name }) => name.endsWith('.json'))?.name ?? first.name;
      if (second !== undefined) note(`${chosen}; there is another at ${second.name}: choose with --peers`);
      else if (first.name !== recorded) note(`${chosen}; that of ${recorded} does not answer`);
      return first;
    }
    if (performance.now() + pauseMs >= deadline) break;
    await sleep(pauseMs);
  }
  const over = transport === undefined ? '' : ` over ${transport}`;
  const reason = await explain(places, transport, failures);
  throw new TimeoutError(`not done within ${timeoutMs} ms: no cluster answers on this machine${over}; ${reason}`);
}

async function explain(
  places: readonly Place[],
  transport: TransportName | undefined,
  failures: Failures,
): Promise<string> {
  const rejections = [...failures].filter(([, { isRejection }]) => isRejection);
  if (rejections.length > 0) return rejections.map(([address, { why }]) => `${address} refuses: ${why}`).join(', ');
  const speakOther = places.filter(({ addresses }) =>
    addresses.some((address) => failures.get(address)?.isOtherTransport === true),
  );
  const [other] = transport === undefined ? [] : await checkPlaces(speakOther, otherTransport[transport], new Map());
  if (other !== undefined)
    return `the one at ${other.name} speaks ${other.transport}: use --transport ${other.transport}`;
  const names = places.map(({ name }) => name).join(', ');
  const reasons = [...failures].map(([address, { why }]) => `${address} (${why})`).join(', ');
  return `${reasons && `${reasons}; `}looked at ${names}: start one with ${startCommand('raft-cluster')}, or say where it is with --peers HOST:PORT,HOST:PORT`;
}

/** Returns the candidate clusters that respond, in the given order. */
async function checkPlaces(
  places: readonly Place[],
  transport: TransportName | undefined,
  failures: Failures,
): Promise<readonly Place[]> {
  const enough = new AbortController();
  try {
    const checks = places.map(async (place) => checkPlace(place, transport, failures, enough.signal));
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

async function checkPlace(
  place: Place,
  given: TransportName | undefined,
  failures: Failures,
  signal: AbortSignal,
): Promise<Place | undefined> {
  const listening = await Promise.all(place.addresses.map(async (address) => listens(address, failures)));
  for (const address of place.addresses.filter((_, at) => listening[at])) {
    for (const transport of given === undefined ? [place.transport, otherTransport[place.transport]] : [given]) {
      const error = await probeServer(address, { transport, tls: place.tls }, signal);
      if (error === undefined) return { ...place, transport };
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
