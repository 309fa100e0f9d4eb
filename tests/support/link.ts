// A TCP proxy on loopback that behaves like a slow network link. All connections share the
// link. Each direction has its own delay, its own bandwidth, and a queue that holds one round trip of data.
import { once } from 'node:events';
import { connect, createServer } from 'node:net';
import type { AddressInfo, Socket } from 'node:net';

export interface LinkShape {
  /** Defaults to 0. */
  readonly roundTripMs?: number;
  /** Defaults to Infinity. */
  readonly bitsPerSecond?: number;
}

export interface Link {
  /** Connections to this address are forwarded to the target. */
  readonly address: string;
  /** Applies to data that is sent from now on. */
  set(shape: Required<LinkShape>): void;
  close(): Promise<void>;
}

/** A segment is the data that the link sends for one connection before it serves the next. */
const minSegmentBytes = 1448;
const maxSegmentBytes = 65_536;
const minQueueBytes = 65_536;

export async function startLink(options: LinkShape & { readonly target: string }): Promise<Link> {
  const { target, roundTripMs = 0, bitsPerSecond = Infinity } = options;
  const shape = { roundTripMs, bitsPerSecond };
  const upstream = new Direction(shape);
  const downstream = new Direction(shape);
  const sockets = new Set<Socket>();
  const forward = (from: Socket, to: Socket, direction: Direction): void => {
    sockets.add(from);
    from.on('error', () => to.destroy());
    from.on('close', () => {
      sockets.delete(from);
      if (from.errored) to.destroy();
    });
    direction.carry(from, to);
  };
  const colon = target.lastIndexOf(':');
  const [host, port] = [target.slice(0, colon), Number(target.slice(colon + 1))];
  const server = createServer({ allowHalfOpen: true, noDelay: true }, (inbound) => {
    const outbound = connect({ host, port, allowHalfOpen: true, noDelay: true });
    forward(inbound, outbound, upstream);
    forward(outbound, inbound, downstream);
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return {
    address: `127.0.0.1:${(server.address() as AddressInfo).port}`,
    set: (next) => void Object.assign(shape, next),
    async close() {
      for (const socket of sockets) socket.destroy();
      upstream.close();
      downstream.close();
      await new Promise((resolve) => void server.close(resolve));
    },
  };
}

/** One direction of a link. It reads the connections round-robin while its queue has space, and delivers in order. */
class Direction {
  readonly #shape: Required<LinkShape>;
  /** Connections that have data to send. */
  readonly #ready = new Set<{ from: Socket; to: Socket }>();
  /** A segment without bytes closes the connection. */
  readonly #inFlight: { to: Socket; bytes: Buffer | undefined; arrivesAt: number }[] = [];
  /** When the link will have transmitted everything that is queued. */
  #freeAt = 0;
  #timer: NodeJS.Timeout | undefined;
  #closed = false;

  constructor(shape: Required<LinkShape>) {
    this.#shape = shape;
  }

  get #bytesPerMs(): number {
    return this.#shape.bitsPerSecond / 8000;
  }

  carry(from: Socket, to: Socket): void {
    const flow = { from, to };
    from.on('readable', () => {
      this.#ready.add(flow);
      this.#run();
    });
    from.on('end', () => this.#send(to, undefined));
  }

  close(): void {
    this.#closed = true;
    clearTimeout(this.#timer);
  }

  #run(): void {
    if (this.#closed) return;
    const now = performance.now();
    while (this.#inFlight.length > 0 && this.#inFlight[0]!.arrivesAt <= now) {
      const { to, bytes } = this.#inFlight.shift()!;
      if (to.destroyed) continue;
      if (bytes === undefined) to.end();
      else to.write(bytes);
    }
    this.#fill(now);
    clearTimeout(this.#timer);
    const nextArrival = this.#inFlight[0]?.arrivesAt ?? Infinity;
    // Connections that are still ready wait for space in the queue.
    const nextFill = this.#ready.size > 0 ? now + 1 : Infinity;
    const wakeAt = Math.min(nextArrival, nextFill);
    if (wakeAt < Infinity) this.#timer = setTimeout(() => this.#run(), Math.max(0, wakeAt - now));
  }

  #fill(now: number): void {
    const queueMs = Math.max(this.#shape.roundTripMs, minQueueBytes / this.#bytesPerMs);
    const segmentBytes = Math.max(minSegmentBytes, Math.min(maxSegmentBytes, Math.floor(this.#bytesPerMs)));
    for (const flow of this.#ready) {
      if (this.#freeAt - now > queueMs) return;
      this.#ready.delete(flow);
      const bytes = flow.from.read(Math.min(segmentBytes, flow.from.readableLength)) as Buffer | null;
      if (bytes === null) continue;
      this.#send(flow.to, bytes);
      // Adding the connection again moves it behind the others.
      if (flow.from.readableLength > 0) this.#ready.add(flow);
    }
  }

  #send(to: Socket, bytes: Buffer | undefined): void {
    this.#freeAt = Math.max(this.#freeAt, performance.now()) + (bytes?.length ?? 0) / this.#bytesPerMs;
    // Segments stay in order even if the delay has just been reduced.
    const arrivesAt = Math.max(this.#freeAt + this.#shape.roundTripMs / 2, this.#inFlight.at(-1)?.arrivesAt ?? 0);
    this.#inFlight.push({ to, bytes, arrivesAt });
    if (bytes === undefined) this.#run();
  }
}
