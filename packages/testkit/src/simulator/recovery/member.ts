import { createNode } from '@raft/core';
import type { CallHandler, NodeId } from '@raft/core';
import { kvService, KvStateMachine } from '@raft/kv';
import type { NodeDisk } from '../node/cluster/disk.js';
import { SimulatedStorage } from '../node/cluster/storage.js';
import type { Process } from '../shared/process.js';
import type { Rng } from '../shared/rng.js';
import { addressOf } from './scene.js';
import type { Member, RecoveryScene } from './scene.js';
import { PeerTransport } from './transport.js';

/** One process of a member: a node with default options, and its key-value service. */
export class MemberProcess implements Member {
  readonly name: NodeId;
  readonly process: Process;
  readonly disk: NodeDisk;
  readonly transport: PeerTransport;
  readonly service: CallHandler;
  view: Member['view'] = { role: 'follower', term: 0, leaderId: undefined };
  knowsLeaderSince: number = Infinity;

  constructor(id: NodeId, disk: NodeDisk, rng: Rng, scene: RecoveryScene) {
    const { agenda, profile } = scene;
    this.name = id;
    this.disk = disk;
    this.process = scene.createProcess();
    this.transport = new PeerTransport(this, scene);
    const node = createNode({
      id,
      storage: new SimulatedStorage(disk, this.process, agenda),
      transport: this.transport,
      stateMachine: new KvStateMachine(),
      bootstrap: Object.fromEntries(profile.ids.map((peer) => [peer, addressOf(peer)])),
      electionTimeoutMs: profile.electionTimeoutMs,
      clock: this.process,
      random: rng.random,
      logger: (level, message) => scene.note(() => `${id}  ${level}: ${message}`),
    });
    this.service = kvService(node);
    node.on('role', (view) => {
      this.view = view;
      this.knowsLeaderSince = view.leaderId === undefined ? Infinity : Math.min(this.knowsLeaderSince, agenda.now);
      scene.leadership.update();
    });
    node.on('fatal', ({ error }) => scene.violated(error));
    node.start().catch((error: unknown) => scene.violated(error));
  }
}
