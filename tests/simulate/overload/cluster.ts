import { ChannelError, createNode, defineTables, table } from '@raft/core';
import type { Call, CallHandler, CallOptions, Channel, Connector, Message, Receiver, Transport } from '@raft/core';
import { connect, nodeService } from '@raft/service';
import { LocalChannel } from '@raft/service/internal';
import { memoryStorage } from '@raft/storage-memory';
import { localAddress, localConnector } from '../../../packages/embedded/src/local-connector.js';
import type { EventQueue } from '../../../packages/testkit/src/simulator/shared/event-queue.js';
import type { Rng } from '../../../packages/testkit/src/simulator/shared/rng.js';
import { EventLoop, link } from './event-loop.js';
import type { CallerPlan, Workload } from './workload.js';

const IDS = ['1', '2', '3'];

/** Each call leaves a row, which shows whether it was applied. */
const application = (loop: EventLoop, { workload, ranAt }: Cluster) =>
  defineTables({
    version: 1,
    replicate: workload.replicate,
    tables: { calls: table<{ ms: number }>() },
    commands: {
      work(db, id: string, ms: number): void {
        loop.block(ms);
        ranAt.set(id, loop.now());
        db.calls.set(id, { ms });
      },
    },
    queries: { applied: (db, ids: string[]) => ids.filter((id) => db.calls.get(id) !== undefined) },
  })();

/** A node, a session or a client, and the process that it is in. */
export interface Endpoint {
  readonly loop: EventLoop;
  readonly target: { propose(command: ['work', string, number], options: CallOptions): Promise<unknown> };
}

export class ClusterMember {
  readonly loop: EventLoop;
  readonly node;
  readonly service: CallHandler;
  readonly disk: { writeMs: number; busyUntil: number };
  #receiver: Receiver | undefined;
  #isCutOff = false;
  readonly #channels: Channel[] = [];

  constructor(id: string, cluster: Cluster) {
    const { agenda, rng, workload } = cluster;
    const loop = (this.loop = new EventLoop(agenda));
    const disk = (this.disk = { writeMs: workload.writeMs ?? 2, busyUntil: 0 });
    const storage = memoryStorage();
    const append = storage.append.bind(storage);
    storage.append = async (...args) => {
      disk.busyUntil = Math.max(disk.busyUntil, loop.now() + disk.writeMs);
      await loop.sleep(disk.busyUntil - loop.now());
      return append(...args);
    };
    const send = (message: Message): void => {
      const peer = cluster.member(message.to);
      if (this.#isCutOff || peer.#isCutOff) return;
      peer.loop.setTimer(loop.now() + (workload.peerRoundTripMs ?? 1) / 2, () => peer.#receiver?.receive([message]));
    };
    const transport: Transport = {
      async start() {},
      async close() {},
      setPeers() {},
      attach: (_, receiver) => void (this.#receiver = receiver),
      detach: () => void (this.#receiver = undefined),
      send: (_, messages) => messages.forEach(send),
    };
    this.node = createNode({
      id,
      bootstrap: Object.fromEntries(IDS.map((each) => [each, each])),
      isNew: true,
      transport,
      storage,
      stateMachine: application(loop, cluster),
      clock: loop,
      random: rng.fork().random,
      logger() {},
    });
    this.service = nodeService(this.node);
  }

  get isLeader(): boolean {
    return !this.#isCutOff && this.node.status().role === 'leader';
  }

  /** Disconnects this member from its peers and remote clients for a while. */
  async cutOff(ms: number, clock: EventLoop): Promise<void> {
    this.#isCutOff = true;
    for (const channel of this.#channels.splice(0)) channel.close();
    await clock.sleep(ms);
    this.#isCutOff = false;
  }

  /** A connection from another process. */
  connectFrom(client: EventLoop, roundTripMs: number): Channel {
    const toServer = link(client, this.loop, roundTripMs / 2);
    const toClient = link(this.loop, client, roundTripMs / 2);
    const forward = (call: Call): void => {
      const remote: Call = {
        ...call,
        whenRoom: (_, ready) => ready(),
        respond: (bytes) => toClient(() => call.respond(bytes)),
        fail: (message) => toClient(() => call.fail(message)),
      };
      call.oncancel = () => toServer(() => remote.oncancel?.());
      toServer(() => this.#isCutOff || this.service(remote));
    };
    const channel = new LocalChannel(forward, undefined, client);
    this.#channels.push(channel);
    return {
      request: (payload, options) =>
        this.#isCutOff
          ? Promise.reject(new ChannelError('RAFT_CHANNEL_LOST', 'unreachable', 'no'))
          : channel.request(payload, options),
      get closed() {
        return channel.closed;
      },
      close: () => channel.close(),
    };
  }
}

/** Three nodes with the default options. Each node and each remote client has a dedicated event loop. */
export class Cluster {
  readonly agenda: EventQueue;
  readonly rng: Rng;
  readonly workload: Workload;
  /** The clock of everything outside the processes. Nothing blocks it. */
  readonly clock: EventLoop;
  readonly members: readonly ClusterMember[];
  /** When each call's command last ran on any member. */
  readonly ranAt: Map<string, number> = new Map();

  constructor(agenda: EventQueue, rng: Rng, workload: Workload) {
    this.agenda = agenda;
    this.rng = rng;
    this.workload = workload;
    this.clock = new EventLoop(agenda);
    this.members = IDS.map((id) => new ClusterMember(id, this));
  }

  member(id: string): ClusterMember {
    return this.members[IDS.indexOf(id)]!;
  }

  /** The leader, if there is one, and then the followers. */
  get byRole(): ClusterMember[] {
    return this.members.toSorted((a, b) => Number(b.isLeader) - Number(a.isLeader));
  }

  async start(): Promise<void> {
    await Promise.all(this.members.map(({ node }) => node.start()));
    do await this.clock.sleep(3000);
    while (!this.byRole[0]!.isLeader);
  }

  async open({ via, member = 0, roundTripMs = 1 }: CallerPlan): Promise<Endpoint> {
    const host = this.byRole[member]!;
    if (via === 'node') return { loop: host.loop, target: host.node };
    if (via === 'session') return { loop: host.loop, target: await host.node.openSession() };
    const loop = via === 'app' ? host.loop : new EventLoop(this.agenda);
    const remote: Connector = { connect: (id) => this.member(id).connectFrom(loop, roundTripMs) };
    const target = connect({
      ...(via === 'app'
        ? { peers: { [host.node.id]: localAddress }, connector: localConnector(host.service, loop), refreshMs: 0 }
        : { peers: this.byRole.map(({ node }) => node.id), connector: remote }),
      stateMachine: application(loop, this),
      clock: loop,
      random: this.rng.fork().random,
      logger() {},
    });
    return { loop, target };
  }
}
