import { connect, createServer } from 'node:net';
import type { AddressInfo, Server, Socket } from 'node:net';
import type { Address } from '@raft/core';

/**
 * The state of a proxy. `cut` closes existing and new connections immediately. `stalled` silently stops forwarding,
 * like an unplugged cable, and delivers the buffered bytes when the proxy opens again.
 */
export type Passage = 'open' | 'cut' | 'stalled';

/** A loopback TCP proxy in front of one server, for one of its peers. */
export interface Proxy {
  readonly address: Address;
  set(passage: Passage): void;
  /** Delays data in both directions by this many milliseconds. */
  setDelay(delayMs: number): void;
  close(): Promise<void>;
}

/** Both ends of one connection. */
interface Pair {
  readonly near: Socket;
  readonly far: Socket;
  /** One end has closed. If the proxy is stalled, the other end is not closed until it opens again. */
  isOver: boolean;
}

/** `target` is called for each connection, and returns undefined if the server is down. */
export async function createProxy(target: () => Address | undefined): Promise<Proxy> {
  const pairs = new Set<Pair>();
  let passage: Passage = 'open';
  let delayMs = 0;

  const server = createServer({ noDelay: true }, (near) => {
    near.on('error', () => {});
    const address = target();
    if (passage === 'cut' || address === undefined) return near.destroy();
    const port = Number(address.split(':').at(-1));
    const far = connect({ port, host: '127.0.0.1', noDelay: true });
    far.on('error', () => {});
    const pair: Pair = { near, far, isOver: false };
    pairs.add(pair);
    forward(near, far, pair);
    forward(far, near, pair);
    return undefined;
  });

  function forward(from: Socket, to: Socket, pair: Pair): void {
    if (passage === 'stalled') from.pause();
    from.on('data', (bytes) => {
      if (delayMs === 0) to.write(bytes);
      else setTimeout(() => to.write(bytes), delayMs);
    });
    from.on('close', () => {
      pair.isOver = true;
      if (passage !== 'stalled') end(pair);
    });
  }

  function end(pair: Pair): void {
    pair.near.destroy();
    pair.far.destroy();
    pairs.delete(pair);
  }

  await listen(server);
  return {
    address: `127.0.0.1:${(server.address() as AddressInfo).port}`,
    set(next) {
      passage = next;
      for (const pair of pairs) {
        if (next === 'cut' || (next === 'open' && pair.isOver)) end(pair);
        else if (next === 'open') for (const socket of [pair.near, pair.far]) socket.resume();
        else for (const socket of [pair.near, pair.far]) socket.pause();
      }
    },
    setDelay: (ms) => void (delayMs = ms),
    async close() {
      for (const pair of pairs) end(pair);
      await new Promise((resolve) => void server.close(resolve));
    },
  };
}

async function listen(server: Server): Promise<void> {
  await new Promise<void>((resolve, reject) => {
    server.once('error', reject);
    server.listen(0, '127.0.0.1', resolve);
  });
}
