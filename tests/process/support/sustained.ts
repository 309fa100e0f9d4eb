import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { startChild } from '../../../scripts/child.mjs';
import { directoryBytes } from './memory.js';

export interface SustainedOptions {
  readonly directory: string;
  readonly basePort: number;
  readonly storage: 'simplefile' | 'level';
  readonly processes: number;
  readonly groups: number;
  readonly callers: number;
  readonly valueBytes: number;
  /** The total size of the commands. */
  readonly bytes: number;
  /** The limit for the logs of all groups together. For one group, 128 MiB equals the default options. */
  readonly logBytes: number;
}

export interface SustainedReport {
  readonly seconds: number;
  readonly mibPerSecond: number;
  readonly failed: number;
  readonly longestWaitMs: number;
  readonly elections: number;
  /** The largest size of each process's directory, and of the logs of all its groups together. */
  readonly peaks: readonly { readonly directoryMiB: number; readonly logMiB: number }[];
}

interface Sample {
  readonly acknowledged: number;
  readonly failed: number;
  readonly longestWaitMs: number;
  readonly entries: number;
  readonly terms: number;
}

/** The approximate size of an entry's index, term and checksum on disk. */
const entryBytes = 40;
const sampleEveryMs = 50;
const MiB = 2 ** 20;
const sum = (numbers: readonly number[]): number => numbers.reduce((total, number) => total + number, 0);

/** Writes many times the size of the log at full speed, and tracks the disk usage. Throws if a write is lost. */
export async function runSustained(options: SustainedOptions): Promise<SustainedReport> {
  const { basePort, bytes, valueBytes } = options;
  const ids = Array.from({ length: options.processes }, (_, index) => String(index + 1));
  const bootstrap = Object.fromEntries(ids.map((id) => [id, `127.0.0.1:${basePort + Number(id)}`]));
  const directories = ids.map((id) => join(options.directory, id));
  const members = ids.map((id, index) =>
    startChild(new URL('sustained-member.mjs', import.meta.url), [
      JSON.stringify({ ...options, id, bootstrap, directory: directories[index] }),
    ]),
  );
  const all = <T>(name: string): Promise<T[]> => Promise.all(members.map(({ call }) => call(name) as Promise<T>));
  try {
    await all('ready');
    const before = await all<Sample>('sample');
    const peaks = ids.map(() => ({ directoryMiB: 0, logMiB: 0 }));
    const start = performance.now();
    await all('startLoad');
    let samples = before;
    const total = (field: keyof Sample): number => sum(samples.map((sample) => sample[field]));
    const elections = (): number => Math.max(...samples.map(({ terms }, index) => terms - before[index]!.terms));
    // The callers stay with the first leaders, so the load cannot continue after an election.
    while (total('acknowledged') * valueBytes < bytes && elections() === 0) {
      await sleep(sampleEveryMs);
      samples = await all('sample');
      for (const [index, peak] of peaks.entries()) {
        const logBytes = samples[index]!.entries * (valueBytes + entryBytes);
        peak.logMiB = Math.max(peak.logMiB, Math.round(logBytes / MiB));
        peak.directoryMiB = Math.max(peak.directoryMiB, Math.round(directoryBytes(directories[index]!) / MiB));
      }
    }
    await all('stopLoad');
    const seconds = (performance.now() - start) / 1000;
    samples = await all('sample');
    const applied = Math.min(...(await all<number>('applied')));
    if (applied < total('acknowledged')) throw new Error(`${total('acknowledged') - applied} writes were lost`);
    return {
      seconds: Math.round(seconds),
      mibPerSecond: Math.round((total('acknowledged') * valueBytes) / MiB / seconds),
      failed: total('failed'),
      longestWaitMs: Math.round(Math.max(...samples.map(({ longestWaitMs }) => longestWaitMs))),
      elections: elections(),
      peaks,
    };
  } finally {
    await Promise.all(members.map(({ kill }) => kill()));
  }
}
