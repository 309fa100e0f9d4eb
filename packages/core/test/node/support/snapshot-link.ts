import { memoryStorage } from '@raft/storage-memory';
import { type VirtualClock, virtualClock } from '../../../../../tests/support/virtual-clock.js';
import type { InstallSnapshot, InstallSnapshotResponse, SnapshotMeta, SnapshotReader } from '../../../src/index.js';
import type { Storage } from '../../../src/index.js';
import { SizeLimits } from '../../../src/node/commands/size-limits.js';
import { frameSnapshot } from '../../../src/node/snapshots/format/framing.js';
import { SnapshotReceiver } from '../../../src/node/snapshots/transfer/receiver.js';
import { SnapshotSender } from '../../../src/node/snapshots/transfer/sender.js';
import type { SenderOptions } from '../../../src/node/snapshots/transfer/sender.js';
import { Mutex } from '../../../src/node/snapshots/mutex.js';

export const CHUNK_BYTES = 100;
export const SILENCE_MS = 400;
export const IDLE_MS = 10_000;

export const metaAt = (index: number): SnapshotMeta => ({
  index,
  term: 2,
  configuration: { voters: ['1', '2'], outgoing: [], learners: [], addresses: {}, stores: {}, returning: [] },
  configurationIndex: 1,
});

/** A follower at the other end of a link. */
export interface Target {
  receiver: SnapshotReceiver;
  storage: Storage;
  readonly installed: SnapshotMeta[];
  /** Awaited by each installation. */
  installing: Promise<void> | undefined;
  /** Number of upcoming installations that fail to read the snapshot back. */
  unreadable: number;
  neededIndex: number;
  /** Simulates a crash and restart. */
  restart(): Promise<void>;
}

/** Connects a leader's sender to its followers' receivers over a link on which a test can drop or alter messages. */
export interface SnapshotLink {
  readonly clock: VirtualClock;
  readonly sender: SnapshotSender;
  readonly source: Storage;
  readonly content: Uint8Array;
  readonly targets: ReadonlyMap<string, Target>;
  readonly target: Target;
  readonly chunks: InstallSnapshot[];
  readonly responses: InstallSnapshotResponse[];
  /** One element per snapshot that the sender requested: true if it replaces a corrupt one. */
  readonly taken: boolean[];
  take: () => Promise<void>;
  transfers: number;
  readonly failed: string[];
  readonly broken: unknown[];
  readonly log: string[];
  lose: (message: InstallSnapshot | InstallSnapshotResponse) => boolean;
  /** Modifies a chunk in transit. */
  alter: (chunk: InstallSnapshot) => InstallSnapshot;
  open: () => Promise<SnapshotReader | undefined>;
  /** Whether the Raft core still wants the stream. Setting it to false ends the stream. */
  wanted: boolean;
  /** Returns the bytes of the follower's stored snapshot. */
  arrived(id?: string): Promise<number[] | undefined>;
}

export async function snapshotLink(
  bytes: number,
  options: Partial<SenderOptions> = {},
  ids: readonly string[] = ['2'],
): Promise<SnapshotLink> {
  const clock = virtualClock({ startMs: 1000, holdDeferred: true });
  const content = await framed(bytes);
  const source = await opened('1');
  await save(source, metaAt(10), content);
  const logger = (_: string, message: string): void => void link.log.push(message);
  const broken = (error: unknown): void => void link.broken.push(error);

  const sender = new SnapshotSender(
    {
      clock,
      logger,
      broken,
      sizes: new SizeLimits({}, 'default', '1'),
      openSnapshot: () => link.open(),
      ensure: ({ reason }) => {
        link.taken.push(reason === 'corruption');
        return link.take();
      },
      send(peer, term, chunk) {
        if (!link.wanted) return false;
        const message: InstallSnapshot = { type: 'installSnapshot', from: '1', to: peer, term, round: 1, ...chunk };
        link.chunks.push(message);
        const altered = link.alter(message);
        if (!link.lose(message)) clock.defer(() => link.targets.get(peer)?.receiver.receive([altered]));
        return true;
      },
      failed: (peer) => void link.failed.push(peer),
      transferLeadership: () => void link.transfers++,
    },
    {
      chunkBytes: CHUNK_BYTES,
      maxInflightBytes: 2 ** 24,
      maxStreams: 2,
      bytesPerSecond: Number.POSITIVE_INFINITY,
      silenceMs: SILENCE_MS,
      ...options,
    },
  );

  function receiverOf(id: string, target: Target): SnapshotReceiver {
    const writing = new Mutex();
    return new SnapshotReceiver(
      {
        clock,
        logger,
        broken,
        neededIndex: () => target.neededIndex,
        reserve: () => writing.lock(),
        createSnapshot: (meta) => target.storage.createSnapshot(meta),
        respond({ from, term, streamId }, response) {
          const header = { type: 'installSnapshotResponse', from: id, to: from, term, round: 1, storeId: 's' } as const;
          const message: InstallSnapshotResponse = { ...header, streamId, ...response };
          link.responses.push(message);
          if (!link.lose(message)) clock.defer(() => sender.handleResponse(message));
        },
        async install(meta) {
          await target.installing;
          if (target.unreadable-- > 0) return false;
          target.installed.push(meta);
          return true;
        },
      },
      IDLE_MS,
    );
  }

  async function makeTarget(id: string): Promise<Target> {
    const target = {
      installed: [],
      installing: undefined,
      unreadable: 0,
      neededIndex: 0,
      storage: await opened(id),
    } as unknown as Target;
    target.receiver = receiverOf(id, target);
    target.restart = async () => {
      await target.receiver.stop();
      target.receiver = receiverOf(id, target);
    };
    return target;
  }

  const targets = new Map<string, Target>();
  for (const id of ids) targets.set(id, await makeTarget(id));
  const link: SnapshotLink = {
    clock,
    sender,
    source,
    content,
    targets,
    chunks: [],
    responses: [],
    taken: [],
    failed: [],
    broken: [],
    log: [],
    target: targets.get(ids[0] as string) as Target,
    take: () => Promise.resolve(),
    transfers: 0,
    lose: () => false,
    alter: (chunk) => chunk,
    open: () => source.openSnapshot(),
    wanted: true,
    async arrived(id = '2') {
      const reader = await targets.get(id)?.storage.openSnapshot();
      if (reader === undefined) return undefined;
      const parts: number[] = [];
      for await (const chunk of reader.chunks()) parts.push(...chunk);
      return parts;
    },
  };
  return link;
}

/** Returns a framed snapshot with a total size of `bytes`. */
async function framed(bytes: number): Promise<Uint8Array> {
  async function* machine(): AsyncGenerator<Uint8Array> {
    yield Uint8Array.from({ length: bytes - 16 }, (_, i) => (i * 7 + (i >> 8)) & 0xff);
  }
  const content: number[] = [];
  for await (const chunk of frameSnapshot([].values(), machine())) content.push(...chunk);
  return Uint8Array.from(content);
}

async function opened(nodeId: string): Promise<Storage> {
  const storage = memoryStorage();
  await storage.open({ clusterId: 'raft', groupId: 'default', nodeId });
  return storage;
}

export async function save(storage: Storage, meta: SnapshotMeta, content: Uint8Array): Promise<void> {
  const writer = await storage.createSnapshot(meta);
  await writer.write(content);
  await writer.commit();
}
