import { onTestFinished, vi } from 'vitest';
import { RaftError, seededRandom } from '@raft/core';
import type { StorageInspector } from '@raft/core';
import { fileStorage } from '@raft/storage-file';
import { contentOf, entry, identity } from './model.js';
import type { Content } from './model.js';
import { SimulatedDisk } from './simulated-disk.js';

const members = { voters: ['n1'], outgoing: [], learners: [], addresses: {}, stores: {}, returning: [] };
const configuration = { ...members, clusterUuid: 'c' };
export const directory = '/data';
const segmentBytes = 128 * 1024;

/** With a fixed UUID and a fixed time, every recovery writes the same bytes. */
export function freezeDate(): void {
  const now = vi.spyOn(Date, 'now').mockReturnValue(Date.UTC(2030, 0));
  onTestFinished(() => now.mockRestore());
}

export interface Case {
  /** Corrupts a healthy directory that has 60 entries in several segments and a snapshot at index 30. */
  damage(disk: SimulatedDisk): void;
  work(inspector: StorageInspector, copyTo: string): Promise<unknown>;
}

const recovery = (inspector: StorageInspector, copyTo: string): Promise<unknown> =>
  inspector.recover({ apply: true, copyTo, clusterId: 'd', configuration });
const repair = (inspector: StorageInspector, copyTo: string): Promise<unknown> =>
  inspector.repair({ apply: true, copyTo });

export const cases: Readonly<Record<string, Case>> = {
  'a recovery': { damage: () => undefined, work: recovery },
  'a repair that truncates the log': { damage: (disk) => flip(disk, '0000000002.log', 60_000), work: repair },
  'a repair that starts a new log after the snapshot': {
    damage: (disk) => erase(disk, '0000000001.log'),
    work: repair,
  },
  'a repair that rebuilds the superblock': { damage: (disk) => disk.lose('/data/store'), work: repair },
};

function flip(disk: SimulatedDisk, name: string, offset: number): void {
  disk.damage(`${directory}/${name}`, (bytes) => (bytes[offset]! ^= 1));
}

function erase(disk: SimulatedDisk, name: string): void {
  disk.damage(`${directory}/${name}`, (bytes) => bytes.fill(0));
}

export async function makeDisk({ damage }: Case): Promise<{ disk: SimulatedDisk; storeId: string }> {
  const disk = new SimulatedDisk(seededRandom(0));
  const storage = fileStorage({ directory, segmentBytes, fileSystem: disk.fileSystem() });
  const { storeId } = await storage.open(identity);
  await storage.append({ hardState: { term: 1, votedFor: 'n1', commitIndex: 0 }, entries: [] });
  for (let i = 1; i <= 60; i++) await storage.append({ entries: [entry(i, 1, 5000)] });
  await storage.append({ hardState: { term: 2, votedFor: 'n2', commitIndex: 55 }, entries: [] });
  const writer = await storage.createSnapshot({ index: 30, term: 1, configuration, configurationIndex: 1 });
  await writer.write(new Uint8Array(1000));
  await writer.commit();
  await storage.close();
  damage(disk);
  return { disk, storeId };
}

/** Opens the storage with the old or the new cluster id. Returns its contents, or the error that prevented startup. */
export async function start(disk: SimulatedDisk, storeId: string): Promise<Started | RaftError> {
  try {
    return await startAs(disk, 'c', storeId);
  } catch (error) {
    if (!(error instanceof RaftError)) throw error;
    return error.code === 'RAFT_STORAGE_IDENTITY' ? startAs(disk, 'd', storeId) : error;
  }
}

interface Started {
  readonly clusterId: string;
  readonly isOld: boolean;
  readonly content: Content;
}

async function startAs(disk: SimulatedDisk, clusterId: string, storeId: string): Promise<Started> {
  const storage = fileStorage({ directory, segmentBytes, fileSystem: disk.fileSystem() });
  const restored = await storage.open({ ...identity, clusterId });
  const content = await contentOf(storage, restored);
  await storage.close();
  return { clusterId, isOld: restored.storeId === storeId, content };
}

/** Converts a startup result or error to a string for comparison. */
export function outcome(found: Started | RaftError): string {
  return found instanceof RaftError ? `${found.code} ${found.message}` : JSON.stringify(found);
}
