import { createSocket } from 'node:dgram';
import { isIP } from 'node:net';
import type { HostPort } from './address.js';

/** Returns the local address on the route to `target`, if there is a route. Connecting a UDP socket sends nothing. */
export function sourceHost({ host, port }: HostPort): Promise<string | undefined> {
  const socket = createSocket(isIP(host) === 6 ? 'udp6' : 'udp4');
  return new Promise<string | undefined>((resolve) => {
    socket.once('error', () => resolve(undefined));
    // Without `exclusive`, a worker of node:cluster would get a socket that it shares with the others.
    socket.bind({ port: 0, exclusive: true }, () => socket.connect(port, host));
    socket.once('connect', () => resolve(socket.address().address));
  }).finally(() => socket.close());
}

export function isLoopback(host: string): boolean {
  return host.startsWith('127.') || host === '::1';
}
