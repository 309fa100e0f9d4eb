import { connect, createServer } from 'node:net';
import type { AddressInfo, Socket } from 'node:net';
import { onTestFinished } from 'vitest';

/** A TCP proxy that can silently stop forwarding, like a network with an unplugged cable. */
export interface Proxy {
  readonly address: string;
  /** The number of connections accepted so far. */
  readonly connections: number;
  /** Stops forwarding without closing any connection. */
  freeze(): void;
  /** Forwards new connections again. Existing ones stay frozen. */
  thaw(): void;
  /** Closes everything. */
  destroy(): void;
}

export async function startProxy(target: string): Promise<Proxy> {
  const sockets = new Set<Socket>();
  let frozen = false;
  let connections = 0;
  const [host = '', port = ''] = target.split(':');
  const server = createServer((inbound) => {
    connections += 1;
    const outbound = connect(Number(port), host);
    for (const [socket, other] of [
      [inbound, outbound],
      [outbound, inbound],
    ] as const) {
      sockets.add(socket);
      socket.on('error', () => {});
      socket.on('close', () => {
        sockets.delete(socket);
        if (!frozen) other.destroy();
      });
      if (frozen) socket.pause();
      else socket.on('data', (chunk: Buffer) => void other.write(chunk));
    }
  });
  const destroy = (): void => {
    for (const socket of sockets) socket.destroy();
    server.close();
  };
  onTestFinished(destroy);
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  return {
    address: `127.0.0.1:${(server.address() as AddressInfo).port}`,
    get connections() {
      return connections;
    },
    freeze() {
      frozen = true;
      for (const socket of sockets) socket.pause();
    },
    thaw() {
      frozen = false;
    },
    destroy,
  };
}
